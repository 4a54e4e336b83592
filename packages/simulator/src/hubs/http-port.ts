/**
 * The HTTP port of a virtual node. It runs the real routes, and replaces only the sockets and the login. The programs
 * run outside the node's process, so they outlive its crashes.
 */
import { EventEmitter } from "node:events";
import { clientUser } from "@meshwork/base";
import {
  answerOf,
  type Client,
  checkQuery,
  type Exchange,
  HttpService,
  isInternal,
  PortProblems,
  parseQuery,
  Router,
} from "@meshwork/clients/service";
import type { VirtualNode } from "@meshwork/events/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { HubWorld } from "./world.js";

/** A connection buffers this many writes before the node has to wait for the program. */
const BUFFERED_WRITES = 2;
const CLIENT: Client = {
  ...{ name: "shop", token: "", append: ["*"], read: ["*"], work: ["*"], call: [] },
  ...{ writes: [], manage: [], mqtt: [], mqttPublish: [], mqttSubscribe: [], mqttIds: [], origins: [] },
};

type PortWorld = Pick<HubWorld, "log" | "find" | "call">;

export interface HttpRequest {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** The program's end of one request. */
export class Connection {
  /** Undefined until the response has begun. */
  status: number | undefined;
  /** Whether the node has ended the response in an orderly way. */
  isComplete = false;
  /** The values of the header `Mesh-Warning`. The list is empty until the response has begun. */
  warnings: readonly string[] = [];
  readonly unread: string[] = [];
  onDrained = () => {};
  onLeft = () => {};
  #isOver = false;
  #wake = () => {};

