/**
 * A simulated authority for the admission scenario. It signs charters and remembers which pass it has issued to which
 * node. It can therefore determine who should be admitted without using the code under test.
 */
import {
  type Charter,
  KEY_PREFIX_DIGITS,
  REVOKED_DIGITS,
  type SignedCharter,
  type SignedLinks,
  signCharter,
  signLinks,
  signPass,
} from "@meshwork/protocol";
import type { KeyPair } from "../node/shared-crypto.js";

export type CharterChange = Partial<Pick<Charter, "admission" | "issuers" | "revoked">>;

export class SimAuthority {
  readonly mesh: string;
  readonly root: string;
  readonly #keys: KeyPair;
  /** All charters that this authority has signed, oldest first. */
  readonly charters: SignedCharter[] = [];
  /** Maps the id of each node that has a pass to the public key of the pass's issuer. */
  readonly #issuers = new Map<string, string>();
  /**
   * The ids of all nodes that present a pass of this authority, including nodes that have copied another node's pass.
   */
  readonly shownBy = new Set<string>();

  constructor(mesh: string, keys: KeyPair, first: CharterChange) {
    this.mesh = mesh;
    this.root = keys.id;
    this.#keys = keys;
    const blank = { mesh, serial: 0, admission: "closed", issuers: [], revoked: [], root: keys.id } as const;
    this.sign(first, blank);
  }

  /**
   * The charter that all members must end up with, which is the one with the highest serial number. If two charters
   * have the same number, the one whose bytes sort first wins.
   */
  get newest(): SignedCharter {
    return this.charters.reduce((one, other) => (isNewer(other, one) ? other : one));
  }

  /**
   * Signs a changed charter. Pass an older charter as `base` to simulate signing with an outdated copy of the
   * authority's file. Two different charters may then have the same version number (`serial`).
   */
  sign(change: CharterChange, base: Charter = this.newest): SignedCharter {
    const { mesh, serial, admission, issuers, revoked, root } = base;
    const next = { mesh, serial: serial + 1, admission, issuers, revoked, root, ...change };
    const charter = signCharter(next, this.#keys.sign);
    this.charters.push(charter);
    return charter;
  }

  issue(id: string, issuedAtS: number, issuer: KeyPair = this.#keys): Uint8Array {
    this.#issuers.set(id, issuer.id);
    this.shownBy.add(id);
    const [by, root] = [issuer.id, this.root].map((key) => key.slice(0, KEY_PREFIX_DIGITS)) as [string, string];
    const pass = { role: "member", types: [], season: 0, issuer: by, root, issuedAtS } as const;
    return signPass(pass, { mesh: this.mesh, id }, issuer.sign).bytes;
  }

  /** Signs a pass for another mesh. The pass binds that mesh's name to the key of that mesh's authority. */
  vouchFor({ mesh, root }: Pick<SimAuthority, "mesh" | "root">): Uint8Array {
    const key = this.root.slice(0, KEY_PREFIX_DIGITS);
    const pass = { role: "member", types: [mesh], season: 0, issuer: key, root: key, issuedAtS: 0 } as const;
    return signPass(pass, { mesh: this.mesh, id: root, isMesh: true }, this.#keys.sign).bytes;
  }

  /**
   * Returns the signed list of this mesh's links. The only entry is a link with `backbone`. That link also applies to
   * all meshes for which the backbone vouches.
   */
  linkWith(backbone: SimAuthority, offers: readonly string[]): SignedLinks {
    const { mesh, root } = backbone;
    const link = { mesh, root, name: mesh, seeds: [], offers, pass: backbone.vouchFor(this) };
    return signLinks({ mesh: this.mesh, serial: 1, links: [link], root: this.root }, this.#keys.sign);
  }

  holdsValidPass(id: string, { issuers, revoked }: Charter): boolean {
    const issuer = this.#issuers.get(id);
    if (issuer === undefined || isNamed(revoked, id)) return false;
    return issuer === this.root || (issuers.some((known) => known.id === issuer) && !isNamed(revoked, issuer));
  }
}

export function isNewer(one: SignedCharter, other: SignedCharter): boolean {
  return one.serial === other.serial ? Buffer.compare(one.bytes, other.bytes) < 0 : one.serial > other.serial;
}

export function isNamed(revoked: Charter["revoked"], id: string): boolean {
  return revoked.includes(id.slice(0, REVOKED_DIGITS));
}
