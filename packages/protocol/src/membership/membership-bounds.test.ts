/**
 * Tests the limits of memory and CPU time under random events and floods. `membership-bounds.full.test.ts` has more and
 * larger runs.
 */
import { expect, test } from "vitest";
import {
  floodWithEverything,
  floodWithInventions,
  IDS,
  playAnything,
  runCounting,
  SELF,
} from "../../test/membership-bounds.js";
import { everybodyAnswers, makeTopic, type Topic } from "./testing/topic.js";

test("A membership never throws, never spins and keeps its limits, whatever happens", () => {
  playAnything(20);
});

test("A membership ticks a few times per second at most, and never stops", () => {
  const settings: ((topic: Topic) => void)[] = [
    () => {},
    (topic) => topic.hand({ kind: "neighbor-up", peer: IDS[0]! }),
    (topic) => topic.hand({ kind: "leaving" }),
    (topic) => topic.hand({ kind: "seeds", targets: IDS.map((id) => ({ id, addresses: [] })) }),
  ];
  for (const role of ["member", "observer"] as const) {
    for (const set of settings) {
      const topic = makeTopic({ self: SELF, role, members: IDS, answer: everybodyAnswers });
      set(topic);
      const ticks = runCounting(topic, 3_600_000);
      expect(ticks).toBeGreaterThan(600);
      expect(ticks).toBeLessThan(12_000);
      expect(topic.nextAtMs).toBeGreaterThan(3_600_000);
      expect(Number.isFinite(topic.nextAtMs)).toBe(true);
    }
  }
});

test("A flood of any kind of event keeps the limits", () => {
  floodWithEverything(64);
});

test("A neighbour that invents 100,000 identities displaces no proven member of a small directory", () => {
  floodWithInventions({ maxMembers: 200, holds: true, status: "alive" });
});
