/**
 * The HTTP server for clients. It applies limits, authenticates the client, and then runs a route. It uses node:http
 * directly, to keep the overhead per request low.
 *
 * `httpPart` owns the server and closes it.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { Socket } from "node:net";
import type { Server as TlsServer } from "node:tls";
import { type Share, type Shares, TokenBuckets, withoutTokens } from "@meshwork/base";
import { clientOfAddress, ownServers } from "@meshwork/node/parts";
import { continueTrace } from "@meshwork/telemetry";
import { Certificate } from "../access/certificate.js";
import { type Client, expiryOf, type KnownClients } from "../access/clients-file.js";
import { answerOf, ClientError, isInternal } from "../errors.js";
import type { HttpAddress } from "../options.js";
import type { SharedProblems } from "../port-problems.js";
import { parseQuery } from "../query.js";
import { answer, answerError, answerMalformed, answerSocket, unreadOf } from "./answer.js";
import { challengeFor, tokenIn } from "./authorization.js";
import { LONGEST_REQUEST_MS, noRoom, readBody } from "./body.js";
import { answerScript, asksForScript } from "./client-script.js";
import { Connections, memoryOf } from "./connections.js";
import { Guard, PREFLIGHT_HEADERS } from "./guard.js";
import { listenAt } from "./listen.js";
import { checkQuery, type Router } from "./route.js";
import { handleAsPlain, isWebSocket, type WebSocketPath } from "./web-sockets.js";

const REQUESTS_PER_SECOND = 5_000;
/** The rate limit for requests with a wrong token, per address. */
const REFUSED_PER_SECOND = 20;
const BURST_SECONDS = 10;
const MAX_LOGGED_CHARS = 400;
/** These errors are not logged, because they are ordinary answers rather than refusals. */
const NOT_LOGGED: ReadonlySet<string> = new Set(["MESH_E_NO_SUCH_KEY", "MESH_E_CHANGED", "MESH_E_CANCELLED"]);
const MAX_BUCKETS = 1_024;
/**
 * How long an idle connection stays open. A request fails if it is sent just as the server closes the connection. The
 * time is therefore longer than most programs pause between requests.
 */
const KEEP_ALIVE_MS = 75_000;
const HEADERS_MS = 30_000;
const LOOK_MS = 100;
/**
 * Each connection is charged a fixed amount of memory, which covers one request with headers of up to this size. Larger
 * headers are charged separately.
 */
const USUAL_REQUEST_BYTES = 10 * 1024;
const LARGE_HEAD_BYTES = 32 * 1024;
/**
 * The size limit of a request's headers. It is high because a reconnecting browser sends the position of its last
 * event, which has about 40 bytes per writer.
 */
const MAX_HEADER_BYTES = 256 * 1024;

export interface ClientServerOptions {
  readonly address: HttpAddress;
  readonly clients: KnownClients;
  readonly router: Router;
  readonly shares: Shares;
  readonly problems: SharedProblems;
}

