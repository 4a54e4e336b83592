/**
 * Sets up the environment of the flood tests. It has a monitored node in a closed mesh, and a linked mesh. It also
 * creates the node's peers and clients, both greedy and well-behaved.
 */

import { type ChildProcess, fork } from "node:child_process";
import { randomBytes, sign } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { SMALL_MACHINE_BYTES } from "@meshwork/base";
import { addClient } from "@meshwork/clients";
import { createHash, swarmsOfMeshes } from "@meshwork/node/parts";
import { decodeCharter } from "@meshwork/protocol";
import { ALPN_MESHWORK, bindIrohEndpoint, type LinkConnection, OPEN_GATE, Transport } from "@meshwork/transport";
import { Authority } from "../../packages/node/src/admission/authority.js";
import { LinksFile } from "../../packages/node/src/admission/links-file.js";
import { privateKeyOf } from "../../packages/node/src/identity/secret-key.js";
import { freePort } from "../kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { OrdinaryUser } from "./ordinary-user.js";

export const hash = await createHash();
export const SWARM = swarmsOfMeshes("m", [], hash)[0]!.topic;
const KEPT = { bytes: 64 * 2 ** 20 };

/** The kinds of stored data that a test case can ask for. */
export const DATA = ["history", "prices", "retained", "elsewhere"] as const;

export type Sizes = Readonly<Record<string, number>>;

export interface StandOptions {
  /** A command that runs the node's process, for example in a control group. */
  readonly wrapper?: readonly string[];
  /** The number of greedy clients that the node knows. Default: 20. */
  readonly clients?: number;
  /** Scales the number of events and messages in the stored data (`DATA`). Default: 1. */
  readonly dataScale?: number;
}

/**
 * A client that floods the node under test. Its token works for HTTP, MQTT and Kafka, and gives access to the topics
 * `history`, `prices` and `greedy.*`.
 */
export interface GreedyClient {
  readonly name: string;
  readonly token: string;
  readonly address: string;
}

/** A node that has a valid pass, but ignores the protocol's limits. */
export interface GreedyPeer {
  readonly id: string;
  readonly isGuest: boolean;
  readonly pass: Uint8Array;
  /** An address at which nothing answers. The peer names it wherever the node would dial an address. */
  readonly silentAddress: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly link: () => Promise<LinkConnection>;
  readonly close: () => Promise<void>;
}

export class Stand {
  readonly directory: string = temporaryDirectory();
  readonly authority = Authority.create(join(this.directory, "m.authority"), "m", "closed");
  readonly linked = Authority.create(join(this.directory, "lima.authority"), "lima", "closed");
  readonly child: ChildProcess;
  /** What the node has written to its standard error. */
  errors = "";
  node!: { id: string; addresses: string[]; operations: string[]; ticket: string };
  ports!: { http: number; mqtt: number; kafka: number };
  links!: Uint8Array;
  ordinary!: OrdinaryUser;
  readonly #clients: GreedyClient[] = [];
  readonly #prepared = new Set<string>();
  readonly #answers = new Map<number, (answer: { value?: unknown; error?: string }) => void>();
  readonly #silent = createSocket("udp4").bind(0, "127.0.0.1").unref();
  readonly #dataScale: number;
  #calls = 0;

