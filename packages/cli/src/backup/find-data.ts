/**
 * Finds the data directory that `mesh backup` saves. It searches the same locations as other commands
 * (control/running-nodes.ts), but also accepts a stopped node, and never chooses among several nodes.
 */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { attempt } from "@meshwork/base";
import { readMembership } from "@meshwork/node";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { directoriesOfNodes, hasIdentity, isInUse } from "../control/node-directories.js";
import { listedDirectories } from "../control/running-list.js";
import { configuredMesh } from "../settings/configured-node.js";
import { ReportedError, undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";

/** A node that has lost its identity still has events that are worth saving. */
const hasData = (directory: string): boolean =>
  hasIdentity(directory) || ["topics", "console/identity.json"].some((name) => existsSync(join(directory, name)));

export function findDataDir(io: Io, given: string | undefined): string {
  const named = given ?? (io.env.MESH_DATA_DIR?.trim() || undefined);
  if (named !== undefined) return checked(resolve(io.cwd, named));
  if (hasIdentity(io.cwd)) return io.cwd;
  const mesh = configuredMesh(io);
  const isMeant = (directory: string) =>
    hasData(directory) &&
    !isOfOtherUser(directory, directory) &&
    (mesh === undefined || (attempt(() => readMembership(directory))?.mesh ?? mesh) === mesh);
  const here = directoriesOfNodes(join(io.cwd, DEFAULT_DATA_DIR)).filter(isMeant);
  const found = here.length > 0 ? here : listedDirectories(io.env).filter((one) => isInUse(one) && isMeant(one));
  const hint = "name the node's data directory with --node DIR";
  if (found[0] === undefined) throw undecided("there is no node here", hint);
  if (found.length > 1)
    throw undecided(`there are ${found.length} nodes, such as ${found.slice(0, 3).join(", ")}`, hint);
  if (here.length === 0)
    io.err(`there is no node below ${DEFAULT_DATA_DIR}; saving the one that runs in ${found[0]}\n`);
  return found[0];
}

function checked(directory: string): string {
  try {
    readdirSync(directory);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const hint = code === "EACCES" ? "run the command as the node's user, or with sudo" : "check the path in --node";
    throw new ReportedError("MESH_E_DATA_DIR", `the data directory cannot be read: ${message}`, hint);
  }
  if (hasData(directory)) return directory;
  throw undecided(`no node has run in ${directory}`, "name a node's data directory with --node DIR");
}
