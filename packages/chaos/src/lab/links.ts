/**
 * Shapes the traffic on the network links between a lab's hosts, each direction separately. Three mechanisms do the
 * work:
 * - nftables on the lab's bridge drops packets to simulate cuts, loss and a small MTU (hub-rules.ts).
 * - A traffic class in the sender's queue limits the rate (`Queues`).
 * - netem in that class delays and reorders packets. Kernels without netem use the user-space switch (delay-tunnel.ts).
 *
 * The lab owns this object, which holds one entry per impaired link.
 */
import { MeshError } from "@meshwork/base";
import type { Abilities } from "./abilities.js";
import { run, tryRun } from "./command.js";
import { type DelayTunnel, TUNNEL_DEVICE } from "./delay-tunnel.js";
import type { LabHost } from "./host.js";
import { HubRules, lostPackets } from "./hub-rules.js";
import { isDelayed, isPerfect, type LinkShape, netemWords, shapeProblem } from "./shape.js";

/**
 * How many packets the kernel may merge into one. `MERGED_PACKETS` is the default, and `SINGLE_PACKETS` applies to
 * network links with an MTU limit.
 */
const MERGED_PACKETS = 65_535;
const SINGLE_PACKETS = 1;

interface Link {
  readonly from: LabHost;
  readonly to: LabHost;
  readonly shape: LinkShape;
}

export class Links {
  readonly #hub: string;
  readonly #abilities: Abilities;
  readonly #tunnel: DelayTunnel;
  readonly #hubRules = new HubRules();
  /** The impaired network links, keyed by source and destination address. */
  readonly #shapes = new Map<string, Link>();
  readonly #queues: Queues;

  constructor(hub: string, abilities: Abilities, tunnel: DelayTunnel) {
    this.#hub = hub;
    this.#abilities = abilities;
    this.#tunnel = tunnel;
    this.#queues = new Queues(abilities.netem.ok);
  }

  /** The number of network links that are impaired in any way. */
  get size(): number {
    return this.#shapes.size;
  }

