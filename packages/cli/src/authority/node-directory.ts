/**
 * Chooses the data directory of `mesh node`: the first of `./.mesh/<mesh>.<type>`, `<mesh>.<type>-2` and so on that no
 * running node uses. Repeating the command thus restarts a stopped node if there is one, and otherwise creates a new
 * node.
 *
 * A redeemed ticket is bound to the id of the node that redeemed it. Before a node redeems a ticket, the ticket's hash
 * is written to the file `ticket` in the node's directory. If the issuer's answer is lost, the next start finds that
 * directory, and retries with the same id.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { DecodeError, MeshError } from "@meshwork/base";
import { smallFileAt } from "@meshwork/log";
import { makeDirectory, readMembership, secretKeyFileId, storedNodeId, Verifier } from "@meshwork/node";
import { decodePass, type Ticket, verifyPass } from "@meshwork/protocol";
import { isInUse } from "../control/node-directories.js";
import { ReportedError } from "../terminal/failure.js";

/** How many nodes of one mesh and type can run at the same time without `--data-dir`. */
const MAX_DIRECTORIES = 64;

export interface NodeKind {
  /** The parent of the data directories, such as `./.mesh`. */
  readonly root: string;
  readonly mesh: string;
  readonly type: string;
  /**
   * True for `mesh node --check`. That command writes nothing, and may choose a data directory that a running node is
   * using.
   */
  readonly isCheck?: boolean;
}

/**
 * Returns the first data directory for this mesh and type that no running node uses. Throws MESH_E_DUPLICATE_IDENTITY
 * if all are in use.
 */
export function freeDirectory(kind: NodeKind): string {
  return freeDirectories(kind).next().value ?? tooMany(kind);
}

/**
 * Returns the data directory in which this ticket was used before, or else the first data directory whose node has no
 * pass yet. Throws MESH_E_TICKET if the ticket contains a pass for a different node.
 */
export function directoryForTicket(kind: NodeKind, ticket: Ticket, secretKeyFile: string | undefined): string {
  const free = [...freeDirectories(kind)];
  const mark = markOf(ticket);
  if (ticket.grant.kind === "pass") {
    if (secretKeyFile === undefined) return free.find((path) => isFor(ticket, storedNodeId(path))) ?? wrongNode();
    if (!isFor(ticket, secretKeyFileId(secretKeyFile))) wrongNode();
  }
  const chosen =
    free.find((path) => markFile(path).hasText(mark)) ?? free.find((path) => !hasPass(path, ticket)) ?? tooMany(kind);
  if (!kind.isCheck) writeMark(chosen, mark);
  return chosen;
}

function* freeDirectories({ root, mesh, type, isCheck }: NodeKind): Generator<string, undefined> {
  for (let number = 1; number <= MAX_DIRECTORIES; number++) {
    const path = join(root, number === 1 ? `${mesh}.${type}` : `${mesh}.${type}-${number}`);
    if (isCheck || !isInUse(path)) yield path;
  }
}

function tooMany({ mesh, type }: NodeKind): never {
  throw new MeshError(
    "MESH_E_DUPLICATE_IDENTITY",
    `${MAX_DIRECTORIES} ${mesh}.${type} nodes already run here; choose a directory with --data-dir`,
  );
}

function hasPass(dataDir: string, { mesh, root }: Ticket): boolean {
  const stored = readMembership(dataDir)?.meshes.get(mesh);
  return stored?.root === root && stored.pass !== undefined;
}

/** Whether the pass in the ticket is for this node. */
function isFor({ mesh, root, grant }: Ticket, id: string | undefined): boolean {
  if (grant.kind !== "pass" || id === undefined) return false;
  try {
    const pass = decodePass(grant.pass);
    return verifyPass(pass, { mesh, id }, root, new Verifier().verify);
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

function wrongNode(): never {
  throw new ReportedError(
    "MESH_E_TICKET",
    "the ticket is from `mesh admit` and admits one node id, which no stopped node here has",
    "start with the key of that node: --secret-key-file FILE, or --data-dir DIRECTORY",
  );
}

/**
 * Returns a hash that identifies the ticket. The data directory stores this hash instead of the ticket's secret,
 * because the directory may be copied or backed up.
 */
function markOf({ grant }: Ticket): string {
  const content = grant.kind === "pass" ? grant.pass : grant.secret;
  return createHash("sha256").update("meshwork/used-ticket").update(content).digest("hex");
}

const markFile = (dataDir: string) => smallFileAt(join(dataDir, "ticket"), "used-ticket");

function writeMark(dataDir: string, mark: string): void {
  try {
    makeDirectory(dataDir, 0o700);
    markFile(dataDir).write({ text: `${mark}\n` });
  } catch (error) {
    // A restart with the same ticket has to work on a full disk.
    if (markFile(dataDir).hasText(mark)) return;
    throw new MeshError("MESH_E_DATA_DIR", `${dataDir}: ${(error as Error).message}`, { cause: error });
  }
}
