/**
 * Simulates a well-behaved user, who makes small requests over HTTP, MQTT and Kafka, and from another node. The node
 * under test must serve these requests even while another user floods it.
 */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type MeshNode, startNode } from "meshwork";
import { generate, type Packet, parser } from "mqtt-packet";
import { exchangeRecord } from "../kit/kafka-requests.js";
import { eventually } from "../kit/wait.mjs";

/** The timeout of a request. It is generous, because it only has to tell a hanging request from a slow one. */
const UNANSWERED_MS = 30_000;
const V5 = { protocolVersion: 5 };

export interface Doors {
  readonly id: string;
  readonly ticket: string;
  readonly http: number;
  readonly mqtt: number;
  readonly kafka: number;
  readonly token: string;
  readonly directory: string;
}

class Device {
  readonly #socket: Socket;
  readonly #packets: Packet[] = [];
  #onChange = () => {};

  constructor(port: number, clientId: string, password: string, sessionExpiryInterval: number) {
    const packets = parser(V5).on("packet", (packet) => this.#packets.push(packet));
    this.#socket = connect(port, "127.0.0.1").on("error", () => {});
    this.#socket.on("close", () => this.#onChange());
    this.#socket.on("data", (chunk) => {
      packets.parse(chunk);
      this.#onChange();
    });
    this.send({
      cmd: "connect",
      ...V5,
      clientId,
      username: clientId,
      password: Buffer.from(password),
      properties: { sessionExpiryInterval },
    } as Packet);
  }

  send(packet: Packet): void {
    this.#socket.write(generate(packet, V5));
  }

  /** Waits for the next packet of this kind. Rejects if it is a refusal. */
  async next(cmd: string): Promise<void> {
    for (;;) {
      const at = this.#packets.findIndex((packet) => packet.cmd === cmd);
      const [packet] = this.#packets.splice(Math.max(0, at), at < 0 ? 0 : 1) as {
        reasonCode?: number;
        granted?: number[];
      }[];
      const reason = packet?.granted?.[0] ?? packet?.reasonCode ?? 0;
      if (reason >= 0x80) throw new Error(`${cmd} with the reason ${reason}`);
      if (packet !== undefined) return;
      if (this.#socket.destroyed) throw new Error(`the connection has ended before the ${cmd}`);
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
    }
  }

  async end(): Promise<void> {
    this.send({ cmd: "disconnect", properties: { sessionExpiryInterval: 0 } });
    if (!this.#socket.destroyed) await once(this.#socket, "close");
  }
}

export class OrdinaryUser {
  readonly doors: Doors;
  readonly #node: MeshNode;
  #round = 0;

  private constructor(doors: Doors, node: MeshNode) {
    this.doors = doors;
    this.#node = node;
  }

  static async start(doors: Doors): Promise<OrdinaryUser> {
    const dataDir = join(doors.directory, "ordinary");
    const node = await startNode({
      type: "till",
      ticket: doors.ticket,
      dataDir,
      keep: ["elsewhere"],
      sharedProcess: true,
      control: false,
    });
    node.handle("slow", () => sleep(1_000));
    node.handle("large", () => new Uint8Array(2 ** 20));
    await node.joined({ type: "office" });
    const user = new OrdinaryUser(doors, node);
    // Retry until all requests succeed, because a keeper serves no groups during its first second.
    await eventually("the node serves its users", async () => {
      const refusals = await user.refusals();
      if (refusals.length > 0) throw new Error(refusals.join("; "));
      return true;
    });
    return user;
  }

  async listsSite(id: string): Promise<boolean> {
    return (await this.#node.sites.list()).sites.some((site) => site.id === id);
  }

  /**
   * Requests the roster's list of sites. Resolves with an empty array on success, and otherwise with a description of
   * the error.
   */
  rosterRefusals(): Promise<string[]> {
    return this.#node.sites.list().then(
      () => [],
      (error) => [`the list of sites: ${error.message}`],
    );
  }

