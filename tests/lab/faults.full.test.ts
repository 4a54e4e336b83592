/**
 * Tests chaos runs through the lab's library API. Two suites of `npm run test:full` cover the complete list of faults.
 * `chaos` runs each fault normally. `chaos-blind` hides what the nodes detect, and expects the checks to fail.
 */
import { lab, type RunningLab } from "meshwork/chaos";
import { afterAll, beforeAll, expect, test } from "vitest";

let running: RunningLab;
beforeAll(async () => {
  running = await lab.up();
});
afterAll(async () => {
  expect((await running?.down()) ?? []).toEqual([]);
});

test("a spec with a selector runs in several rounds", async () => {
  const schedule = { every: "1s", rounds: 2 };
  const verdicts = await running.run(
    { selector: { mesh: "mesh2", type: "broker" }, action: "kill-node", schedule },
    { patience: 20 },
  );
  expect(verdicts.map(({ outcome, reasons }) => [outcome, reasons])).toEqual([
    ["passed", []],
    ["passed", []],
  ]);
  for (const { targets } of verdicts) expect(targets[0]).toMatch(/^mesh2\.broker\./);
});

test("a fault does not pass if the witnesses are blind", async () => {
  const [verdict] = await running.run({ action: "kill-node", duration: "3s" }, { blind: true });
  expect(verdict?.outcome).toBe("failed");
  expect(verdict?.reasons[0]).toContain("not detected within");
});