  /** Resolves with the node's next write, or with undefined when the response has ended or the connection has broken. */
  async next(): Promise<string | undefined> {
    while (this.unread.length === 0 && !this.#isOver)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    const text = this.unread.shift();
    if (this.unread.length === 0) this.onDrained();
    return text;
  }

  /** Resolves with the body of a response that is not a stream, or with undefined if the connection breaks first. */
  async body(): Promise<string | undefined> {
    let all = "";
    for (let text = await this.next(); text !== undefined; text = await this.next()) all += text;
    return this.isComplete ? all : undefined;
  }

  /** Closes the connection at the program's end. A request that was sent may still run. */
  leave(): void {
    this.unread.length = 0;
    this.isComplete = false;
    if (!this.#isOver) this.onLeft();
    this.end(false);
  }

  receive(text: string, status: number, warnings: readonly string[]): void {
    if (this.#isOver) return;
    this.warnings = warnings;
    this.status = status;
    this.unread.push(text);
    this.#wake();
  }

  end(isComplete: boolean): void {
    if (!this.#isOver) this.isComplete = isComplete;
    this.#isOver = true;
    this.#wake();
  }
}

/** The node's end of one request, with the members of `ServerResponse` that the routes use. */
class VirtualResponse extends EventEmitter {
  readonly req = { socket: new EventEmitter() };
  headersSent = false;
  writableEnded = false;
  destroyed = false;
  readonly #node: VirtualNode;
  readonly #connection: Connection;
  #status = 200;
  #warnings: readonly string[] = [];
  #needsDrain = false;

  constructor(node: VirtualNode, connection: Connection) {
    super();
    this.#node = node;
    this.#connection = connection;
    connection.onDrained = () => {
      if (this.#needsDrain) node.life.after(0, () => this.emit("drain"));
      this.#needsDrain = false;
    };
  }

  setHeader(name: string, value: string): void {
    if (name === "mesh-warning") this.#warnings = value.split(", ");
  }

  writeHead(status: number): this {
    this.#status = status;
    this.headersSent = true;
    return this;
  }

  flushHeaders(): void {
    this.write("");
  }

  write(data: string | Uint8Array): boolean {
    if (this.#node.life.isAlive) this.#connection.receive(String(data), this.#status, this.#warnings);
    this.#needsDrain ||= this.#connection.unread.length > BUFFERED_WRITES;
    return !this.#needsDrain;
  }

  end(data: string | Uint8Array = ""): void {
    if (this.writableEnded) return;
    this.write(data);
    this.writableEnded = true;
    this.#connection.end(this.#node.life.isAlive);
    this.#node.life.after(0, () => this.destroy());
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#connection.end(false);
    this.emit("close");
  }
}

export class HttpPort {
  /** The client as the node knows it now. A test can take its rights away, or remove it. */
  client: Client | undefined = CLIENT;
  readonly #world: PortWorld;
  readonly #random: Random;
  readonly #node: VirtualNode;
  readonly #service: HttpService;
  readonly #router: Router;
  readonly #open = new Map<VirtualResponse, Connection>();
  /** The running requests that may change data. As on a real node, `close` waits for them. */
  readonly #changing = new Set<Promise<void>>();
  #isListening = true;

  constructor(world: PortWorld, random: Random, node: VirtualNode) {
    const host = { ...node.host, events: node.events, request: node.request.bind(node) };
    this.#world = world;
    this.#random = random;
    this.#node = node;
    this.#service = new HttpService(
      host,
      { has: () => true, now: () => this.client },
      new PortProblems(host.problems, `clients of ${node.name}`, {}),
    );
    this.#router = new Router(this.#service.routes);
    node.attach({ drain: (drainMs) => this.#service.drain(drainMs), close: () => this.#close() });
    void node.ended.then(() => {
      this.#isListening = false;
      for (const connection of this.#open.values()) connection.end(false);
    });
  }

  send(request: HttpRequest): Connection {
    const { life } = this.#node;
    const connection = new Connection();
    if (!this.#isListening || !life.isAlive) {
      connection.end(false);
      return connection;
    }
    const response = new VirtualResponse(this.#node, connection);
    this.#open.set(response, connection);
    response.once("close", () => this.#open.delete(response));
    // The node sometimes notices only much later that a program has gone.
    connection.onLeft = () => life.after(this.#random.pick([1, 1, 20, 10_000]), () => response.destroy());
    life.after(1, () => {
      if (!this.#isListening) return response.destroy();
      const handled = this.#handle(request, response);
      if (request.method === "GET") return;
      this.#changing.add(handled);
      void handled.then(() => this.#changing.delete(handled));
    });
    return connection;
  }

  async #handle({ method, url, headers = {}, body = "" }: HttpRequest, response: VirtualResponse): Promise<void> {
    const { shares } = this.#node.events;
    const [share, ofRoute] = [shares.open(clientUser(CLIENT.name)), shares.open(clientUser(CLIENT.name))];
    response.once("close", () => share.close());
    try {
      const [path = "", queryText = ""] = url.split("?");
      const { route, params } = this.#router.find(method, path);
      const query = parseQuery(queryText);
      checkQuery(route, query);
      await route.run({
        ...({ request: { method, url, headers, rawHeaders: [] }, response } as unknown as Pick<
          Exchange,
          "request" | "response"
        >),
        ...{ client: this.client ?? CLIENT, share, params, query },
        untilDone: () => ofRoute,
        onWritten: () => {},
        body: async () => Buffer.from(body),
      });
    } catch (error) {
      const { status, body } = answerOf(error);
      this.#world.log(`${this.#node.name} fails ${method} ${url.slice(0, 60)}: ${status} ${body.message}`);
      if (!response.destroyed && (isInternal(error) || status === 400))
        this.#world.find("http/failed", `${method} ${url} at ${this.#node.name}: ${(error as Error).stack}`);
      if (response.headersSent) response.destroy();
      else response.writeHead(status).end(JSON.stringify(body));
    } finally {
      ofRoute.close();
    }
  }

  async #close(): Promise<void> {
    this.#service.endStreams();
    this.#isListening = false;
    await this.#world.call(this.#node, "an HTTP request", Promise.all(this.#changing));
    for (const response of [...this.#open.keys()]) response.destroy();
    await this.#service.close();
  }
}

/** The HTTP ports of all machines of a run. */
export class HttpPorts {
  readonly world: HubWorld;
  readonly random: Random;
  readonly #ports = new Map<string, HttpPort>();

  constructor(world: HubWorld, random: Random) {
    this.world = world;
    this.random = random;
  }

  open(node: VirtualNode): void {
    this.#ports.set(node.name, new HttpPort(this.world, this.random, node));
  }

  /** Returns a machine that has been started at least once, but may be down now. */
  anyMachine(): string {
    return this.random.pick([...this.#ports.keys()]);
  }

  send(machine: string, request: HttpRequest): Connection {
    return this.#ports.get(machine)!.send(request);
  }
}
