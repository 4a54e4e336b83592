/**
 * Reads and writes `membership.json` in a node's data directory, which holds the authority, pass, charter and seeds of
 * each of its meshes. With this file, later starts need neither a ticket nor a seed. It exists only if one of the
 * node's meshes has an authority.
 *
 * `mesh`, `type`, `addresses` and `relay` describe the node itself. `mesh invite` reads them to find an issuer on this
 * machine.
 */
import { join } from "node:path";
import { smallFileAt } from "@meshwork/log";
import { isMeshName, isNodeType, relayUrl } from "@meshwork/protocol";
import { bytesField, hexField, listField, readPrivateJson } from "./private-json.js";

export interface RulesSeen {
  /** The serial of the mesh's rules, or 0 if it has none. */
  readonly serial: number;
  /** The number of documents that list the mesh's revoked nodes. */
  readonly pages: number;
}

export interface StoredMesh {
  /** The public key of the mesh's authority. */
  readonly root: string;
  readonly pass?: Uint8Array | undefined;
  /** The hash of the secret in the ticket that this node exchanged for its pass. */
  readonly invitation?: string | undefined;
  readonly charter?: Uint8Array | undefined;
  /** The mesh's links and the charters of linked meshes (`MeshLinks.documents`). */
  readonly links?: readonly Uint8Array[] | undefined;
  /**
   * The mesh's signed rules, and the documents ("pages") that list revoked nodes. They are saved separately, in
   * `rules.json` (stored-rules.ts).
   */
  readonly rules?: readonly Uint8Array[] | undefined;
  /** How much of `rules` the node has had. A node that has less after a restart knows that it has lost some. */
  readonly rulesSeen?: RulesSeen | undefined;
  /** Whether `rules.json` was lost to damage. This field is not stored. */
  readonly hasLostRules?: boolean | undefined;
  /** Members through which the node can join. */
  readonly seeds: readonly string[];
}

export interface StoredMembership {
  readonly mesh: string;
  readonly type: string;
  readonly addresses: readonly string[];
  /** URL of the relay through which others reach the node. */
  readonly relay?: string | undefined;
  readonly meshes: ReadonlyMap<string, StoredMesh>;
}

export const MEMBERSHIP_FILE = "membership.json";

const fileIn = (dataDir: string) => smallFileAt(join(dataDir, MEMBERSHIP_FILE), "membership");

/**
 * Only the node itself `repairs` the file. Throws MESH_E_AUTHORITY if the file and its copy are damaged, and
 * MESH_E_DATA_DIR if the file cannot be read.
 */
export function readMembership(dataDir: string, { repairs = false } = {}): StoredMembership | undefined {
  return readPrivateJson(
    fileIn(dataDir),
    (json) => {
      const { mesh, type, meshes } = json;
      if (typeof mesh !== "string" || !isMeshName(mesh)) throw new Error("mesh is not the name of a mesh");
      if (typeof type !== "string" || !isNodeType(type)) throw new Error("type is not a node type");
      if (typeof meshes !== "object" || meshes === null) throw new Error("meshes is not an object");
      const stored = Object.entries(meshes).map(([name, entry]) => [name, readMesh(name, entry)] as const);
      const relay = typeof json.relay === "string" ? relayUrl(json.relay) : undefined;
      return { mesh, type, addresses: listField(json, "addresses"), relay, meshes: new Map(stored) };
    },
    { damaged: "MESH_E_AUTHORITY", peeks: !repairs },
  );
}

export function writeMembership(dataDir: string, stored: StoredMembership): void {
  const meshes = [...stored.meshes].map(([name, { root, pass, invitation, charter, links, rulesSeen, seeds }]) => [
    name,
    { root, pass: base64(pass), invitation, charter: base64(charter), links: links?.map(base64), rulesSeen, seeds },
  ]);
  const { mesh, type, addresses, relay } = stored;
  fileIn(dataDir).write({
    version: 1,
    mesh,
    type,
    addresses,
    relay,
    meshes: Object.fromEntries(meshes),
  });
}

function readMesh(name: string, entry: unknown): StoredMesh {
  if (typeof entry !== "object" || entry === null) throw new Error(`${name} is not an object`);
  const json = entry as Record<string, unknown>;
  return {
    root: hexField(json, "root", 64),
    pass: bytesField(json, "pass"),
    invitation: json.invitation === undefined ? undefined : hexField(json, "invitation", 32),
    charter: bytesField(json, "charter"),
    links: listField(json, "links").map((text) => Uint8Array.from(Buffer.from(text, "base64"))),
    rulesSeen: json.rulesSeen as RulesSeen | undefined,
    seeds: listField(json, "seeds"),
  };
}

const base64 = (bytes: Uint8Array | undefined) =>
  bytes === undefined ? undefined : Buffer.from(bytes).toString("base64");
