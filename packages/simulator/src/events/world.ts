/** The machines and topics of one run of the events simulation. */
import { SITES_TOPIC } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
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

export class World extends Stage<Plan> {
  readonly mainTopic = TOPICS.events;
  readonly isKeeper = isKeeper;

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

  topicToDamage(random: Random): string {
    return this.plan.programs.includes("tables") && random.chance(0.4) ? TOPICS.table : TOPICS.events;
  }
}

export const isKeeper = (machine: string | undefined): boolean => machine?.startsWith("keeper") === true;
