/**
 * Draws the random configuration of one run with hubs. Each run has only some of the faults, because a fault excuses
 * anomalies that the judges would otherwise report.
 */
import type { Random } from "@meshwork/protocol/testing";
import { DAMAGES, FAULTS } from "../events/plan.js";
import type { FaultPlan } from "../events/stage.js";

export interface HubPlan extends FaultPlan {
  readonly hubs: number;
  /** When the last hub starts for the first time: with the other hubs, while faults happen, or after the faults. */
  readonly lastHubStarts: "together" | "during" | "after";
  /** Whether the hubs also serve HTTP clients. The run then has one more node, which keeps no topic. */
  readonly hasHttp: boolean;
  /** Whether a rule lists all hubs but the last one as keepers. The last hub then has to fetch its events. */
  readonly hasUnlistedHub: boolean;
  readonly devices: number;
  /** The value of `--mqtt-copies`. */
  readonly copies: number;
  /** The value of the limit `queued-bytes`. With a small value, sessions often have to read the log. */
  readonly queuedBytes: number;
  readonly fileBytes: number;
  /** Whether some devices use a shared subscription. */
  readonly hasShared: boolean;
  /** The chance of a fault in each step. */
  readonly faultChance: number;
}

/** Draws a random plan. The fields of `changes` override the drawn values. */
export function drawPlan(random: Random, seed: number, changes: Partial<HubPlan>): HubPlan {
  const hubs = random.pick([1, 1, 2, 2, 2, 2, 3]);
  const share = random.pick([0.1, 0.25, 0.25, 0.6]);
  const lastHubStarts = random.pick(["together", "together", "together", "during", "after"] as const);
  const needsCopy = random.chance(0.2);
  const plan: HubPlan = {
    hubs,
    lastHubStarts: hubs === 1 ? "together" : lastHubStarts,
    hasHttp: seed % 8 === 1,
    hasUnlistedHub: seed % 4 === 0 && seed % 7 !== 3 && hubs > 1 && !needsCopy,
    devices: random.intBetween(2, 5),
    copies: needsCopy && hubs - Number(lastHubStarts !== "together") > 1 ? 1 : 0,
    queuedBytes: random.pick([1_024, 2 ** 20, 2 ** 20]),
    fileBytes: random.pick([4, 32, 64]) * 1024,
    hasShared: random.chance(0.3),
    faultChance: random.pick([0.15, 0.3, 0.5]),
    faults: FAULTS.filter(() => random.chance(share)),
    damages: seed % 7 === 3 ? DAMAGES.filter(() => random.chance(0.6)) : [],
    ...changes,
  };
  // The fault `lost-file` relies on another keeper's copy, which may be damaged. No keeper fetches the copy of an
  // unlisted hub.
  return plan.damages.length === 0 && !plan.hasUnlistedHub
    ? plan
    : { ...plan, faults: plan.faults.filter((each) => each !== "lost-file") };
}
