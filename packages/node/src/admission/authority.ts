/**
 * The authority of a mesh is an Ed25519 key. The operator keeps it in a file (`mesh1.authority`, mode 0600), together
 * with the newest signed charter. Commands and a starting node open the file briefly. No running node holds the key.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { MeshError } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { smallFileAt } from "@meshwork/log";
import {
  type Charter,
  decodeCharter,
  isMeshName,
  isRevokedBy,
  KEY_PREFIX_DIGITS,
  MAX_ISSUERS,
  MAX_REVOCATIONS,
  MAX_REVOKED,
  type PassHolder,
  type PassRole,
  REVOKED_DIGITS,
  type SignedCharter,
  signCharter,
  signPass,
  verifyCharter,
} from "@meshwork/protocol";
import { bytesField, hexField } from "../identity/private-json.js";
import { mintSecret, privateKeyOf, publicIdOf } from "../identity/secret-key.js";
import { signerOf } from "../identity/signatures.js";
import { Verifier } from "../identity/verifier.js";
import { readAuthorityFile, writeAuthorityFile } from "./authority-files.js";
import { RevocationsFile } from "./revocations-file.js";

export class Authority {
  readonly path: string;
  readonly mesh: string;
  /** The authority's public key, which the mesh's nodes trust. */
  readonly root: string;
  readonly #secretKey: Uint8Array;
  #charter: SignedCharter;
  #revocations: RevocationsFile | undefined;

  private constructor(path: string, secretKey: Uint8Array, charter: SignedCharter) {
    this.path = path;
    this.mesh = charter.mesh;
    this.root = charter.root;
    this.#secretKey = secretKey;
    this.#charter = charter;
  }

  /**
   * Creates a new authority. Throws MESH_E_AUTHORITY if the file exists, because an overwritten key could not be
   * restored.
   */
  static create(path: string, mesh: string, admission: Charter["admission"]): Authority {
    if (!isMeshName(mesh)) throw new MeshError("MESH_E_BAD_MESH", JSON.stringify(mesh));
    if (existsSync(path)) throw new MeshError("MESH_E_AUTHORITY", `${path} exists, and an authority is never replaced`);
    const secretKey = mintSecret();
    const root = publicIdOf(privateKeyOf(secretKey));
    const charter = { mesh, serial: 1, admission, issuers: [], revoked: [], root };
    const authority = new Authority(resolve(path), secretKey, signCharter(charter, signerOf(secretKey)));
    authority.#save();
    return authority;
  }

  /** Throws MESH_E_AUTHORITY if the file is missing or damaged. */
  static open(path: string): Authority {
    const authority = readAuthorityFile(smallFileAt(path, "authority"), (json) => {
      const secretKey = Buffer.from(hexField(json, "secretKey", 64), "hex");
      const charter = decodeCharter(bytesField(json, "charter") ?? new Uint8Array(0));
      if (charter.root !== publicIdOf(privateKeyOf(secretKey))) throw new Error("the charter is of another authority");
      return new Authority(resolve(path), secretKey, charter);
    });
    if (authority !== undefined) return authority;
    throw new MeshError("MESH_E_AUTHORITY", `${path} does not exist`);
  }

  get charter(): SignedCharter {
    return this.#charter;
  }

  /** The revocations that do not fit into the charter. Their file is read at the first use. */
  get revocations(): RevocationsFile {
    this.#revocations ??= new RevocationsFile(this);
    return this.#revocations;
  }

  /** Signs a pass for one node. */
  issuePass(id: string, role: PassRole, types: readonly string[], { isOperator = false } = {}): Uint8Array {
    return this.#issue({ mesh: this.mesh, id }, role, types, isOperator);
  }

  /** Signs a pass for another mesh. This mesh is then a backbone, which vouches for the other mesh's key and name. */
  vouchFor(mesh: string, root: string): Uint8Array {
    return this.#issue({ mesh: this.mesh, id: root, isMesh: true }, "member", [mesh]);
  }

  #issue(holder: PassHolder, role: PassRole, types: readonly string[], isOperator?: boolean): Uint8Array {
    const root = this.root.slice(0, KEY_PREFIX_DIGITS);
    const pass = {
      role,
      types,
      season: 0,
      issuer: root,
      root,
      issuedAtS: Math.floor(PROCESS_CLOCK.wallMs() / 1_000),
      isOperator,
    };
    return signPass(pass, holder, (message) => this.sign(message)).bytes;
  }

  sign(message: Uint8Array): Uint8Array {
    return signerOf(this.#secretKey)(message);
  }

  /** Loads the changes that other processes have written to the file since it was opened. */
  refresh(): void {
    this.#revocations?.refresh();
    this.adopt(Authority.open(this.path).charter.bytes);
  }

  /** Signs the next charter and saves it. The caller must still publish it to the mesh. */
  change(change: Partial<Charter>): SignedCharter {
    const { mesh, serial, admission, issuers, revoked, root } = this.#charter;
    const next = { mesh, serial: serial + 1, admission, issuers, revoked, root, ...change };
    this.#charter = this.#signed(next);
    this.#save();
    return this.#charter;
  }

  addIssuer(id: string): SignedCharter {
    const { issuers } = this.#charter;
    if (issuers.some((issuer) => issuer.id === id)) return this.#charter;
    if (this.isRevoked(id)) {
      throw new MeshError("MESH_E_PASS_REVOKED", `${id} cannot issue passes for ${this.mesh}`);
    }
    if (issuers.length >= MAX_ISSUERS) {
      throw new MeshError("MESH_E_AUTHORITY", `${this.mesh} has ${MAX_ISSUERS} issuers already; revoke one first`);
    }
    return this.change({ issuers: [...issuers, { id, types: [] }] });
  }

  isRevoked(id: string): boolean {
    return isRevokedBy(this.#charter, id) || this.revocations.has(id);
  }

  /** The number of revoked nodes, in the charter and in the revocations file together. */
  get revokedCount(): number {
    return this.revocations.size + this.#charter.revoked.filter((id) => !this.revocations.has(id)).length;
  }

  /**
   * Revokes a node and returns the charter. If the charter is full, the revocation is stored in a separate document.
   * Callers must therefore publish every document that `removalOf(id)` returns, and not only the charter.
   */
  revoke(id: string): SignedCharter {
    const { issuers, revoked } = this.#charter;
    const others = issuers.filter((issuer) => issuer.id !== id);
    if (!this.isRevoked(id)) {
      if (this.revokedCount >= MAX_REVOCATIONS) {
        throw new MeshError(
          "MESH_E_AUTHORITY",
          `${this.mesh} has ${MAX_REVOCATIONS} revoked nodes, which is the limit`,
        );
      }
      const change = { issuers: others, revoked: [...revoked, id.slice(0, REVOKED_DIGITS)] };
      if (this.#fits(change)) return this.change(change);
      this.revocations.add([id]);
    }
    // If the revoked node was an issuer, remove it from the charter's issuers too. Its revocation may be stored outside
    // the charter, where nodes of earlier versions do not look. Those nodes would otherwise still accept the passes
    // that this issuer signed.
    return others.length < issuers.length ? this.change({ issuers: others }) : this.#charter;
  }

  /** Returns the signed documents that must be published so that the mesh learns of the node's revocation. */
  removalOf(id: string): Uint8Array[] {
    const pages = this.revocations.pages.filter((page) => isRevokedBy(page, id));
    return [...pages, this.#charter].map(({ bytes }) => bytes);
  }

  #fits(change: Partial<Charter>): boolean {
    try {
      signCharter({ ...this.#charter, serial: this.#charter.serial + 1, ...change }, (message) => this.sign(message));
      return true;
    } catch (error) {
      if (error instanceof RangeError) return false;
      throw error;
    }
  }

  /** Merges two charters. Revocations that do not fit into the charter go into the revocations file. */
  #united(one: Charter, other: Charter): Partial<Charter> {
    const union = unionOf(one, other);
    const issuers = union.issuers.filter(({ id }) => !this.revocations.has(id));
    // The merged charter may not have room for all revocations. Those that do not fit go into a separate file of
    // revocations, which nodes of earlier versions do not read. Revocations that both charters contain are put into the
    // merged charter first.
    const isInBoth = (id: string) => one.revoked.includes(id) && other.revoked.includes(id);
    const ids = [...union.revoked].sort((a, b) => Number(isInBoth(b)) - Number(isInBoth(a)));
    let count = Math.min(ids.length, MAX_REVOKED);
    while (count > 0 && !this.#fits({ issuers, revoked: ids.slice(0, count) })) count--;
    this.revocations.add(ids.slice(count));
    return { issuers, revoked: ids.slice(0, count).sort() };
  }

  /**
   * Adopts a newer charter that was signed with another copy of the authority's file. If the two copies hold different
   * charters with the same version number (`serial`), this method signs a merged charter.
   */
  adopt(content: Uint8Array): void {
    const charter = decodeCharter(content);
    const own = this.#charter;
    if (charter.root !== this.root || charter.serial < own.serial) return;
    if (Buffer.from(own.bytes).equals(charter.bytes) || !verifyCharter(charter, new Verifier().verify)) return;
    this.#charter = charter;
    // Revocations are permanent. If the newer charter lacks any of this file's revocations, sign a merged charter
    // instead of simply adopting it.
    const keepsRemovals = own.revoked.every((id) => charter.revoked.includes(id) || this.revocations.has(id));
    if (charter.serial === own.serial)
      this.change({ admission: stricterOf(charter, own), ...this.#united(charter, own) });
    else if (keepsRemovals) this.#save();
    else this.change(this.#united(charter, own));
  }

  #signed(charter: Charter): SignedCharter {
    try {
      return signCharter(charter, (message) => this.sign(message));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw new MeshError("MESH_E_AUTHORITY", `the charter of ${this.mesh} is full: ${error.message}`, {
        cause: error,
      });
    }
  }

  #save(): void {
    writeAuthorityFile(smallFileAt(this.path, "authority"), {
      version: 1,
      mesh: this.mesh,
      secretKey: Buffer.from(this.#secretKey).toString("hex"),
      charter: Buffer.from(this.#charter.bytes).toString("base64"),
    });
  }
}

function stricterOf(one: Charter, other: Charter): Charter["admission"] {
  const modes = [one.admission, other.admission];
  return (["closed", "ask"] as const).find((mode) => modes.includes(mode)) ?? "open";
}

/**
 * Merges the revocations and issuers of two charters. The result is sorted, so that two issuers that merge the same
 * charters sign the same bytes.
 */
function unionOf(one: Charter, other: Charter) {
  const revoked = [...new Set([...one.revoked, ...other.revoked])].sort();
  const issuers = [...new Map([...one.issuers, ...other.issuers].map((issuer) => [issuer.id, issuer])).values()];
  // A charter holds at most `MAX_ISSUERS` issuers. Issuers that both charters list get priority, because members
  // already use the passes that they signed.
  const isInBoth = (id: string) => [one, other].every((charter) => charter.issuers.some((issuer) => issuer.id === id));
  issuers.sort((a, b) => Number(isInBoth(b.id)) - Number(isInBoth(a.id)) || (a.id < b.id ? -1 : 1));
  return { revoked, issuers: issuers.filter(({ id }) => !isRevokedBy({ revoked }, id)).slice(0, MAX_ISSUERS) };
}
