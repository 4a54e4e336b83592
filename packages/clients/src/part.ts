/** Connects the HTTP server and the local programs of `--serve` with a node. */

import { MeshError } from "@meshwork/base";
import type { AttachedPart, NodePart, RealHost } from "@meshwork/node/parts";
import { isReservedOperation } from "@meshwork/protocol";
import { Certificate } from "./access/certificate.js";
import { loginsAt } from "./access/client-admin.js";
import { KnownClients } from "./access/clients-file.js";
import { callRoute } from "./calls/call.js";
import { LocalPrograms } from "./calls/local-programs.js";
import { Router } from "./http/route.js";
import { ClientServer } from "./http/server.js";
import type { WebSocketPath } from "./http/web-sockets.js";
import { HttpService } from "./http-service.js";
import { openapiRoute } from "./openapi.js";
import { type HttpAddress, httpAddress, localPrograms, namedAddresses } from "./options.js";
import { PortProblems } from "./port-problems.js";
import { manageRoutes } from "./topics/manage.js";

interface HttpPlan {
  /** Undefined if the node opens no HTTP port, and only forwards calls to local programs. */
  readonly address: HttpAddress | undefined;
  readonly programs: ReadonlyMap<string, URL>;
}

/** The HTTP servers of the nodes in this process. */
const servers = new WeakMap<RealHost, ClientServer>();

export const httpPart: NodePart<HttpPlan, RealHost> = {
  plan(settings) {
    if (settings.http === undefined && settings.serve === undefined) return undefined;
    const address = httpAddress(settings);
    const programs = localPrograms(settings);
    const reserved = [...programs.keys()].find(isReservedOperation);
    if (reserved !== undefined) throw new MeshError("MESH_E_BAD_OPERATION", JSON.stringify(reserved));
    const warning = address?.tls && new Certificate(address.tls, "--http").check();
    return { address, programs, warning, ports: address ? [{ ...address, option: "--http (MESH_HTTP)" }] : [] };
  },

  async start(host, { address, programs }) {
    const local = new LocalPrograms(host, programs, host.events.shares);
    try {
      return { ...(address && (await startServer(host, address))), release: () => local.close() };
    } catch (error) {
      local.close();
      throw error;
    }
  },
};

/**
 * Serves WebSockets at a path of the node's HTTP port. Call this after `httpPart` has started. Returns false if the
 * node has no HTTP port.
 */
export function serveWebSockets(host: RealHost, webSockets: WebSocketPath): boolean {
  const server = servers.get(host);
  server?.serveWebSockets(webSockets);
  return server !== undefined;
}

async function startServer(host: RealHost, address: HttpAddress): Promise<AttachedPart> {
  const problems = new PortProblems(host.problems, `clients of ${host.self.name}`, {});
  const clients = new KnownClients(host.dataDir, problems, host.clock.wallMs);
  const service = new HttpService(host, clients, problems);
  let server: ClientServer | undefined;
  const running: AttachedPart = {
    sizes: () => ({ ...server?.sizes(), httpClients: clients.size, ...service.sizes() }),
    drain: (drainMs) => service.drain(drainMs),
    close: async () => {
      service.endStreams();
      await server?.close();
      await service.close();
    },
  };
  try {
    const routes = [...service.routes, ...manageRoutes(host), callRoute(host)];
    server = new ClientServer({
      address,
      clients,
      router: new Router([...routes, openapiRoute(routes)]),
      shares: host.events.shares,
      problems,
    });
    const port = await server.listen();
    servers.set(host, server);
    const logins = loginsAt(host.dataDir, { ...address, protocol: "http", port, named: namedAddresses(address) });
    return { ...running, port, logins };
  } catch (error) {
    await running.close?.();
    throw error;
  }
}
