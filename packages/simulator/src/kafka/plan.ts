/**
 * Draws the random configuration of one run with Kafka ports. Each run has only some of the faults, because damage
 * excuses anomalies that the judges would otherwise report.
 */
import type { Random } from "@meshwork/protocol/testing";
import { DAMAGES, type Fault } from "../events/plan.js";
import type { FaultPlan } from "../events/stage.js";

/** These faults end a process, and change its disk or its options before it starts again. */
export const MISHAPS = ["no-port", "ledger-damage", "lost-ledger", "lost-log-file", "damaged-log", "restore"] as const;
export type Mishap = (typeof MISHAPS)[number];

const FAULTS: readonly Fault[] = ["crash", "power", "stop", "split", "disconnect", "full-disk", "clock"];

export interface KafkaPlan extends FaultPlan {
  readonly keepers: number;
  /** The kind of the further node, which has a port but does not keep the topic. */
  readonly shop: "none" | "writer" | "leaf";
  /** What the keepers do with old events. */
  readonly policy: "keep" | "compact" | "retention" | "archive";
  readonly partitions: number;
  /** The value of `--kafka-copies`. */
  readonly copies: number;
  readonly fileBytes: number;
  /** Whether a page of a ledger ends after a few entries, so that a short run fills and rewrites pages. */
  readonly hasShortPages: boolean;
  readonly mishaps: readonly Mishap[];
}

/** Draws a random plan. The fields of `changes` override the drawn values. */
export function drawPlan(random: Random, changes: Partial<KafkaPlan>): KafkaPlan {
  const shop = random.pick(["none", "writer", "writer", "leaf"] as const);
  const keepers = random.pick(shop === "none" ? [1, 2, 2] : [1, 1, 1, 1, 2]);
  const plan: KafkaPlan = {
    keepers,
    shop,
    policy: random.pick(["keep", "keep", "compact", "compact", "retention", "archive"] as const),
    partitions: random.pick([1, 2, 3]),
    copies: keepers > 1 && random.chance(0.15) ? 1 : 0,
    fileBytes: random.pick([1_024, 1_024, 65_536]),
    hasShortPages: random.chance(0.6),
    faults: [random.pick(["crash", "power"] as const), ...random.sample(FAULTS, random.int(4))],
    damages: random.chance(0.25) ? random.sample(DAMAGES, 2) : [],
    mishaps: random.sample(MISHAPS, random.pick([0, 1, 1, 2])),
    ...changes,
  };
  // A restored port takes its epoch from the clock, so clients can notice a restore only if the clock is right.
  return plan.mishaps.includes("restore") ? { ...plan, faults: plan.faults.filter((each) => each !== "clock") } : plan;
}
