/** Composes the areas of the port on a node, which may be real or simulated. The broker opens no socket. */
import { MeshError, RepeatLimit } from "@meshwork/base";
import type { PartHost } from "@meshwork/node/parts";
import type { Area, BrokerHost, PortSettings } from "./call.js";
import type { ClientList } from "./connection/login.js";
import { Server } from "./connection/server.js";
import { Fetching } from "./fetch/fetching.js";
import { Groups } from "./groups/groups.js";
import { Produce } from "./produce/produce.js";
import { TopicRequests } from "./topics/requests.js";
import { ServedTopics } from "./topics/served-topics.js";

const WARN_AGAIN_MS = 60_000;

export function brokerHostOf(node: PartHost, settings: PortSettings): BrokerHost {
  const { self, clock, random, diskAt, events, members, report } = node;
  const warnings = new RepeatLimit(WARN_AGAIN_MS);
  const warn = (problem: string | Error) => {
    const { message, stack } = typeof problem === "string" ? { message: problem, stack: undefined } : problem;
    if (!warnings.allows(message, clock.nowMs())) return;
    const detail = problem instanceof MeshError ? undefined : stack;
    report({ kind: "warning", message: `Kafka port of ${self.name}: ${message}`, detail });
  };
  return { self, clock, random, diskAt, events, members, report, settings, warn };
}

export class Broker {
  readonly server: Server;
  /** The areas close in this order. */
  readonly #areas: readonly Area[];
  #closing: Promise<void> | undefined;

  private constructor(host: BrokerHost, areas: readonly Area[], clients: ClientList) {
    this.#areas = areas;
    this.server = new Server(host, Object.assign({}, ...areas.map(({ handlers }) => handlers)), clients);
  }

  static async start(host: BrokerHost, clients: ClientList): Promise<Broker> {
    const topics = new ServedTopics(host);
    const groups = await Groups.open(host, topics).catch(async (error) => {
      await topics.close();
      throw error;
    });
    await topics.list.findUnlisted();
    const areas = [new Produce(host, topics), new Fetching(host, topics), groups, new TopicRequests(host, topics)];
    topics.start();
    return new Broker(host, areas, clients);
  }

  sizes(): Record<string, number> {
    return Object.assign(this.server.sizes(), ...this.#areas.map((area) => area.sizes()));
  }

  /** Closes all connections, waits for their handlers, and closes the areas. The node's topics must still be open. */
  close(): Promise<void> {
    this.#closing ??= this.server.close().then(() => closeAll(this.#areas));
    return this.#closing;
  }
}

/** Closes each area even if an earlier one has failed. */
async function closeAll([first, ...rest]: readonly Area[]): Promise<void> {
  if (first === undefined) return;
  try {
    await first.close();
  } finally {
    await closeAll(rest);
  }
}