  private constructor({ wrapper = [], dataScale = 1 }: StandOptions) {
    this.#dataScale = dataScale;
    const [execPath, ...execArgv] = [
      ...wrapper,
      process.execPath,
      "--expose-gc",
      ...(process.env.SHARES_NODE_FLAGS?.split(" ") ?? []),
    ];
    this.child = fork(join(import.meta.dirname, "watched-node.mjs"), {
      execPath,
      execArgv,
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    killOnExit(this.child);
    this.child.stderr!.on("data", (text) => {
      this.errors += text;
    });
    this.child.on("message", (answer: { call: number }) => this.#answers.get(answer.call)?.(answer));
    this.child.on("exit", (code, signal) => {
      for (const answer of this.#answers.values())
        answer({ error: `the node has ended with ${signal ?? code}: ${this.errors.slice(-3_000)}` });
    });
  }

  static async start(options: StandOptions = {}): Promise<Stand> {
    const stand = new Stand(options);
    await stand.#start(options);
    return stand;
  }

  async #start({ clients = 20 }: StandOptions): Promise<void> {
    const dataDir = join(this.directory, "node");
    mkdirSync(dataDir, { mode: 0o700 });
    const own = ["greedy.*"];
    for (let n = 0; n < clients; n++) {
      const rights = {
        append: own,
        read: [...own, "history", "prices", "elsewhere"],
        work: [...own, "history"],
        manage: ["history"],
        call: ["office", "till"],
        mqtt: ["greedy/#", "$SYS/#"],
      };
      this.#clients.push({
        name: `greedy${n}`,
        token: addClient(dataDir, `greedy${n}`, rights),
        address: `127.0.1.${n + 1}`,
      });
    }
    addClient(dataDir, "device", { mqtt: ["device/#"] }, { password: "a password that nobody has used yet" });
    const token = addClient(dataDir, "ordinary", {
      append: ["orders", "stock"],
      read: ["orders", "stock"],
      work: ["orders"],
      call: ["office"],
      mqtt: ["home/#"],
    });
    this.ports = { http: await freePort(), mqtt: await freePort(), kafka: await freePort() };
    const options = {
      ...{ mesh: "m", type: "office", dataDir, authority: this.authority.path, control: false },
      ...{
        http: `${this.ports.http}`,
        mqtt: `${this.ports.mqtt}`,
        kafka: `${this.ports.kafka}`,
        kafkaLogin: true,
        ramBudgetBytes: SMALL_MACHINE_BYTES,
        profiling: "mesh",
      },
      keep: {
        history: {},
        prices: {},
        orders: {},
        jobs: {},
        stock: {},
        devices: KEPT,
        ...Object.fromEntries(this.#clients.map(({ name }) => [`greedy.${name}`, KEPT])),
        "greedy.a": KEPT,
        "@lima/*": KEPT,
      },
    };
    this.node = await this.call("start", { options });
    const { mesh, root } = this.linked;
    const link = { mesh, root, name: mesh, seeds: [], offers: ["office", "topic:history"] };
    this.links = new LinksFile(Authority.open(this.authority.path)).change([link]).bytes;
    await this.call("publish", { document: Buffer.from(this.links).toString("base64") });
    this.ordinary = await OrdinaryUser.start({ ...this.node, ...this.ports, token, directory: this.directory });
  }

  /**
   * Makes ordinary requests until the node leads the ordinary user's group. From then on, further ordinary requests do
   * not enlarge the node's pools. Call this after `prepare`, because the node stops leading a group that stays idle.
   */
  async warmUp(): Promise<void> {
    await eventually("the node leads the ordinary user's group", async () => {
      await this.ordinary.refusals();
      return (await this.sizes()).groupsLed! > 0;
    });
  }

  call<T>(kind: string, input: object = {}): Promise<T> {
    const call = ++this.#calls;
    return new Promise((resolve, reject) => {
      this.#answers.set(call, ({ value, error }) => {
        this.#answers.delete(call);
        if (error === undefined) resolve(value as T);
        else reject(new Error(error));
      });
      this.child.send(
        { call, kind, ...input },
        (error) => error && reject(new Error(`${error.message}: ${this.errors.slice(-3_000)}`)),
      );
    });
  }

  sizes(): Promise<Sizes> {
    return this.call("sizes");
  }

  /** Stores data that a test case needs on the node, unless it is already there. */
  async prepare(data: (typeof DATA)[number]): Promise<void> {
    if (this.#prepared.has(data)) return;
    this.#prepared.add(data);
    const scale = this.#dataScale;
    if (data === "retained") await this.ordinary.retain(this.client(), 10_000 * scale);
    else if (data === "elsewhere") await this.ordinary.fillElsewhere(20_000 * scale);
    else await this.call(data, { scale });
  }

  /** Returns a client that has not been used yet. */
  client(): GreedyClient {
    return this.#clients.shift()!;
  }

  async peer(isGuest: boolean): Promise<GreedyPeer> {
    const secretKey = randomBytes(32);
    const endpoint = await bindIrohEndpoint({ secretKey, alpns: [ALPN_MESHWORK] });
    const { id } = endpoint;
    const authority = isGuest ? this.linked : Authority.open(this.authority.path);
    const { mesh, charter } = authority;
    const pass = authority.issuePass(id, "member", ["greedy"], { isOperator: true });
    let link: LinkConnection;
    // Wrap `connect` and `accept` to get hold of the raw connection to the node under test. The transport performs the
    // handshake, and the test then writes directly to the connection's streams. If a flood ends that connection, the
    // node may be the one that dials the next connection.
    const [connect, accept] = [endpoint.connect.bind(endpoint), endpoint.accept.bind(endpoint)];
    endpoint.connect = async (...dial) => (link = await connect(...dial));
    endpoint.accept = async () => {
      const accepted = await accept();
      if (accepted?.remoteId === this.node.id) link = accepted;
      return accepted;
    };
    const hello = {
      ...{ protocolVersion: 1, bootNonce: randomBytes(8).toString("hex"), mesh, role: "member" as const },
      ...{ topics: isGuest ? [] : [SWARM], name: `${mesh}.greedy.${id.slice(0, 6)}` },
      credentials: [{ mesh, pass, charterSerial: decodeCharter(charter.bytes).serial }],
    };
    const transport = new Transport({ endpoint, hello, gate: { ...OPEN_GATE, charters: () => [charter.bytes] } });
    transport.learnAddresses(this.node.id, this.node.addresses);
    await eventually("the node admits the peer", () => transport.connect(this.node.id).then(() => true));
    transport.hold(this.node.id, "stream");
    const key = privateKeyOf(secretKey);
    return {
      ...{ id, isGuest, pass, sign: (message) => sign(null, message, key) },
      silentAddress: `127.0.0.1:${this.#silent.address().port}`,
      link: () => transport.connect(this.node.id).then(() => link),
      close: () => transport.close(),
    };
  }

  async stop(): Promise<void> {
    // Let the process exit normally instead of killing it, so that it writes any profile that `SHARES_NODE_FLAGS` asks
    // for.
    if (this.child.connected) {
      this.child.disconnect();
      await once(this.child, "exit");
    }
    this.#silent.close();
    await this.ordinary.close();
  }
}
