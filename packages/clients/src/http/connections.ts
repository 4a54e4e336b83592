/**
 * Tracks the connections of the HTTP server, and charges each connection to a share. A connection runs one request at a
 * time. Its socket is paused while its client is throttled for using too much of the node's CPU time.
 *
 * `ClientServer` owns the tracker. The pool `httpConnections` limits the authenticated connections. Unauthenticated
 * connections are closed to make room for new connections.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { addressUser, clientUser, type Hold, POOLS, type Share, type Shares } from "@meshwork/base";
import { clientOfAddress, OpenConnections } from "@meshwork/node/parts";
import { bytesAhead } from "./body.js";
import { answerAfterHalfClose } from "./half-close.js";

/** The maximum number of open connections that have not sent a valid token yet. */
export const MAX_STRANGERS = 2_048;
/** The objects of a request and its answer take about this much memory. */
const REQUEST_BYTES = 7 * 1024;
/**
 * Incomplete request headers of up to this size are not charged to the client. The node can only estimate their size
 * from the socket's byte counter, which also includes the TLS overhead of the previous request's body. This allowance
 * keeps that overhead from being charged as headers.
 */
const USUAL_HEAD_BYTES = 16 * 1024;
/** The number of queued requests above which a connection is paused. */
const FEW_WAITING = 16;
/** Node.js reads up to this many bytes from a socket at once. */
const READ_BYTES = 64 * 1024;
const MAX_JOINED = 1_024;
/**
 * If a request has more headers than this, its client is charged for the CPU time of parsing them. That time is
 * estimated from their size, because Node.js parses headers before our code can start a timer.
 */
const USUAL_HEADERS = 100;
const HEAD_BYTES_PER_MS = 64 * 1024;

/**
 * Why a connection is paused. `waiting` means that too many of its requests are queued. `time of <name>` means that the
 * named client or IP address has used up its share of CPU time. An authenticated connection can be paused for its
 * client and for its IP address at the same time.
 */
type PauseReason = "waiting" | `time of ${string}`;

export class Connection {
  /** The TCP socket. With TLS, `request.socket` is a different object. */
  readonly socket: Socket;
  /**
   * The share to which the connection is charged. At first it is the share of the remote IP address. After
   * authentication, it is the share of the client that sent the latest token.
   */
  share: Share;
  /** The share of the remote IP address. Work can still be charged to this share after the connection has closed. */
  readonly address: Share;
  /** One callback for each pipelined request that waits for an earlier response. The callback resumes the request. */
  readonly waiting = new Set<() => void>();
  /**
   * True if none of this connection's queued requests has made progress since the server's last periodic check of its
   * connections.
   */
  isStalled = false;
  /**
   * Whether the connection was closed because its queued requests exceeded the client's limits. Node.js still holds
   * those requests in memory.
   */
  hasOverflowed = false;
  /** Accounts for the memory of the next request's incomplete headers. */
  unfinished: Hold;
  /** An upper bound of how many bytes the client has sent on this socket up to the end of its latest request. */
  parsedBytes = 0;
  request: IncomingMessage | undefined;
  /** The promise of the route handler that is running on this connection, if any. */
  route: Promise<unknown> | undefined;
  readonly #pausedFor = new Set<PauseReason>();
  /** Resumes the socket. Undefined while the socket is not paused. */
  #unpause: (() => void) | undefined;

  constructor(socket: Socket, share: Share) {
    this.socket = socket;
    this.share = share;
    this.address = share.account;
    this.unfinished = share.count("memory");
  }

  /**
   * Stops reading the socket. That is the only way to delay requests, because Node.js parses everything that it has
   * read.
   */
  pause(reason: PauseReason): void {
    const socket = this.request?.socket ?? this.socket;
    this.#pausedFor.add(reason);
    this.#unpause ??= keepPaused(socket);
  }

  resume(reason: PauseReason): void {
    if (!this.#pausedFor.delete(reason) || this.#pausedFor.size > 0) return;
    this.#unpause?.();
    this.#unpause = undefined;
  }
}

export class Connections {
  readonly #shares: Shares;
  readonly #slots = new OpenConnections({ total: Number.POSITIVE_INFINITY, strangers: MAX_STRANGERS });
  /** The open connections by their remote address and port. */
  readonly #byEnd = new Map<string, Connection>();
  readonly #bySocket = new WeakMap<Socket, Connection>();
  readonly #byUser = new Map<string, Set<Connection>>();
  /**
   * The connections that are paused because their client or IP address has used up its share of CPU time. The keys name
   * that client or address.
   */
  readonly #paused = new Map<string, Set<Connection>>();

