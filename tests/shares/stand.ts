/**
 * Sets up the environment of the flood tests. It has a monitored node in a closed mesh, and a linked mesh. It also
 * creates the node's peers and clients, both greedy and well-behaved.
 */

import { type ChildProcess, fork } from "node:child_process";
import { randomBytes, sign } from "node:crypto";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { addClient } from "@meshwork/clients";
import { createHash, swarmsOfMeshes } from "@meshwork/node/parts";
import { decodeCharter, SMALL_MACHINE_BYTES } from "@meshwork/protocol";
import {
  ALPN_MESHWORK,
  bindIrohEndpoint,
  CloseCode,
  type LinkConnection,
  OPEN_GATE,
  Transport,
} from "@meshwork/transport";
import { Authority } from "../../packages/node/src/admission/authority.js";
import { LinksFile } from "../../packages/node/src/admission/links-file.js";
import { privateKeyOf } from "../../packages/node/src/identity/secret-key.js";
import { freePort } from "../kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { OrdinaryUser } from "./ordinary-user.js";

export const hash = await createHash();
export const SWARM = swarmsOfMeshes("m", [], hash)[0]!.topic;
const CLIENTS = 20;
const KEPT = { bytes: 64 * 2 ** 20 };

export interface Measurement {
  readonly longestTurnMs: number;
  readonly bytes: number;
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * A client that floods the node under test. Its token works for both HTTP and MQTT, and gives access to the topics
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
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly link: () => Promise<LinkConnection>;
  /**
   * Closes the connection to the node under test and opens a new one. The node may have stopped reading from the old
   * connection.
   */
  readonly reconnect: () => Promise<unknown>;
  readonly close: () => Promise<void>;
}

export class Stand {
  readonly directory: string = temporaryDirectory();
  readonly authority = Authority.create(join(this.directory, "m.authority"), "m", "closed");
  readonly linked = Authority.create(join(this.directory, "lima.authority"), "lima", "closed");
  readonly child: ChildProcess;
  /** What the node has written to its standard error. */
  errors = "";
  node!: { id: string; addresses: string[]; operations: string[]; slowness: number; ticket: string };
  ports!: { http: number; mqtt: number };
  links!: Uint8Array;
  ordinary!: OrdinaryUser;
  readonly #clients: GreedyClient[] = [];
  readonly #prepared = new Set<string>();
  readonly #answers = new Map<number, (answer: { value?: unknown; error?: string }) => void>();
  #calls = 0;

  /** `wrapper` is a command that runs the node's process, for example in a control group. */
  private constructor(wrapper: readonly string[]) {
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

  static async start(wrapper: readonly string[] = []): Promise<Stand> {
    const stand = new Stand(wrapper);
    await stand.#start();
    return stand;
  }

  async #start(): Promise<void> {
    const dataDir = join(this.directory, "node");
    mkdirSync(dataDir, { mode: 0o700 });
    const own = ["greedy.*"];
    for (let n = 0; n < CLIENTS; n++) {
      const rights = {
        append: own,
        read: [...own, "history", "prices", "elsewhere"],
        work: [...own, "history"],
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
    this.ports = { http: await freePort(), mqtt: await freePort() };
    const options = {
      ...{ mesh: "m", type: "office", dataDir, authority: this.authority.path, control: false },
      ...{
        http: `${this.ports.http}`,
        mqtt: `${this.ports.mqtt}`,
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

  measure(): Promise<Measurement> {
    return this.call("measure");
  }

  /** Stores data that a test case needs on the node, unless it is already there. */
  async prepare(data: "history" | "prices" | "retained" | "elsewhere"): Promise<void> {
    if (this.#prepared.has(data)) return;
    this.#prepared.add(data);
    if (data === "retained") await this.ordinary.retain(this.client(), 10_000);
    else if (data === "elsewhere") await this.ordinary.fillElsewhere();
    else await this.call(data);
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
    const pass = authority.issuePass(id, "member", ["greedy"]);
    let link: LinkConnection;
    // Wrap `connect` to get hold of the raw connection to the node under test. The transport performs the handshake,
    // and the test then writes directly to the connection's streams.
    const connect = endpoint.connect.bind(endpoint);
    endpoint.connect = async (...dial) => (link = await connect(...dial));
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
      link: () => transport.connect(this.node.id).then(() => link),
      reconnect: () => {
        transport.disconnect(this.node.id, CloseCode.superseded);
        return transport.connect(this.node.id);
      },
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
    await this.ordinary.close();
  }
}
