/**
 * The rules of a mesh as its operator keeps them: `mesh1.rules`, beside `mesh1.authority` and with the same mode. They
 * have a file of their own, because earlier versions write the authority's file without what they do not know.
 */
import {
  Admission,
  areRules,
  MeshError,
  type Rule,
  type SignedBytes,
  type SignedRules,
  signRules,
} from "@meshwork/protocol";
import { bytesField, readPrivateJson } from "../identity/private-json.js";
import { Verifier } from "../identity/verifier.js";
import type { Authority } from "./authority.js";
import { pathBeside, writeAuthorityFile } from "./authority-files.js";

export class RulesFile {
  readonly path: string;
  readonly #authority: Authority;
  /** The file chooses between two documents exactly as a node does. */
  readonly #admission: Admission;

  /** Opens the file beside the authority's, which may not exist yet. Throws MESH_E_AUTHORITY if it is damaged. */
  constructor(authority: Authority) {
    const { mesh, root } = authority;
    this.#authority = authority;
    this.#admission = new Admission({ mesh, root, verify: new Verifier().verify });
    this.path = pathBeside(authority.path, "rules");
    readPrivateJson(this.path, (json) => {
      this.#admission.offer(bytesField(json, "rules") ?? new Uint8Array(0));
      if (this.signed === undefined) throw new Error("the rules are damaged, or of another authority");
    });
  }

  /** Undefined if the mesh never had a rule. */
  get signed(): SignedRules | undefined {
    return this.#admission.rules;
  }

  get rules(): readonly Rule[] {
    return this.signed?.rules ?? [];
  }

  /** The signed rules, and then the authority's pages of revocations. */
  get documents(): SignedBytes[] {
    return [this.signed ?? [], this.#authority.revocations.pages].flat();
  }

  /** Signs the next rules and saves them. The mesh does not know them yet. Throws MESH_E_AUTHORITY. */
  change(rules: readonly Rule[]): SignedRules {
    const { mesh, root } = this.#authority;
    const next = { mesh, serial: (this.signed?.serial ?? 0) + 1, rules, root };
    try {
      const signed = signRules(next, (message) => this.#authority.sign(message));
      this.adopt(signed.bytes);
      return signed;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw new MeshError(
        "MESH_E_AUTHORITY",
        `the rules of ${mesh} are not valid, or are too many (patterns such as logs.* need fewer): ${error.message}`,
        { cause: error },
      );
    }
  }

  /** Takes over the rules that another copy of this file signed, if the nodes prefer them. */
  adopt(content: Uint8Array): void {
    if (!areRules(content) || this.#admission.offer(content) !== "applied") return;
    const rules = Buffer.from(content).toString("base64");
    writeAuthorityFile(this.path, { version: 1, mesh: this.#authority.mesh, rules });
  }
}