  constructor(shares: Shares) {
    this.#shares = shares;
  }

  get size(): number {
    return this.#byEnd.size;
  }

  add(socket: Socket): void {
    // A socket has no remote address if its client reset it before the server accepted it. Its requests can still be
    // read, but `of` could not tell such sockets apart, and would charge a request to the wrong connection.
    if (socket.remoteAddress === undefined) return void socket.destroy();
    const end = endOf(socket);
    // Ignore a socket that is already tracked. The server adds a socket a second time after it has declined a protocol
    // upgrade.
    if (this.#byEnd.get(end)?.socket === socket || !this.#slots.add(socket)) return;
    const connection = new Connection(socket, this.#shares.accept(addressUser(clientOfAddress(socket.remoteAddress))));
    // Charge the connection's memory explicitly. An authenticated connection pays for its memory through its slot in
    // the pool `httpConnections`, but a new connection has no such slot yet.
    connection.share.count("overhead", POOLS.httpConnections.within!.bytes);
    this.#byEnd.set(end, connection);
    this.#list(connection);
    socket.once("close", () => {
      if (this.#byEnd.get(end) === connection) this.#byEnd.delete(end);
      this.#unlist(connection);
      for (const goOn of connection.waiting) goOn();
    });
  }

  /** Returns the socket's connection, or undefined if the connection has closed. */
  of(socket: Socket): Connection | undefined {
    const known = this.#bySocket.get(socket);
    if (known !== undefined) return known.socket.destroyed ? undefined : known;
    const connection = this.#byEnd.get(endOf(socket));
    if (connection === undefined) return undefined;
    this.#bySocket.set(socket, connection);
    answerAfterHalfClose(socket);
    closeInTurn(socket, connection, this.#shares);
    return connection;
  }

  /**
   * Throttles a client that closes many connections at once. If this returns a promise, await it before handling the
   * socket's close.
   */
  stepOfEnd(socket: Socket): Promise<void> | undefined {
    const connection = this.of(socket);
    return connection && endsOf(connection, this.#shares).step();
  }

  #list(connection: Connection): void {
    const { name } = connection.share.user;
    this.#byUser.set(name, (this.#byUser.get(name) ?? new Set()).add(connection));
  }

  #unlist(connection: Connection): void {
    const { name } = connection.share.user;
    const own = this.#byUser.get(name);
    if (own?.delete(connection) && own.size === 0) this.#byUser.delete(name);
    connection.share.close();
  }

  /** Assigns the connection to this client. Throws MESH_E_OVERLOADED if the client has too many connections. */
  trust(connection: Connection, client: string): void {
    const user = clientUser(client);
    if (connection.share.user.name === user.name) return;
    const share = this.#shares.open(user);
    share.hold("httpConnections");
    this.#unlist(connection);
    connection.share = share;
    connection.unfinished = share.count("memory");
    this.#list(connection);
    this.#joinPause(connection);
    this.#slots.trust(connection.socket);
  }

  /** Stops charging a connection to its HTTP share, because another protocol has taken the connection over. */
  handOver(connection: Connection): void {
    this.#unlist(connection);
  }

  /**
   * Marks a connection as logged in after it was upgraded to a WebSocket. The connection is then not closed to make
   * room for new connections.
   */
  keep({ socket }: Connection): void {
    this.#slots.trust(socket);
  }

  /**
   * Call this before handling each request. Returns a promise if the request has to wait for an earlier response, or
   * until its client may use the CPU again. Closes the connection if the waiting requests exceed the client's limits on
   * their number or memory.
   */
  turnOf(connection: Connection, request: IncomingMessage, response: ServerResponse): Promise<void> | undefined {
    const { share, socket } = connection;
    if (socket.destroyed) return void dropAfterRoute(connection, share.account.count("memory", memoryOf(request)));
    if (request.rawHeaders.length > 2 * USUAL_HEADERS)
      share.spend(Math.max(0, socket.bytesRead - connection.parsedBytes) / HEAD_BYTES_PER_MS);
    connection.request = request;
    connection.parsedBytes = socket.bytesRead + Number(request.headers["content-length"] ?? 0);
    connection.unfinished.release();
    const isBehind = response.socket === null;
    const time = isBehind && this.#joinPause(connection) ? undefined : this.#step(connection);
    if (!isBehind && time === undefined) return undefined;
    // Charge the request's memory to `share.account`, the client's overall share, which outlives the connection. A
    // throttled request keeps waiting, and so stays in memory, even if its connection closes.
    const hold = share.account.tryHold("memory", memoryOf(request) + bytesAhead(request));
    const turn = hold && (isBehind ? behindOthers(connection, response) : time);
    if (turn === undefined) {
      connection.hasOverflowed = true;
      dropAfterRoute(connection, hold);
      return void socket.destroy();
    }
    return turn.then(async () => {
      if (!socket.destroyed) await connection.share.turn();
      if (socket.destroyed) dropAfterRoute(connection, hold);
      else hold!.release();
    });
  }

  /**
   * Joins the body chunks from one socket read, and charges the CPU time for parsing them. Joining saves memory: a
   * client can send each byte as a chunk, and Node.js keeps two objects per chunk.
   */
  joinChunks(connection: Connection, request: IncomingMessage, response: ServerResponse): void {
    // Mark the body as being read. Otherwise Node.js would parse and discard an unread body without calling
    // `request.push`, where we charge the CPU time.
    request.read(0);
    response.once("finish", () => request.resume());
    const { push } = request;
    const chunks: Buffer[] = [];
    let bytes = 0;
    let sinceMs = 0;
    const flush = () => {
      bytes = 0;
      if (chunks.length > 0) push.call(request, Buffer.concat(chunks.splice(0)));
    };
    request.push = (chunk: Buffer | null) => {
      if (chunk === null || chunks.length === 0) connection.parsedBytes = connection.socket.bytesRead;
      if (chunk === null) {
        flush();
        return push.call(request, null);
      }
      bytes += chunk.length;
      const count = chunks.push(chunk);
      if (count === 1) {
        sinceMs = performance.now();
        // `nextTick` would flush before any chunks could be joined, because Node.js runs `nextTick` callbacks after
        // each chunk.
        setImmediate(flush);
      } else if (count === MAX_JOINED) {
        this.#spend(connection, performance.now() - sinceMs);
        flush();
      }
      if (count === 1 || count === MAX_JOINED) this.pace(connection);
      return bytes + request.readableLength < request.readableHighWaterMark;
    };
  }

  /**
   * Charges CPU time to the connection's client. The time spent on a connection's first `READ_BYTES` bytes is charged
   * to the remote IP address instead, because those bytes may be parsed before the client's token is checked.
   */
  #spend({ socket, share, address }: Connection, ms: number): void {
    if (socket.bytesRead > READ_BYTES) return void share.spend(ms);
    address.spend(ms);
    const time = this.#paused.has(address.user.name) ? undefined : address.step();
    if (time !== undefined) this.#pauseAll(address, time);
  }

  /**
   * Charges the CPU time spent on incoming data. If the client has used up its CPU time, this pauses all its sockets.
   */
  pace(connection: Connection): void {
    if (!this.#joinPause(connection)) void this.#step(connection);
  }

  #step(connection: Connection): Promise<void> | undefined {
    const time = connection.share.step();
    if (time !== undefined && !this.#joinPause(connection)) this.#pauseAll(connection.share, time);
    return time;
  }

  #pauseAll({ user: { name } }: Share, time: Promise<void>): void {
    const paused = new Set(this.#byUser.get(name));
    this.#paused.set(name, paused);
    for (const each of paused) each.pause(`time of ${name}`);
    void time.then(() => {
      this.#paused.delete(name);
      for (const each of paused) each.resume(`time of ${name}`);
    });
  }

  /**
   * Pauses the connection if its client is being throttled for using too much CPU time, and returns true in that case.
   */
  #joinPause(connection: Connection): boolean {
    const { name } = connection.share.user;
    const paused = this.#paused.get(name)?.add(connection);
    if (paused !== undefined) connection.pause(`time of ${name}`);
    return paused !== undefined;
  }

  /**
   * Charges clients for the memory of incomplete headers. Also resumes reading from paused connections whose queued
   * requests have made no progress. Call this a few times a second.
   */
  look(): void {
    for (const [, connections] of this.#byUser) {
      for (const connection of connections) {
        const { socket, request, unfinished } = connection;
        // Estimate the size of incomplete request headers. The HTTP parser of Node.js buffers them without reporting
        // them.
        const bytes = request?.complete === false ? 0 : Math.max(0, socket.bytesRead - connection.parsedBytes);
        if (bytes > USUAL_HEAD_BYTES && !unfinished.tryResize(bytes)) socket.destroy();
        // Resume reading if the connection's queued requests have made no progress since the last check. The client may
        // have disconnected, and a paused socket would not notice that.
        if (connection.isStalled) connection.resume("waiting");
        connection.isStalled = true;
      }
    }
  }

  destroyAll(): void {
    for (const { socket } of this.#byEnd.values()) socket.destroy();
  }
}

const endsOf = ({ share }: Connection, shares: Shares): Share =>
  shares.open({ name: `the ends of ${share.user.name}` });

/**
 * Spreads the `close` listeners of sockets over several turns of the event loop. These listeners abort requests and
 * calls, and would block the node if a client closed hundreds of connections at once. The listeners have their own
 * share of CPU time, because they free memory and should not wait behind the client's other work.
 */
function closeInTurn(socket: Socket, connection: Connection, shares: Shares): void {
  const emit: (name: string, ...values: unknown[]) => boolean = socket.emit.bind(socket);
  socket.emit = (name: string, ...values: unknown[]) => {
    if (name !== "close" || connection.hasOverflowed) return emit(name, ...values);
    const time = endsOf(connection, shares).step();
    if (time === undefined) return emit(name, ...values);
    void time.then(() => emit(name, ...values));
    return true;
  };
}

/**
 * Releases the memory reserved for a request on a closed connection. If a route handler is still running on that
 * connection, the release waits until the handler returns. Until then, Node.js keeps all of the connection's requests
 * in memory.
 */
function dropAfterRoute({ route }: Connection, hold: Hold | undefined): void {
  const release = () => hold?.release();
  if (route === undefined) release();
  else route.then(release, release);
}

/**
 * Resolves when all earlier requests on the connection are answered. Returns undefined if the client has too many
 * waiting requests.
 */
function behindOthers(connection: Connection, response: ServerResponse): Promise<void> | undefined {
  const { waiting, share } = connection;
  // Count the waiting request in `share.account`, the overall share of the client or IP address. `share` itself belongs
  // only to this connection, and is replaced when the connection's first request authenticates.
  const slot = share.account.tryHold("httpWaiting");
  if (slot === undefined) return undefined;
  if (waiting.size >= FEW_WAITING) connection.pause("waiting");
  return new Promise((resolve) => {
    const goOn = () => {
      // If the connection has closed, destroy the request here. Otherwise Node.js would create an error with a stack
      // trace for each waiting request, which is slow.
      if (connection.socket.destroyed) response.req.destroy();
      waiting.delete(goOn);
      slot.release();
      connection.isStalled = false;
      if (waiting.size < FEW_WAITING) connection.resume("waiting");
      resolve();
    };
    waiting.add(goOn);
    response.once("socket", goOn);
  });
}

/** Returns about how much memory a request takes without its body. */
export function memoryOf({ url = "", rawHeaders }: IncomingMessage): number {
  return rawHeaders.reduce((sum, text) => sum + text.length + 50, REQUEST_BYTES + 2 * url.length);
}

/**
 * Keeps a socket paused. Node.js resumes a socket after each request and whenever a body is read, so this function
 * pauses it again each time. The returned function resumes the socket, unless the socket was already paused before and
 * Node.js has not tried to resume it since.
 */
function keepPaused(socket: Socket): () => void {
  let isWanted = !socket.isPaused();
  const pauseAgain = () => {
    isWanted = true;
    // Emit "pause" explicitly, because only this event stops the HTTP parser. `pause()` does not emit it if the socket
    // is already marked as paused.
    socket.pause().emit("pause");
  };
  socket.on("resume", pauseAgain).pause().emit("pause");
  return () => {
    socket.off("resume", pauseAgain);
    if (isWanted) socket.resume();
  };
}

const endOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
