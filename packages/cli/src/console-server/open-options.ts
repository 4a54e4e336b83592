/** Checks the options of `mesh console` before it starts anything. */

import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { resolve } from "node:path";
import { checkedToken, isLoopback, listItems, MeshError } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import { isMeshName, parseSeedList } from "@meshwork/protocol";
import { authorityHere, dataDirectories } from "../authority/find-authority.js";
import { localSeeds, nodesNear } from "../authority/local-nodes.js";
import { secretIn } from "../authority/ticket-source.js";
import { usage } from "../terminal/failure.js";
import type { Io, Place } from "../terminal/io.js";
import { consoleAddress, consoleTls, type ServerFlags } from "./listen-address.js";

export interface ConsoleFlags extends ServerFlags {
  readonly seed?: readonly string[];
  readonly token?: string;
  readonly tokenFile?: string;
}

export type OpenOptions = ReturnType<typeof resolveOpenOptions>;

/** If `node` is given, the console uses that running node, which has already joined its meshes. */
export function resolveOpenOptions(flags: ConsoleFlags, { env, cwd }: Place, node?: MeshNode) {
  const server = serverOptions(flags, { env, cwd });
  if (node !== undefined) {
    const meshes = [node.mesh, ...node.observes];
    return { ...server, meshes, seeds: "", authorities: env.MESH_AUTHORITY ?? "", bind: undefined };
  }
  const meshes = [...new Set(flags.mesh ?? listItems(`${env.MESH_ID ?? ""},${env.MESH_OBSERVE ?? ""}`))];
  if (meshes.length === 0) throw new MeshError("MESH_E_NO_MESH", "add --mesh with the name of a running mesh");
  for (const mesh of meshes) if (!isMeshName(mesh)) throw new MeshError("MESH_E_BAD_MESH", JSON.stringify(mesh));
  const given = flags.seed?.join(",") ?? env.MESH_SEED_NODES;
  const seeds = given ?? localMembers(meshes, { env, cwd });
  const bind = flags.bind ?? env.MESH_BIND_ADDR;
  if (bind === undefined && given !== undefined) checkReach(given);
  return {
    ...server,
    /** The console becomes a member of the first mesh and observes the others. */
    meshes,
    /** The seeds, separated by commas. */
    seeds,
    /**
     * A comma-separated list of authority files and public keys. If the console has a closed mesh's authority file, it
     * issues its own pass.
     */
    authorities: env.MESH_AUTHORITY ?? meshes.flatMap((mesh) => authorityHere(cwd, mesh) ?? []).join(","),
    bind,
  };
}

function serverOptions(flags: ConsoleFlags, { env, cwd }: Place) {
  const tls = consoleTls(flags, cwd);
  return {
    /** Port 0 means that the console reuses its last port if possible, and otherwise picks a free port. */
    port: flags.port,
    address: consoleAddress(flags.host, flags.allowRemote, tls !== undefined),
    tls,
    maxRate: flags.maxRate,
    dataDir: resolve(cwd, flags.dataDir),
    /** If the user gives no token, the console reuses the token of its last start, or else generates one. */
    token: tokenOf(flags, env, cwd),
    readToken: checked("MESH_CONSOLE_READ_TOKEN", readVariable(env, "MESH_CONSOLE_READ_TOKEN")),
    telemetryToken: checked("MESH_CONSOLE_TELEMETRY_TOKEN", readVariable(env, "MESH_CONSOLE_TELEMETRY_TOKEN")),
    readOnly: flags.readOnly ?? false,
  };
}

/** Returns the seeds of the local running nodes that belong to these closed meshes. */
function localMembers(meshes: readonly string[], place: Place): string {
  const nodes = dataDirectories(place).flatMap((root) => nodesNear(root, place));
  return meshes.flatMap((mesh) => localSeeds(nodes, mesh)).join(",");
}

/**
 * Throws if a seed is on another host. Without `--bind`, the console's node listens on loopback and cannot reach other
 * hosts.
 */
function checkReach(seeds: string): void {
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
  for (const { address } of parseSeedList(seeds)) {
    const ip = address.slice(0, address.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
    if (isIP(ip) !== 0 && !isLoopback(ip) && !own.includes(ip))
      throw usage(
        `the seed at ${address} is on another host: add --bind with an address of this machine that the mesh can reach, e.g. --bind 192.0.2.20:0`,
      );
  }
}

function tokenOf({ token, tokenFile }: ConsoleFlags, env: Io["env"], cwd: string): string | undefined {
  if (token !== undefined && tokenFile !== undefined) throw usage("give --token or --token-file, not both");
  if (token !== undefined) return checked("--token", token);
  if (tokenFile !== undefined)
    return checked(`--token-file ${tokenFile}`, secretIn("--token-file", tokenFile, cwd).trim());
  return checked("MESH_CONSOLE_TOKEN", readVariable(env, "MESH_CONSOLE_TOKEN"));
}

function checked(source: string, text: string | undefined): string | undefined {
  const found = text && checkedToken(source, text);
  if (found === undefined || /^[!-~]{16,512}$/.test(found)) return found;
  throw usage(`${source}: a token must have 16 to 512 visible ASCII characters; leave it out to get a random one`);
}