  /** Number of packets that lossy links have dropped since the lab started. */
  lostPackets(): number {
    return lostPackets(run("ip", ["netns", "exec", this.#hub, "nft", "list", "table", "bridge", "lab"]));
  }

  /**
   * Replaces the impairments, such as delay and loss, of the network link from `from` to `to`. The opposite direction
   * is not changed.
   */
  shape(from: LabHost, to: LabHost, shape: LinkShape): Promise<void> {
    return this.#shapeAll([[from, to]], shape);
  }

  /**
   * Applies `shape` to all the given network links. Cuts, loss and MTU limits take effect on all links at once, because
   * nftables changes its rules in a single transaction.
   */
  async #shapeAll(pairs: readonly (readonly [from: LabHost, to: LabHost])[], shape: LinkShape): Promise<void> {
    this.#demand(shape);
    for (const host of pairs.flat()) demandOnHub(host);
    const rules = pairs.map(([from, to]) => this.#hubRules.change(from.address, to.address, this.#of(from, to), shape));
    const senders = new Set(shape.mtuBytes === undefined ? [] : pairs.map(([from]) => from));
    for (const sender of senders) mergePackets(sender, SINGLE_PACKETS);
    if (rules.join("") !== "") run("ip", ["netns", "exec", this.#hub, "nft", "-f", "-"], rules.join(""));
    for (const [from, to] of pairs) {
      const before = this.#of(from, to);
      await this.#delay(from, to, before, shape);
      if (isPerfect(shape)) this.#shapes.delete(keyOf(from, to));
      else this.#shapes.set(keyOf(from, to), { from, to, shape });
      const isNarrow = [...this.#shapes.values()].some(
        (link) => link.from === from && link.shape.mtuBytes !== undefined,
      );
      if (before.mtuBytes !== undefined && !isNarrow) mergePackets(from, MERGED_PACKETS);
    }
  }

  async both(a: LabHost, b: LabHost, shape: LinkShape): Promise<void> {
    await this.#shapeAll(
      [
        [a, b],
        [b, a],
      ],
      shape,
    );
  }

  /** Shapes all links between the host and `others`, in both directions. */
  async uplink(host: LabHost, others: readonly LabHost[], shape: LinkShape): Promise<void> {
    const pairs = others
      .filter((other) => other !== host)
      .flatMap((other) => [[host, other] as const, [other, host] as const]);
    await this.#shapeAll(pairs, shape);
  }

  async clear(): Promise<void> {
    for (const { from, to } of [...this.#shapes.values()]) await this.shape(from, to, {});
  }

  #of(from: LabHost, to: LabHost): LinkShape {
    return this.#shapes.get(keyOf(from, to))?.shape ?? {};
  }

  #demand(shape: LinkShape): void {
    const problem = shapeProblem(shape);
    if (problem !== undefined) throw new MeshError("MESH_E_BAD_OPTION", problem);
    const needs = [
      ...(shape.cut || shape.lossPercent ? (["cuts"] as const) : []),
      ...(isDelayed(shape) ? (["delay"] as const) : []),
      ...(shape.reorderPercent ? (["reordering"] as const) : []),
      ...(shape.mtuBytes === undefined ? [] : (["mtu"] as const)),
      ...(shape.rateKbit === undefined ? [] : (["rate"] as const)),
    ];
    const missing = needs.map((need) => this.#abilities[need]).find(({ ok }) => !ok);
    if (missing !== undefined) throw new MeshError("MESH_E_LAB_UNABLE", `${missing.ability}: ${missing.detail}`);
  }

  async #delay(from: LabHost, to: LabHost, before: LinkShape, shape: LinkShape): Promise<void> {
    const isRated = before.rateKbit !== undefined || shape.rateKbit !== undefined;
    if (this.#abilities.netem.ok) {
      if (isRated || isDelayed(before) || isDelayed(shape)) this.#queues.shape(from, "eth0", to, shape);
      return;
    }
    // Without netem, delayed packets go through a switch in user space (`#tunnel`). They bypass the nftables rules that
    // normally apply cuts, loss and MTU limits. The switch must therefore apply all of `shape`, not only the delay.
    if (isDelayed(shape) || this.#tunnel.has(from, to)) await this.#tunnel.shape(from, to, shape);
    if (!isRated) return;
    for (const device of this.#tunnel.isOpen(from) ? ["eth0", TUNNEL_DEVICE] : ["eth0"]) {
      this.#queues.shape(from, device, to, shape);
    }
  }
}

const keyOf = (from: LabHost, to: LabHost) => `${from.address} ${to.address}`;

function demandOnHub({ name, router }: LabHost): void {
  if (router === undefined) return;
  throw new MeshError("MESH_E_BAD_OPTION", `${name} is behind ${router.name}: its links are those of ${router.name}`);
}

/**
 * Sets how many packets the host's kernel may merge into one. Links with an MTU limit need merging turned off, because
 * merged packets would exceed the limit.
 */
function mergePackets({ namespace }: LabHost, count: number): void {
  run("ip", ["-n", namespace, "link", "set", "eth0", "gso_max_segs", `${count}`]);
}

const UNLIMITED_RATE = "10gbit";
const MAX_CLASSES = 4_000;

/**
 * Manages the `tc` traffic classes with which the lab slows down a host's outgoing packets. A host's network device has
 * one class for each rate-limited destination. If the kernel has netem, each delayed destination has a class too.
 *
 * When a network link returns to normal, its class is kept, and only the class's limit is removed.
 */
class Queues {
  readonly #netem: boolean;
  /** For each host and network device, maps a destination address to the number of its `tc` traffic class. */
  readonly #classes = new Map<string, Map<string, number>>();

  constructor(netem: boolean) {
    this.#netem = netem;
  }

  /** Shapes the packets that `from` sends to `to` through this device. */
  shape(from: LabHost, device: string, to: LabHost, shape: LinkShape): void {
    const tc = (...words: string[]) => run("tc", ["-n", from.namespace, ...words]);
    const classes = this.#classesOf(from, device, tc);
    const known = classes.get(to.address);
    const number = known ?? classes.size + 2;
    if (number > MAX_CLASSES) throw new MeshError("MESH_E_LAB_BUSY", `${from.name} has ${classes.size} shaped links`);
    const id = `1:${number.toString(16)}`;
    const rate = shape.rateKbit === undefined ? UNLIMITED_RATE : `${shape.rateKbit}kbit`;
    const place = ["dev", device, "parent", "1:"];
    tc("class", known === undefined ? "add" : "change", ...place, "classid", id, "htb", "rate", rate);
    if (known === undefined) {
      const match = ["u32", "match", "ip", "dst", to.address, "flowid", id];
      tc("filter", "add", ...place, "protocol", "ip", "prio", "1", ...match);
      classes.set(to.address, number);
    }
    if (!this.#netem) return;
    tryRun("tc", ["-n", from.namespace, "qdisc", "del", "dev", device, "parent", id]);
    if (isDelayed(shape)) tc("qdisc", "add", "dev", device, "parent", id, "netem", ...netemWords(shape));
  }

  #classesOf(from: LabHost, device: string, tc: (...words: string[]) => void): Map<string, number> {
    const key = `${from.namespace} ${device}`;
    let classes = this.#classes.get(key);
    if (classes === undefined) {
      classes = new Map();
      this.#classes.set(key, classes);
      tc("qdisc", "add", "dev", device, "root", "handle", "1:", "htb", "default", "1", "r2q", "1000");
      tc("class", "add", "dev", device, "parent", "1:", "classid", "1:1", "htb", "rate", UNLIMITED_RATE);
    }
    return classes;
  }
}
