/** Runs simulated MQTT devices against real hubs under random faults. `npm run sim -- hubs` runs more schedules. */
import { expect, test } from "vitest";
import type { Verdict } from "../events/findings.js";
import { PromiseSummary } from "../excuses.js";
import type { HubPlan } from "./plan.js";
import type { HubFault } from "./planted-faults.js";
import { runHubs } from "./run-hubs.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 200 : 10;
const GROUP = 5;

test.each(Array.from({ length: SCHEDULES / GROUP }, (_, group) => group * GROUP + 1))(
  "the promises of the manual hold, and each judge has something to check: schedules from %i",
  async (first) => {
    const summary = new PromiseSummary();
    for (let seed = first; seed < first + GROUP; seed++) {
      const result = await runHubs({ seed });
      expect({ seed, failure: result.failure }).toEqual({ seed, failure: undefined });
      summary.add(result);
    }
    for (const name of [
      "mqtt-delivery",
      "mqtt-once",
      "mqtt-once (order)",
      "mqtt-retained (subscribers)",
      "mqtt-will",
      "mqtt-will (cancelled)",
    ])
      expect(summary.all[name]?.judged ?? 0, name).toBeGreaterThan(0);
  },
);

test.each([
  [998, "a power failure follows a jump of the clock"],
  [3343, "a slow client has a retained value before the older events arrive"],
  [3613, "a new member joins a shared subscription whose group a full disk has never stored"],
  [2243, "a hub's own message with QoS 0 comes back after damage"],
])("the promises of the manual hold in schedule %i, in which %s", async (seed) => {
  expect((await runHubs({ seed })).failure).toBeUndefined();
});

test("a seed always gives the same schedule", async () => {
  const traceOf = async () => (await runHubs({ seed: 8, traced: "" })).trace;
  expect(await traceOf()).toEqual(await traceOf());
});

/** A change of the hub can shift a schedule, so the test goes on to further seeds if the pinned seed finds nothing. */
const MORE_SEEDS = 60;
const SMALL: Partial<HubPlan> = {
  ...{ hubs: 2, devices: 3, copies: 0, queuedBytes: 1_024, lastHubStarts: "together" },
  ...{ hasHttp: false, hasUnlistedHub: false, hasShared: false, faults: [], damages: [], faultChance: 0.15 },
};

test.each<[HubFault, Verdict, seed: number, Partial<HubPlan>]>([
  ["read-missed-messages", "delivery/lost", 3, { hubs: 1 }],
  ["read-via-disk", "delivery/lost", 3, { hasUnlistedHub: true, devices: 5, faults: ["stop"] }],
  ["recall-received", "once/twice", 15, { hubs: 1, faults: ["crash"] }],
  ["hold-back-while-behind", "once/overtook", 8, { hubs: 1 }],
  ["early-values", "once/overtook", 1, {}],
  ["restore-retained", "retained/hubs-differ", 14, { faults: ["crash"], lastHubStarts: "after" }],
  ["recall-retained", "retained/went-back", 9, { faults: ["crash"] }],
  ["date-wills", "retained/outdated", 2, {}],
  ["delay-wills", "wills/early", 3, { hubs: 1 }],
  ["cancel-wills", "wills/cancelled-but-sent", 3, { hubs: 1 }],
  ["drop-will-at-disconnect", "wills/without-cause", 2, { hubs: 1 }],
])("without the rule %s, the judges find %s", async (omit, verdict, first, changes) => {
  const plan = { ...SMALL, ...changes };
  const finds = async (seed: number) =>
    (await runHubs({ seed, omit, plan })).findings.some((each) => each.verdict === verdict);
  let seed = first;
  while (!(await finds(seed))) expect(++seed).toBeLessThan(first + MORE_SEEDS);
  expect((await runHubs({ seed, plan })).failure).toBeUndefined();
});
