/**
 * Runs `examples/bridge.mjs` in both directions, between a real keeper and three real `nats-server` processes. Numbered
 * events are written continuously, so that each copy can be compared with its original.
 */
import { existsSync } from "node:fs";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { type MeshNode, startNode } from "meshwork";
import { NATS_SERVER } from "../../scripts/lib/nats-server.mjs";
import { type Program, startExample } from "../kit/examples.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { NATS_TOKEN, NatsServers } from "../kit/nats-servers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";

/** Why the tests cannot run here. Undefined if they can. */
export const problem = existsSync(NATS_SERVER)
  ? undefined
  : "nats-server is missing; `node scripts/lib/nats-server.mjs` builds it with Go";

/** The command-line arguments of `examples/bridge.mjs` for each direction. */
const DIRECTIONS = { out: ["to-stream", "sales", "SALES"], in: ["to-topic", "orders", "ORDERS"] };
export type Direction = keyof typeof DIRECTIONS;

export class BridgeFaults {
  readonly #directories = { out: temporaryDirectory(), in: temporaryDirectory() };
  readonly #written = { out: 0, in: 0 };
  readonly #writing: Promise<void>[] = [];
  #isWriting = true;
  /** The events that have been read from the topic `orders` so far. */
  readonly #orders: string[] = [];
  readonly servers: NatsServers;
  readonly connection: NatsConnection;
  readonly office: MeshNode;
  readonly bridges: Record<Direction, Program>;

  private constructor(servers: NatsServers, connection: NatsConnection, office: MeshNode) {
    this.servers = servers;
    this.connection = connection;
    this.office = office;
    this.bridges = { out: this.startBridge("out"), in: this.startBridge("in") };
    this.#writing = [this.#writeSales(), this.#writeOrders()];
    void this.#readOrders();
  }

  static async start(): Promise<BridgeFaults> {
    const servers = await NatsServers.start();
    const options = { servers: servers.addresses, token: NATS_TOKEN, maxReconnectAttempts: -1 };
    const connection = await eventually("a server answers", () => connect(options));
    const config = { name: "ORDERS", subjects: ["orders.*"], num_replicas: 3 };
    await eventually("the stream", async () => (await jetstreamManager(connection)).streams.add(config));
    const dataDir = temporaryDirectory();
    const keep = ["sales", "orders"];
    const office = await startNode({ mesh: "shop", type: "office", dataDir, keep, sharedProcess: true });
    return new BridgeFaults(servers, connection, office);
  }

  /**
   * Starts the example `bridge.mjs`, which copies events from the mesh to NATS or the other way. By default, it runs in
   * the same working directory as the previous bridge for this direction.
   */
  startBridge(direction: Direction, directory = this.#directories[direction]): Program {
    const { addresses } = this.servers;
    const env = { MESH_ID: "shop", MESH_SEED_NODES: this.office.seed, NATS_SERVERS: addresses.join(), NATS_TOKEN };
    return startExample("bridge.mjs", DIRECTIONS[direction], directory, env);
  }

  async restartBridge(direction: Direction): Promise<void> {
    const { child, exited } = this.bridges[direction];
    child.kill("SIGKILL");
    await exited;
    this.bridges[direction] = this.startBridge(direction);
  }

  async #writeSales(): Promise<void> {
    for (; this.#isWriting; this.#written.out++) {
      await this.office.append("sales", `${this.#written.out}`);
      if (this.#written.out % 20 === 0) await sleep(100);
    }
  }

  async #writeOrders(): Promise<void> {
    const js = jetstream(this.connection, { timeout: 2_000 });
    for (; this.#isWriting; this.#written.in++) {
      const text = `${this.#written.in}`;
      // Retrying is safe, because JetStream drops a message whose `msgID` it has already stored.
      await eventually("the stream takes an order", () => js.publish("orders.tea", text, { msgID: text }));
      // Publish more slowly than the NATS bridge can copy, so that the bridge can catch up after each fault.
      await sleep(50);
    }
  }

  async #readOrders(): Promise<void> {
    for await (const { json } of this.office.read("orders")) this.#orders.push(json<{ text: string }>().text);
  }

  async #copiedSales(): Promise<number> {
    const { streams } = await jetstreamManager(this.connection);
    return (await streams.info("SALES")).state.messages;
  }

  /** Returns the name of the server that is the stream's leader. */
  async leaderOf(stream: string): Promise<string> {
    const { streams } = await jetstreamManager(this.connection);
    return (await streams.info(stream)).cluster!.leader!;
  }

  async deleteStream(stream: string): Promise<void> {
    const { streams } = await jetstreamManager(this.connection);
    await streams.delete(stream);
  }

  /** Waits until each bridge has copied at least one event that was written after this call began. */
  async progress(): Promise<void> {
    const before = { ...this.#written };
    await eventually("sales arrive", async () => (await this.#copiedSales()) > before.out);
    await eventually("orders arrive", () => this.#orders.length > before.in);
  }

  async endWriting(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writing);
  }

  /** Waits until all sales are copied, and returns the actual and the expected contents of the stream `SALES`. */
  async sales(): Promise<{ copy: string[]; original: string[] }> {
    const count = this.#written.out;
    await eventually("all sales arrive", async () => (await this.#copiedSales()) >= count);
    const original = Array.from({ length: count }, (_, index) => `${index}`);
    return { copy: await this.#textsOf("SALES"), original };
  }

  /** Waits until all orders are copied, and returns the actual and the expected contents of the topic `orders`. */
  async orders(): Promise<{ copy: string[]; original: string[] }> {
    await eventually("all orders arrive", () => this.#orders.length >= this.#written.in);
    return { copy: [...this.#orders], original: await this.#textsOf("ORDERS") };
  }

  async #textsOf(stream: string): Promise<string[]> {
    const texts: string[] = [];
    const consumer = await jetstream(this.connection).consumers.get(stream);
    for await (const message of await consumer.consume()) {
      texts.push(message.string());
      if (message.info.pending === 0) break;
    }
    return texts;
  }

  async close(): Promise<void> {
    await this.endWriting();
    await this.connection.close();
    await this.office.close({ drainMs: 0 });
  }
}
