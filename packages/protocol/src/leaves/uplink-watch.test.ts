import { expect, test } from "vitest";
import { type UplinkCounters, UplinkWatch } from "./uplink-watch.js";

const keepAlives = (second: number) => Math.floor(second / 25);

test.each<[string, (second: number) => Partial<UplinkCounters>, string | undefined]>([
  ["an idle connection", () => ({}), undefined],
  ["a last acknowledgement", (second) => ({ sentPackets: Math.min(second, 1), receivedPackets: 0 }), undefined],
  ["one new port", (second) => ({ pathChallenges: second < 50 ? 0 : 2 }), undefined],
  ["packets without an answer", (second) => ({ sentPackets: 3 * second, receivedPackets: 0 }), "silent at 15"],
  ["events that only QUIC acknowledges", (second) => ({ unheardMs: 1_000 * second }), "hung at 135"],
  ["a new port at each keep-alive", (second) => ({ pathChallenges: keepAlives(second) }), "forgetful-nat at 75"],
])("%s", (_, countersAt, expected) => {
  const watch = new UplinkWatch(25_000);
  const verdicts = Array.from({ length: 600 }, (_, second) => {
    const idle = { sentPackets: keepAlives(second), receivedPackets: keepAlives(second), unheardMs: 0 };
    const verdict = watch.check({ ...idle, ...countersAt(second) });
    return verdict && `${verdict} at ${second}`;
  });
  expect(verdicts.find(Boolean)).toBe(expected);
});
