/** The machines and topics of one run of the events simulation. */
import type { VirtualNode } from "@meshwork/events/testing";
import { SITES_TOPIC } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { type Disturbance, REJOIN_MS } from "./history.js";
import { drawPlan, type Plan } from "./plan.js";
import { Stage } from "./stage.js";

/** Writers append to `events`, tables use `table`, and `derive` writes to `derived`. */
export const TOPICS = { events: "sales", table: "prices", derived: "toys" } as const;

/**
 * The topics that test signed rules. One rule sets a retention for the topic `logs`, and another rule deletes the topic
 * `trial`. `trial.payment.failed` is an independent topic, although its name looks like that of a dead-letter topic of
 * `trial`.
 */
export const RULED = { expiring: "logs", deleted: "trial", lookalike: "trial.payment.failed" } as const;

/** Without a fault, what one keeper has been told is on the disks of all keepers within this time. */
const SPREAD_MS = 2_000;

export class World extends Stage<Plan> {
  readonly mainTopic = TOPICS.events;
  readonly isKeeper = isKeeper;
  /** How many events the forger has appended to a dead-letter topic. The status of the group counts them as failed. */
  forgedLetters = 0;

  constructor(seed: number, isTraced: boolean, changes: Partial<Plan> = {}) {
    const random = new Random(seed, "events");
    super(seed, random, drawPlan(random, seed, changes), isTraced);
    const { keepers, others, fileBytes, tableLimits, hasRules, roster } = this.plan;
    const ruled = hasRules && { [RULED.expiring]: {}, [RULED.deleted]: {} };
    const sites = roster === "keepers" && { [SITES_TOPIC]: {} };
    const keep = { [TOPICS.events]: {}, [TOPICS.table]: tableLimits, [TOPICS.derived]: {}, ...ruled, ...sites };
    for (let n = 1; n <= keepers; n++) this.addMachine(`keeper${n}`, { keep, fileBytes });
    for (let n = 1; n <= others; n++) this.addMachine(`node${n}`, { fileBytes });
    for (let n = 1; n <= this.plan.leaves; n++) {
      const leaf = { sendEveryMs: this.random.pick([0, 5_000, 60_000]), hasBadUplink: this.random.chance(0.5) };
      this.addMachine(`leaf${n}`, { leaf, fileBytes });
    }
    if (this.plan.compresses) this.mesh.compression = "auto";
    if (roster === "apart") this.mesh.machine("node1", { keep: [SITES_TOPIC], fileBytes });
  }

  /** Returns the faults since `timeMs` that have hit a keeper or `node`, or have separated these machines. */
  faultsSince(timeMs: number, node?: VirtualNode): Disturbance[] {
    const names = [...this.keepers, ...(node === undefined ? [] : [node])].map(({ name }) => name);
    return this.history.since(timeMs).filter(({ kind, machine, side }) => {
      if (side !== undefined) return new Set(names.map((name) => side.includes(name))).size > 1;
      return names.includes(machine!) && (kind !== "off" || isKeeper(machine));
    });
  }

  /**
   * Like `faultsSince`, but only until all keepers must have what `node` has told one of them at `toldMs`. Each fault
   * postpones that time. A fault that begins later can no longer make the mesh forget, so it excuses nothing.
   */
  faultsUntilSpread(fromMs: number, toldMs: number, node?: VirtualNode): Disturbance[] {
    // A leaf pushes to one keeper, and the other keepers pull ten seconds later.
    let spreadMs = toldMs + SPREAD_MS + (node?.host.leaf === undefined ? 0 : 13_000);
    return this.faultsSince(fromMs, node).filter((fault) => {
      if (fault.fromMs > spreadMs || fault.toMs + REJOIN_MS < fromMs) return false;
      spreadMs = Math.max(spreadMs, fault.toMs + REJOIN_MS);
      return true;
    });
  }

  topicToDamage(random: Random): string {
    return this.plan.programs.includes("tables") && random.chance(0.4) ? TOPICS.table : TOPICS.events;
  }
}

export const isKeeper = (machine: string | undefined): boolean => machine?.startsWith("keeper") === true;
