/**
 * Forwards calls from other nodes to local HTTP servers, as configured with `--serve
 * price=http://127.0.0.1:5000/price`. Only the operator sets the address, and redirects are not followed.
 *
 * `httpPart` owns this object and closes it. The node's limit on running handlers also limits these calls, and each
 * local server gets at most `MAX_SOCKETS` connections.
 */
import type { Agent, IncomingMessage } from "node:http";
import { MeshError, peerUser, type Shares } from "@meshwork/base";
import { outgoingAgent, outgoingRequest } from "@meshwork/base/system";
import type { IncomingRequest, MeshNode } from "@meshwork/node";
import { injectHeaders } from "@meshwork/telemetry";
import { mediaTypeOf } from "../http/answer.js";
import { readBody } from "../http/body.js";

const MAX_SOCKETS = 64;
/**
 * The node closes an idle connection to a local web server after this time, before the server closes it. Some web
 * servers close idle connections after only 2 s, and a call that is sent at that moment fails. Retrying such a call
 * would be unsafe, because the server may already have run it.
 */
const IDLE_MS = 500;
const MAX_SHOWN_CHARS = 500;

export class LocalPrograms {
  readonly #shares: Shares;
  readonly #agents: readonly Agent[];
  readonly #ends: readonly (() => void)[];

  constructor(node: Pick<MeshNode, "handle">, programs: ReadonlyMap<string, URL>, shares: Shares) {
    this.#shares = shares;
    const settings = { keepAlive: true, maxSockets: MAX_SOCKETS, timeout: IDLE_MS };
    const [plain, encrypted] = [outgoingAgent("http:", settings), outgoingAgent("https:", settings)];
    this.#agents = [plain, encrypted];
    this.#ends = [...programs].map(([operation, url]) =>
      node.handle(operation, (incoming) => this.#ask(url, url.protocol === "https:" ? encrypted : plain, incoming)),
    );
  }

  async #ask(url: URL, agent: Agent, incoming: IncomingRequest): Promise<Uint8Array> {
    const { operation, signal } = incoming;
    const response = await this.#send(url, agent, incoming).catch((error: NodeJS.ErrnoException) => {
      signal.throwIfAborted();
      // If the local web server has refused the connection, it never received the request. Report an overload, because
      // that error tells the caller that it may retry at another node.
      if (error.code === "ECONNREFUSED")
        throw new MeshError("MESH_E_OVERLOADED", `the program for ${operation} does not run`, { cause: error });
      throw new Error(`the program for ${operation} has not answered: ${error.message}`, { cause: error });
    });
    const share = this.#shares.open(peerUser(incoming.from.id, incoming.from.guest?.mesh));
    const reply = await readBody(response, share)
      .catch((error) => {
        // Destroy the response, because an unread response would keep its connection busy.
        response.destroy();
        throw error;
      })
      .finally(() => share.close());
    const { statusCode: status = 0 } = response;
    if (status >= 200 && status < 300) return reply;
    const summary = `the program for ${operation} says ${status}`;
    const why = `${summary} ${reply.toString().trim().slice(0, MAX_SHOWN_CHARS)}`.trim();
    // If the caller is a guest, the next two errors leave out the body of the web server's reply, because an error page
    // can reveal file names and user names.
    const told = incoming.from.guest === undefined ? why : summary;
    if (status === 429 || status === 503) throw new MeshError("MESH_E_OVERLOADED", told);
    if (status >= 400 && status < 500) throw new MeshError("MESH_E_REFUSED", told);
    throw Object.assign(new Error(why), { code: `HTTP_${status}` });
  }

  #send(
    url: URL,
    agent: Agent,
    { operation, from, body, signal, remainingMs }: IncomingRequest,
  ): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const headers = {
        ...injectHeaders(),
        "content-type": mediaTypeOf(body),
        "content-length": String(body.length),
        "accept-encoding": "identity",
        "mesh-operation": operation,
        "mesh-from": from.name ?? from.id,
        "mesh-from-id": from.id,
        ...(from.type !== undefined && { "mesh-from-type": from.type }),
        ...(from.guest !== undefined && { "mesh-from-guest": from.guest.mesh }),
        ...(from.guest?.via !== undefined && { "mesh-from-via": from.guest.via }),
        "mesh-timeout-ms": String(Math.round(remainingMs())),
      };
      outgoingRequest(url, { method: "POST", agent, headers, signal })
        .once("response", resolve)
        .on("error", reject)
        .end(body);
    });
  }

  close(): void {
    for (const end of this.#ends) end();
    for (const agent of this.#agents) agent.destroy();
  }
}