  /** Makes one request of each kind, or of the given kinds. Resolves with the requests that were not served. */
  async refusals(kinds?: readonly string[]): Promise<string[]> {
    const { id } = this.doors;
    const node = this.#node;
    const requests: Record<string, () => Promise<unknown>> = {
      "an append over HTTP": () => this.#fetch("POST", "/topics/orders?key=order", "x".repeat(1_000)),
      "a repeated append over HTTP": () => this.#fetch("POST", "/topics/orders", "x", { "idempotency-key": "first" }),
      "a read over HTTP": () => this.#fetch("GET", "/topics/orders?last=3&live=0"),
      "a named reader over HTTP": () => this.#fetch("GET", "/topics/stock?reader=r&live=0&key=none"),
      "a table over HTTP": () =>
        this.#fetch("PUT", "/tables/stock/tea", "1").then(() => this.#fetch("GET", "/tables/stock")),
      "a call over HTTP": () => this.#fetch("POST", `/call/${id}/ordinary?timeout=30s`, "{}"),
      "a retained message over MQTT": () => this.#exchangeMessage(),
      "a record over Kafka": () => exchangeRecord(this.doors.kafka, "ordinary", this.doors.token, "orders"),
      "a call of a node": () => node.request(id, "ordinary", "", { timeoutMs: UNANSWERED_MS }),
      "an append and a job of a node": () => this.#work(`job/${++this.#round}`),
    };
    const outcomes = (kinds ?? Object.keys(requests)).map(async (what) => {
      let timer: NodeJS.Timeout | undefined;
      const late = new Promise((_, reject) => {
        timer = setTimeout(() => reject(new Error("no answer")), UNANSWERED_MS);
      });
      const failure = await Promise.race([requests[what]!(), late]).then(
        () => undefined,
        (error) => `${what}: ${error.message}`,
      );
      clearTimeout(timer);
      return failure ?? [];
    });
    return (await Promise.all(outcomes)).flat();
  }

  async #fetch(method: string, path: string, body?: string, more = {}): Promise<void> {
    const { http, token } = this.doors;
    const headers = { authorization: `Bearer ${token}`, ...more };
    const sent = request({ host: "127.0.0.1", port: http, method, path, headers, agent: false }).end(body);
    const [answer] = (await once(sent, "response")) as [IncomingMessage];
    const content = await text(answer);
    if (answer.statusCode! >= 300) throw new Error(`${answer.statusCode} ${content}`);
  }

  async #exchangeMessage(): Promise<void> {
    const device = new Device(this.doors.mqtt, "ordinary", this.doors.token, 60);
    await device.next("connack");
    device.send({ cmd: "subscribe", messageId: 1, subscriptions: [{ topic: "home/#", qos: 1, rh: 2 }] });
    await device.next("suback");
    device.send({ cmd: "publish", topic: "home/lamp", payload: "on", qos: 1, messageId: 2, retain: true, dup: false });
    await device.next("publish");
    await device.next("puback");
    await device.end();
  }

  async #work(key: string): Promise<void> {
    const node = this.#node;
    let onDone = () => {};
    const done = new Promise<void>((resolve) => {
      onDone = resolve;
    });
    const work = await node.work("jobs", { group: "ship" }, (event) => void (event.key === key && onDone()));
    await node.append("jobs", "tea", { key, copies: 1, timeoutMs: UNANSWERED_MS });
    await done;
    await work.close();
  }

  /** Logs in as the MQTT client `name`, and publishes `count` retained messages below `greedy/state`. */
  async retain({ name, token }: { name: string; token: string }, count: number): Promise<void> {
    const device = new Device(this.doors.mqtt, name, token, 0);
    await device.next("connack");
    for (let n = 1; n <= count; n++) {
      device.send({
        cmd: "publish",
        topic: `greedy/state/${n}/x`,
        payload: "on",
        qos: 1,
        messageId: n,
        retain: true,
        dup: false,
      });
      for (let left = n % 500 === 0 ? 500 : 0; left > 0; left--) await device.next("puback");
    }
    await device.end();
  }

  /** Fills the topic `elsewhere`, which only the well-behaved user's node keeps. */
  async fillElsewhere(count: number): Promise<void> {
    await this.#node.appendAll("elsewhere", Array(count).fill("x".repeat(400)));
  }

  close(): Promise<void> {
    return this.#node.close({ drainMs: 0 });
  }
}
