/**
 * Lets programs that are not nodes use a node's topics, tables and calls over HTTP (docs/how-to/clients.md). This
 * package is loaded only if a node has the option `http` or `serve`.
 *
 * @module @meshwork/clients
 */
import type { MeshNode } from "@meshwork/node";
import { attachTo, eventsOf, log } from "@meshwork/node/parts";
import { KnownClients } from "./access/clients-file.js";
import { callRoute } from "./calls/call.js";
import { LocalPrograms } from "./calls/local-programs.js";
import { Router } from "./http/route.js";
import { ClientServer } from "./http/server.js";
import type { WebSocketPath } from "./http/web-sockets.js";
import { HttpService } from "./http-service.js";
import { openapiRoute } from "./openapi.js";
import { type ClientOptions, httpAddress, localPrograms } from "./options.js";

export {
  addClient,
  allowClient,
  type Client,
  expiryOf,
  hasExpired,
  KnownClients,
  listClients,
  type Permissions,
  removeClient,
  withoutTokens,
} from "./access/clients-file.js";
export { LimitedLog } from "./access/limited-log.js";
export { isMqttFilter, mayPublish, maySubscribe, mayUseId } from "./access/mqtt-rights.js";
export { PasswordChecks } from "./access/passwords.js";
export { CLIENT_ERRORS, ClientError } from "./errors.js";
export { Certificate, type TlsFiles } from "./http/certificate.js";
export { listenAt } from "./http/listen.js";
export type { Upgrade } from "./http/web-sockets.js";
export { type ClientOptions, httpAddress, listenAddress, localPrograms, tlsFiles } from "./options.js";

/** The HTTP servers of the nodes in this process. */
const servers = new WeakMap<MeshNode, ClientServer>();

/** Serves WebSockets at a path of the node's HTTP port, once `serveClients` has resolved. Returns false if the node has no such port. */
export function serveWebSockets(node: MeshNode, webSockets: WebSocketPath): boolean {
  const server = servers.get(node);
  server?.serveWebSockets(webSockets);
  return server !== undefined;
}

/**
 * Serves clients until the node closes. Resolves with the HTTP port, or with undefined if the option `http` is not set.
 * Throws MESH_E_BAD_OPTION, MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function serveClients(node: MeshNode, options: ClientOptions): Promise<number | undefined> {
  const address = httpAddress(options);
  const { shares } = eventsOf(node);
  const programs = new LocalPrograms(node, localPrograms(options), shares);
  // `programs` forwards calls from other nodes to local HTTP servers. Close it only after the node has closed, because
  // such calls may still run while the node closes.
  void node.closed.then(() => programs.close());
  if (address === undefined) return undefined;
  const warn = (error: unknown) =>
    process.emitWarning(`clients of ${node.name}: ${(error as Error).message}`, {
      type: "MeshworkWarning",
      detail: String((error as Error).stack),
    });
  const tell = (text: string) => process.emitWarning(`clients of ${node.name}: ${text}`, "MeshworkWarning");
  const clients = new KnownClients(node.dataDir, warn, tell);
  const { host } = eventsOf(node);
  const service = new HttpService(
    { ...host, events: eventsOf(node), request: (...call) => node.request(...call) },
    clients,
    (what) => warn(new Error(what)),
  );
  const routes = [...service.routes, callRoute(node)];
  const router = new Router([...routes, openapiRoute(routes)]);
  const server = new ClientServer({
    address,
    clients,
    router,
    shares,
    onInternal: warn,
    onRefused: (why) => log("warn", node.name, () => why),
  });
  attachTo(node, {
    sizes: () => ({ ...server.sizes(), httpClients: clients.size, ...service.sizes() }),
    drain: (drainMs) => service.drain(drainMs),
    close: async () => {
      service.endStreams();
      await server.close();
      await service.close();
    },
  });
  servers.set(node, server);
  return server.listen();
}
