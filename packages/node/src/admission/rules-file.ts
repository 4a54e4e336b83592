/**
 * The operator's file with the rules of a mesh, such as `mesh1.rules`. It is stored beside `mesh1.authority`, with the
 * same file permissions. It is a separate file because earlier versions of meshwork drop unknown fields when they
 * rewrite the authority's file.
 */

import { MeshError } from "@meshwork/base";
import type { SmallFile } from "@meshwork/log";
import { smallFileAt } from "@meshwork/log";
import { Admission, areRules, type Rule, type SignedBytes, type SignedRules, signRules } from "@meshwork/protocol";
import { bytesField } from "../identity/private-json.js";
import { Verifier } from "../identity/verifier.js";
import type { Authority } from "./authority.js";
import { checkNotLost, pathBeside, readAuthorityFile, writeAuthorityFile } from "./authority-files.js";

export class RulesFile {
  readonly path: string;
  readonly #file: SmallFile;
  readonly #authority: Authority;
  /**
   * Holds the current rules, and decides which of two versions of the rules is newer. Running nodes use the same class,
   * `Admission`, so they always reach the same decision.
   */
  readonly #admission: Admission;

  /** Opens the authority's rules file, which need not exist yet. Throws MESH_E_AUTHORITY if it cannot be used. */
  constructor(authority: Authority) {
    const { mesh, root } = authority;
    this.#authority = authority;
    this.#admission = new Admission({ mesh, root, verify: new Verifier().verify });
    this.path = pathBeside(authority.path, "rules");
    this.#file = smallFileAt(this.path, "authority-rules");
    readAuthorityFile(this.#file, (json) => {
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

  /** The signed rules, followed by the authority's list of revocations, which is split into signed pages. */
  get documents(): SignedBytes[] {
    return [this.signed ?? [], this.#authority.revocations.pages].flat();
  }

  /** Signs and saves a new version of the rules. It does not publish them. Throws MESH_E_AUTHORITY. */
  change(rules: readonly Rule[]): SignedRules {
    checkNotLost(this.#file);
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

  /**
   * Adopts and saves rules that were signed with another copy of the authority's file, if they are newer than the
   * current rules. "Newer" means the same as on every node: the higher serial number wins, and a tie is broken by
   * comparing the bytes.
   */
  adopt(content: Uint8Array): void {
    if (!areRules(content) || this.#admission.offer(content) !== "applied") return;
    const rules = Buffer.from(content).toString("base64");
    writeAuthorityFile(this.#file, { version: 1, mesh: this.#authority.mesh, rules });
  }
}
