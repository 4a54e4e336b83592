/**
 * Sets up the closed meshes for the launcher of `mesh up --closed`. Each mesh has an authority, whose file stays in the
 * cluster's data directory. The console's node opens these files, becomes an issuer, and issues the tickets for all
 * other nodes. The meshes are linked, so that gateways can call the brokers of the other meshes.
 *
 * The private key of the console's node is stored in the same directory, so the next `mesh up` has the same issuer. Old
 * issuers therefore do not pile up in the charter. The passes from that issuer also stay valid, which matters for nodes
 * that outlive the cluster, such as nodes started with `mesh node`.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { AUTHORITY_SUFFIX, Authority, createSecretKeyFile, LinksFile } from "@meshwork/node";
import { MAX_LINKS } from "@meshwork/protocol";
import type { ConsoleProcess, NodeSpec } from "@meshwork/supervisor";
import type { TicketOrder } from "../launched/node-tickets.js";
import type { UpOptions } from "./options.js";

export class ClosedMeshes {
  /** The environment variables for the console's process. */
  readonly consoleVariables: Readonly<Record<string, string>>;
  #console: ConsoleProcess | undefined;

  /**
   * Creates each mesh's authority, the links between the meshes, and the private key of the console's node, unless they
   * exist already. Throws MESH_E_AUTHORITY or MESH_E_SECRET_KEY.
   */
  constructor({ dataDir, meshes }: Pick<UpOptions, "dataDir" | "meshes">) {
    const paths = meshes.map((mesh) => join(dataDir, `${mesh}${AUTHORITY_SUFFIX}`));
    linkAll(meshes.map((mesh, at) => closedMesh(paths[at] as string, mesh)));
    const keyFile = join(dataDir, "console.key");
    if (!existsSync(keyFile)) createSecretKeyFile(keyFile);
    this.consoleVariables = { MESH_AUTHORITY: paths.join(","), MESH_SECRET_KEY_FILE: keyFile };
  }

  /** Sets the console process that issues the nodes' tickets from now on. */
  attach(console: ConsoleProcess): void {
    this.#console = console;
  }

  /**
   * Returns the tickets for a node that the supervisor starts. Rejects with MESH_E_CONSOLE_GONE while the console
   * restarts.
   */
  readonly ticketsFor = async ({ mesh, type }: NodeSpec): Promise<string[]> => {
    if (this.#console === undefined) throw new Error("the console has not started");
    const order: TicketOrder = { mesh, type, observer: false };
    return [(await this.#console.call("invite", order)) as string];
  };
}

function closedMesh(path: string, mesh: string): Authority {
  if (!existsSync(path)) return Authority.create(path, mesh, "closed");
  const authority = Authority.open(path);
  if (authority.charter.admission !== "closed") authority.change({ admission: "closed" });
  return authority;
}

/**
 * Links each mesh with every other mesh, and keeps the links that the user has added. The new links need no seeds. The
 * demo's gateway nodes, which call other meshes, get those meshes' addresses from the supervisor.
 */
function linkAll(authorities: readonly Authority[]): void {
  for (const own of authorities) {
    const file = new LinksFile(own);
    const others = authorities.filter(
      ({ root }) => root !== own.root && !file.links.some((link) => link.root === root),
    );
    const kept = file.links.filter(({ name }) => !others.some(({ mesh }) => mesh === name));
    const added = others.map(({ mesh, root }) => ({ mesh, root, name: mesh, seeds: [], offers: ["broker"] }));
    if (added.length > 0) file.change([...kept, ...added].slice(0, MAX_LINKS));
  }
}