export class ClientServer {
  readonly #options: ClientServerOptions;
  readonly #server: Server;
  readonly #certificate: Certificate | undefined;
  readonly #guard: Guard;
  readonly #connections: Connections;
  readonly #rates = new TokenBuckets(REQUESTS_PER_SECOND * BURST_SECONDS, REQUESTS_PER_SECOND, MAX_BUCKETS);
  readonly #refusals = new TokenBuckets(REFUSED_PER_SECOND * BURST_SECONDS, REFUSED_PER_SECOND, MAX_BUCKETS);
  /** The running requests that may change data. `close` waits for them, because their clients need the response. */
  readonly #changing = new Map<IncomingMessage, Promise<void>>();
  #webSockets: WebSocketPath | undefined;
  #bodyBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ClientServerOptions) {
    const { address } = options;
    this.#options = options;
    this.#connections = new Connections(options.shares);
    this.#guard = new Guard(address.hosts, address.allowsIps);
    this.#certificate = address.tls && new Certificate(address.tls, "--http");
    const settings = {
      keepAliveTimeout: KEEP_ALIVE_MS,
      headersTimeout: HEADERS_MS,
      requestTimeout: LONGEST_REQUEST_MS,
      maxHeaderSize: MAX_HEADER_BYTES,
    };
    const handle = (request: IncomingMessage, response: ServerResponse) => {
      const handled = this.#handle(request, response);
      if (request.method === "GET") return;
      this.#changing.set(request, handled);
      void handled.then(() => this.#changing.delete(request));
    };
    this.#server =
      this.#certificate === undefined
        ? createServer(settings, handle)
        : createTlsServer({ ...settings, ...this.#certificate.read() }, handle);
    // Without this property, Node.js drops the answers to a client that has half-closed its connection.
    Object.assign(this.#server, { httpAllowHalfOpen: true });
    ownServers.add(this.#server);
    // Newer versions of Node.js call `shouldUpgradeCallback` for each request with an `Upgrade` header. If it returns
    // false, Node.js serves the request as plain HTTP. On older versions, `handleAsPlain` has to feed such a request
    // back to the server.
    Object.assign(this.#server, { shouldUpgradeCallback: (request: IncomingMessage) => this.#isUpgrade(request) });
    this.#server.prependListener("connection", (socket: Socket) => {
      this.#connections.add(socket);
      this.#timer ??= setInterval(() => this.#look(), LOOK_MS).unref();
    });
    // Handle `Expect: 100-continue` here, so that a client can be refused before it sends its body.
    this.#server.on("checkContinue", handle);
    this.#server.on("clientError", (error: NodeJS.ErrnoException, socket) => {
      const isCutOff = error.code === "HPE_INVALID_EOF_STATE";
      const time = isCutOff ? this.#connections.stepOfEnd(socket as Socket) : undefined;
      if (time === undefined) answerMalformed(error, socket);
      else void time.then(() => answerMalformed(error, socket));
    });
  }

  /** Resolves with the port. Throws MESH_E_PORT_TAKEN or MESH_E_BIND. */
  async listen(): Promise<number> {
    const port = await listenAt(this.#server, this.#options.address, "--http (MESH_HTTP)");
    this.#server.on("error", this.#options.problems.unexpected);
    this.#certificate?.follow(this.#server as unknown as TlsServer, this.#options.problems.ofNode);
    return port;
  }

  /** Serves WebSockets at one path. Call this only once. The server ends the WebSockets when it closes. */
  serveWebSockets(webSockets: WebSocketPath): void {
    this.#webSockets = webSockets;
    this.#server.on("upgrade", (request, socket, head) => this.#upgrade(request, socket as Socket, head));
  }

  sizes(): Record<string, number> {
    return { httpConnections: this.#connections.size, httpBodyBytes: this.#bodyBytes };
  }

  #look(): void {
    this.#connections.look();
    if (this.#connections.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const connection = this.#connections.of(request.socket);
    if (request.headers["transfer-encoding"] !== undefined && connection)
      this.#connections.joinChunks(connection, request, response);
    const turn = connection && this.#connections.turnOf(connection, request, response);
    if (turn !== undefined) await turn;
    // If the connection has closed, destroy the request here. Otherwise Node.js would destroy it with an error, whose
    // stack trace is costly to build.
    if (connection === undefined || connection.socket.destroyed) {
      discardHeaders(request);
      return void request.destroy();
    }
    let ofRoute: Share | undefined;
    let running: Promise<void> | undefined;
    let bodyBytes = 0;
    try {
      this.#guard.checkHost(request);
      if (request.method === "OPTIONS") return this.#answerPreflight(request, response);
      const url = request.url ?? "/";
      const queryAt = url.indexOf("?");
      const path = queryAt < 0 ? url : url.slice(0, queryAt);
      const queryText = queryAt < 0 ? "" : url.slice(queryAt + 1);
      if (asksForScript(request, path)) {
        this.#limitStranger(request);
        return answerScript(request, response);
      }
      const client = this.#admit(request, response, queryText);
      if (!this.#rates.take(client.name, performance.now()))
        throw new ClientError("MESH_E_RATE_LIMITED", `more than ${REQUESTS_PER_SECOND} requests a second`);
      this.#connections.trust(connection, client.name);
      const own = this.#options.shares.open(connection.share.user);
      response.once("close", () => own.close());
      const headBytes = memoryOf(request);
      const isCounted = headBytes > USUAL_REQUEST_BYTES || own.takenOf("memory") > 0;
      if (isCounted && own.tryHold("memory", headBytes) === undefined) throw noRoom(own);
      const { route, params } = this.#options.router.find(request.method ?? "", path);
      const query = parseQuery(queryText);
      checkQuery(route, query);
      const onAccepted = () => /100-continue/i.test(request.headers.expect ?? "") && response.writeContinue();
      const untilDone = () => {
        ofRoute ??= this.#options.shares.open(own.user);
        return ofRoute;
      };
      const body = async (maxBytes?: number) => {
        untilDone().count("memory", headBytes);
        const bytes = await readBody(request, untilDone(), { maxBytes, onAccepted, hasTimeLimit: true });
        bodyBytes = bytes.length;
        this.#bodyBytes += bodyBytes;
        return bytes;
      };
      const onWritten = unreadOf(response, own);
      const run = () => route.run({ request, response, client, share: own, untilDone, onWritten, params, query, body });
      const { traceparent, tracestate } = request.headers;
      running =
        typeof traceparent !== "string"
          ? run()
          : continueTrace({ traceparent, ...(typeof tracestate === "string" && { tracestate }) }, run);
      connection.route = running;
      await running;
      onWritten();
    } catch (error) {
      // An error after the client has left is not reported as an internal error.
      if (isInternal(error) && !response.destroyed) this.#options.problems.unexpected(error);
      if (!response.headersSent && !response.destroyed) this.#logRefusal(request, error);
      answerError(response, error, () => this.#connections.pace(connection));
      // If the refused request has large headers, free them now instead of waiting for the rest of its body. A refused
      // request's memory is not charged to any client, so nothing else limits that memory.
      if (!request.complete && memoryOf(request) > LARGE_HEAD_BYTES) {
        response.end();
        discardHeaders(request);
      }
    } finally {
      if (connection.route === running) connection.route = undefined;
      ofRoute?.close();
      this.#bodyBytes -= bodyBytes;
    }
  }

  /** Authenticates the request, sets the CORS headers, and returns the client. Throws a ClientError. */
  #admit(request: IncomingMessage, response: ServerResponse, queryText: string): Client {
    const allow = (client: Pick<Client, "name" | "origins">) => {
      for (const [name, value] of Object.entries(this.#guard.checkOrigin(request, client)))
        response.setHeader(name, value);
    };
    let client: Client;
    try {
      client = this.#clientOf(request, queryText);
    } catch (error) {
      // Set CORS headers on the refusal too, so that a web page can tell an invalid token from an unreachable node.
      if (this.#guard.isOpenTo(request, this.#anyClient())) allow(this.#anyClient());
      throw error;
    }
    allow(client);
    return client;
  }

  /** Whether the request is a WebSocket upgrade for the path at which this server accepts WebSockets. */
  #isUpgrade(request: IncomingMessage): boolean {
    const path = this.#webSockets?.path;
    return path !== undefined && isWebSocket(request) && request.url?.split("?", 1)[0] === path;
  }

  #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const { serve } = this.#webSockets!;
    if (!this.#isUpgrade(request)) {
      const event = this.#certificate === undefined ? "connection" : "secureConnection";
      handleAsPlain(this.#server, event, request, socket, head);
      return;
    }
    // Add an error listener, because Node.js removes its own listener after an upgrade request. An unhandled socket
    // error would end the process.
    socket.on("error", () => socket.destroy());
    try {
      this.#guard.checkHost(request);
      const hasToken = request.headers.authorization !== undefined;
      const client = hasToken ? this.#clientOf(request, "") : undefined;
      // Web pages send no token with the upgrade request. They log in later, over the WebSocket.
      this.#guard.checkOrigin(request, client ?? this.#anyClient());
      const isOpenTo = (one: Client) => this.#guard.isOpenTo(request, one);
      const connection = this.#connections.of(socket);
      if (connection === undefined) return void socket.destroy();
      serve({ request, socket, head, client, isOpenTo, trust: () => this.#connections.keep(connection) });
      this.#connections.handOver(connection);
    } catch (error) {
      if (isInternal(error)) this.#options.problems.unexpected(error);
      // Log the reason, because browsers do not tell a page why its WebSocket was refused.
      this.#logRefusal(request, error);
      answerSocket(socket, error);
      // Close the socket explicitly. After an upgrade request, Node.js no longer reads the socket or applies timeouts
      // to it.
      socket.destroySoon();
    }
  }

  /** Logs a refused request without its query, which can contain the token. */
  #logRefusal(request: IncomingMessage, error: unknown): void {
    const { status, body } = answerOf(error);
    if (isInternal(error) || NOT_LOGGED.has(body.code)) return;
    const { method, url = "/", socket } = request;
    const [path = "", queryText = ""] = url.split(/\?(.*)/s);
    const name = this.#holderOf(request, queryText)?.name ?? "without a valid token";
    const [asked, why] = [path, body.message].map((text) => withoutTokens(text).slice(0, MAX_LOGGED_CHARS));
    const line = `HTTP client ${name} at ${socket.remoteAddress}: ${method} ${asked}: ${status} ${body.code}: ${why}`;
    this.#options.problems.raise("client-refused", line, line);
  }

  /**
   * Returns a placeholder client that allows every web origin that any real client allows. It is used to check a
   * request's `Origin` header before the request is authenticated.
   */
  #anyClient(): Pick<Client, "name" | "origins"> {
    return { name: "this node", origins: this.#options.clients.origins };
  }

  /** Returns the client that owns the request's token, even if that token has expired. */
  #holderOf({ headers, method }: IncomingMessage, queryText: string): Client | undefined {
    // The token may be in the query, because a browser's `EventSource` cannot send headers.
    const inQuery = method === "GET" || method === "HEAD" ? new URLSearchParams(queryText).get("access_token") : null;
    const token = inQuery ?? tokenIn(headers);
    return token ? this.#options.clients.withToken(token) : undefined;
  }

  /** Returns the authenticated client. Without a valid token, throws MESH_E_UNAUTHORIZED or MESH_E_RATE_LIMITED. */
  #clientOf(request: IncomingMessage, queryText: string): Client {
    const client = this.#holderOf(request, queryText);
    if (client !== undefined && this.#options.clients.isValid(client)) return client;
    this.#limitStranger(request);
    const detail = client === undefined ? "" : `the token of ${client.name} has expired at ${expiryOf(client)}`;
    throw new ClientError("MESH_E_UNAUTHORIZED", detail, challengeFor(request.headers));
  }

  #limitStranger(request: IncomingMessage): void {
    if (!this.#refusals.take(clientOfAddress(request.socket.remoteAddress), performance.now()))
      throw new ClientError("MESH_E_RATE_LIMITED", "too many requests without a valid token");
  }

  #answerPreflight(request: IncomingMessage, response: ServerResponse): void {
    const { origin = "", "access-control-request-headers": wanted = "" } = request.headers;
    const allowed = this.#guard.checkOrigin(request, this.#anyClient());
    answer(response, 204, "", {
      ...PREFLIGHT_HEADERS,
      ...(wanted !== "" && { "access-control-allow-headers": wanted }),
      ...(origin !== "" && allowed),
    });
  }

  /** Closes the server. Running responses have a moment to finish before their connections are destroyed. */
  async close(): Promise<void> {
    this.#certificate?.stop();
    // The callback runs even if the server has never listened.
    const closed = new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
    this.#server.closeIdleConnections();
    // Wait for the responses to all write requests that have arrived completely. An append with `copies` cannot hang
    // here, because it stops waiting for keepers when the node closes its topics.
    await Promise.all([...this.#changing].flatMap(([{ complete }, handled]) => (complete ? [handled] : [])));
    this.#server.closeIdleConnections();
    // `destroyAll` also ends WebSockets, which `closeAllConnections` would leave open.
    const timer = setTimeout(() => this.#connections.destroyAll(), 1_000);
    await closed;
    clearTimeout(timer);
    clearInterval(this.#timer);
  }
}

/**
 * Frees the headers of a refused request. Node.js keeps the request until its socket has closed, which can take long
 * under load.
 */
function discardHeaders(request: IncomingMessage): void {
  request.headers = {};
  request.rawHeaders = [];
}
