import { expect, test } from "vitest";
import { type UplinkCounters, UplinkWatch } from "./uplink-watch.js";

const keepAlives = (second: number) => Math.floor(second / 25);
const bytesOf = ({ sentPackets = 0, receivedPackets = 0 }) => ({
  sentBytes: 1_200 * sentPackets,
  receivedBytes: 80 * receivedPackets,
});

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
    const counters = { ...idle, ...countersAt(second) };
    const verdict = watch.check({ ...counters, ...bytesOf(counters) });
    return verdict && `${verdict} at ${second}`;
  });
  expect(verdicts.find(Boolean)).toBe(expected);
});

test("vain attempts to find a direct path do not end a relayed connection", () => {
  const watch = new UplinkWatch(25_000);
  let acks = 0;
  for (let second = 0; second < 600; second++) {
    const receivedPackets = keepAlives(second) + acks;
    const packets = { receivedPackets, sentPackets: receivedPackets + 4 * Math.ceil(second / 60) };
    expect(watch.check({ ...packets, ...bytesOf(packets), unheardMs: 0 })).toBeUndefined();
    if (watch.needsAck) acks++;
  }
  expect(acks).toBeLessThanOrEqual(10);
});

interface Outage {
  /** The leaf sends ten packets a second until this second. The peer stops answering after second 100. */
  readonly busyUntil: number;
  readonly peerAnswersFrom?: number;
  readonly knocksAnsweredFrom?: number;
}

test.each<[string, Outage, string]>([
  ["an idle connection is given up without a knock", { busyUntil: 40 }, "silent at 115"],
  ["a busy connection outlasts a short outage", { busyUntil: 100, peerAnswersFrom: 125 }, "110,120"],
  ["a busy connection is given up in a long outage", { busyUntil: 100 }, "110,120,130,140,150,silent at 160"],
  ["a dead peer is given up if the uplink works", { busyUntil: 100, knocksAnsweredFrom: 0 }, "110,silent at 121"],
  ["a peer that has restarted is given up", { busyUntil: 100, knocksAnsweredFrom: 125 }, "110,120,130,silent at 147"],
  [
    "a knock may be answered long before QUIC sends its next probe",
    { busyUntil: 100, knocksAnsweredFrom: 120, peerAnswersFrom: 130 },
    "110,120",
  ],
])("%s", (_, { busyUntil, peerAnswersFrom = 999, knocksAnsweredFrom = 999 }, expected) => {
  const watch = new UplinkWatch(25_000);
  const packets = { sentPackets: 0, receivedPackets: 0 };
  const knocksAndEnd: (number | string)[] = [];
  for (let second = 0; second < 200; second++) {
    const isSilent = second > 100 && second < peerAnswersFrom;
    packets.sentPackets += second <= busyUntil ? 10 : isSilent ? 3 : second % 25 === 0 ? 1 : 0;
    if (!isSilent) packets.receivedPackets = packets.sentPackets;
    const verdict = watch.check({ ...packets, ...bytesOf(packets), unheardMs: 0 });
    expect(watch.isSilent).toBe(isSilent && second >= 115);
    if (verdict !== undefined) knocksAndEnd.push(verdict === "doubtful" ? second : `${verdict} at ${second}`);
    if (verdict === "doubtful" && second >= knocksAnsweredFrom) watch.uplinkWorks();
    if (verdict === "silent") break;
  }
  expect(knocksAndEnd.join()).toBe(expected);
});
