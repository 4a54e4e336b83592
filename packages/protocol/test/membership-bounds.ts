/**
 * Helpers that check the memory bounds of the membership machine under floods and under random events. Used by
 * `membership-bounds.test.ts` and its `.full.test.ts`.
 */
import fc from "fast-check";
import { expect } from "vitest";
import type { MembershipEvent, MembershipOutput } from "../src/membership/membership-events.js";
import { testId } from "../src/membership/testing/records.js";
import {
  testObituary,
  testSignedBy,
  testSigner,
  testVerify,
  testWitness,
} from "../src/membership/testing/signatures.js";
import { everybodyAnswers, forged, makeTopic, type Topic } from "../src/membership/testing/topic.js";
import { Random } from "../src/testing/random.js";
import { buriedBitmap, signMerged } from "../src/wire/merged.js";
import type { IndirectReply } from "../src/wire/probe.js";
import { compareVersions } from "../src/wire/version-order.js";

export const IDS = Array.from({ length: 8 }, (_, number) => testId(number)).sort();
export const SELF = IDS[3]!;
const MAX_MEMBERS = 12;
/** These tests assume that a node has at most this many gossip neighbours. */
const MAX_NEIGHBORS = 10;
/** The maximum number of signature checks that a hostile neighbour may cause by sending 100,000 invented records. */
const MAX_VERIFIED = 5_000;

/**
 * Returns the size limit of each collection that `Membership.sizes()` reports. The number of neighbours is limited by
 * the gossip layer, not by `Membership`.
 */
function capsOf(topic: Topic, maxMembers: number): Record<string, number> {
  const live = topic.machine.directory.size;
  return {
    // The node's own record does not count against `maxMembers`.
    directoryEntries: maxMembers + 1,
    directoryTombstones: Math.max(4_096, 4 * live),
    directoryDepartures: 256,
    directorySuspected: live,
    directoryNewcomerBuckets: 256,
    directoryProvenAhead: 1_024,
    directoryPendingChanges: 0,
    watchedLinks: 64,
    auditEntries: 64,
    witnessTries: 64,
    healingEntries: 1_024 + 64 + 64,
    // `syncPlanned` counts up to 64 planned directory syncs, two running syncs, and one entry for the last sync with
    // each neighbour.
    syncPlanned: 64 + 2 + MAX_NEIGHBORS,
    broadcastsRejected: Number.POSITIVE_INFINITY,
  };
}

export function expectWithinCaps(topic: Topic, maxMembers = MAX_MEMBERS): void {
  const caps = capsOf(topic, maxMembers);
  for (const [name, size] of Object.entries(topic.machine.sizes())) {
    expect([name, caps[name] === undefined ? "has no cap" : size <= caps[name]]).toEqual([name, true]);
    expect(size).toBeGreaterThanOrEqual(0);
  }
}

/**
 * A probe that the membership state machine has requested, and whose result the test has not reported yet. `ask` asks
 * another member to ping a suspect, and `try` pings a peer directly.
 */
type Open = Extract<MembershipOutput, { kind: "ask" | "try" }>;
type Step =
  | { readonly kind: "event"; readonly event: MembershipEvent }
  | { readonly kind: "end-oldest"; readonly how: "well" | "badly" | "forged" }
  | { readonly kind: "run" | "sleep"; readonly forMs: number }
  | { readonly kind: "hear"; readonly peer: string };

const who = fc.constantFrom(...IDS);
const version = { generation: fc.constantFrom(1, 1, 1, 1, 0, 2, 3), sequence: fc.nat(6) };
const signedRecord = fc
  .record({
    id: who,
    ...version,
    status: fc.constantFrom("alive" as const, "alive" as const, "leaving" as const),
    bootNonce: fc.constantFrom("00".repeat(8), "ff".repeat(8)),
    neighbors: fc.array(who, { maxLength: 4 }),
    refreshIntervalMs: fc.constantFrom(1, 30_000, 1e9),
    mesh: fc.constantFrom("mesh1", "mesh1", "mesh1", "mesh2"),
    startedAtMs: fc.constantFrom(1, 1_000, 9_999),
  })
  .map(testSignedBy);
const accusation = fc.record({ mesh: fc.constantFrom("mesh1", "mesh1", "mesh1", "mesh2"), accused: who, ...version });
const signedObituary = fc
  .tuple(accusation, fc.constantFrom(...IDS.slice(0, 3)), fc.constantFrom(IDS[3], IDS[4], undefined))
  .map(([what, issuer, witness]) => testObituary(what, issuer, witness));
const signedMerge = fc
  .tuple(who, who, fc.nat(9), fc.subarray(IDS))
  .map(([issuer, contact, nonce, buried]) =>
    signMerged({ mesh: "mesh1", issuer, contact, nonce, buried: buriedBitmap(buried) }, testSigner(issuer)),
  );
const content = fc.oneof(
  { weight: 4, arbitrary: signedRecord.map(({ bytes }) => bytes) },
  { weight: 2, arbitrary: signedObituary.map(({ bytes }) => bytes) },
  signedMerge.map(({ bytes }) => bytes),
  signedRecord.map(({ bytes }) => forged(bytes)),
  fc.uint8Array({ maxLength: 40 }),
);
const number = fc.constantFrom(0, 1, 7, -1, 1e9, Number.NaN);
const reply = fc.constantFrom<IndirectReply>(
  { outcome: "declined" },
  { outcome: "reached", heardAgoMs: -5 },
  { outcome: "reached", heardAgoMs: 1e9 },
  { outcome: "unreached", generation: 1, sequence: 1, signature: new Uint8Array(64) },
);
const anyEvent: fc.Arbitrary<MembershipEvent> = fc.oneof(
  fc.constantFrom<MembershipEvent>(
    { kind: "boot" },
    { kind: "changed" },
    { kind: "tick" },
    { kind: "load-class", loadClass: "full" },
  ),
  fc
    .constantFrom("a", "b", "c", "d")
    .chain((dice) => fc.constant({ kind: dice === "a" ? "leaving" : "changed" } as const)),
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("neighbor-up" as const), peer: who, foreign: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("neighbor-up" as const), peer: who }) },
  fc.record({
    kind: fc.constantFrom("neighbor-down" as const, "peer-lost" as const, "probed" as const, "restarted" as const),
    peer: who,
  }),
  { weight: 8, arbitrary: fc.record({ kind: fc.constant("broadcast" as const), content, deliveredBy: who }) },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom("obituary" as const, "synced-obituary" as const),
      obituary: signedObituary,
      from: who,
      ageMs: fc.constantFrom(0, 60_000, 1e12, -1e6),
    }),
  },
  fc.record({
    kind: fc.constant("asked" as const),
    ask: fc.nat(99),
    from: who,
    accusation,
    budgetMs: fc.constantFrom(0, 1_000, 1e9),
  }),
  fc.record({ kind: fc.constant("answered" as const), helper: who, accusation, reply }),
  fc.record({ kind: fc.constant("tried" as const), ask: number, heardAgoMs: fc.constantFrom(undefined, 0, 1e9) }),
  fc.record({ kind: fc.constant("contacted" as const), peer: who, shared: fc.boolean() }),
  fc.record({ kind: fc.constant("dial-failed" as const), peer: who }),
  fc.record({
    kind: fc.constant("synced-record" as const),
    signed: signedRecord,
    ageMs: fc.constantFrom(0, 60_000, 1e12, -1e6),
  }),
  fc.record({ kind: fc.constant("synced" as const), peer: who, ok: fc.boolean(), apart: fc.nat(9) }),
  fc.array(who).map((ids) => ({ kind: "seeds" as const, targets: ids.map((id) => ({ id, addresses: [] })) })),
);
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: anyEvent.map((event) => ({ kind: "event" as const, event })) },
  {
    weight: 4,
    arbitrary: fc
      .constantFrom("well" as const, "badly" as const, "badly" as const, "forged" as const)
      .map((how) => ({ kind: "end-oldest" as const, how })),
  },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constantFrom("run" as const, "sleep" as const), forMs: fc.nat(3_000) }),
  },
  fc.record({ kind: fc.constantFrom("run" as const, "sleep" as const), forMs: fc.nat(200_000) }),
  { weight: 4, arbitrary: who.map((peer) => ({ kind: "hear" as const, peer })) },
);

function endOf(open: Open, how: "well" | "badly" | "forged"): MembershipEvent {
  if (open.kind === "try") {
    return { kind: "tried", ask: open.ask, heardAgoMs: how === "well" ? 3 : undefined };
  }
  const { helper, accusation: what } = open;
  const { generation, sequence } = what;
  const { signature } = testWitness(what, how === "forged" ? SELF : helper);
  const answer: IndirectReply =
    how === "well" ? { outcome: "reached", heardAgoMs: 3 } : { outcome: "unreached", generation, sequence, signature };
  return { kind: "answered", helper, accusation: what, reply: answer };
}

/**
 * Runs the membership state machine until `untilMs`, and returns the number of timer ticks that it needed. Throws if
 * the state machine asks for ticks without end.
 */
export function runCounting(topic: Topic, untilMs: number): number {
  let ticks = 0;
  topic.runTo(untilMs, () => {
    if (ticks++ > 100_000) throw new Error(`it asks for ticks without end at ${topic.nowMs}`);
  });
  return ticks;
}

function play(script: readonly Step[], role: "member" | "observer", seed: number): Topic {
  const open: Open[] = [];
  const topic = makeTopic({
    self: SELF,
    role,
    members: IDS.slice(0, 5),
    maxMembers: MAX_MEMBERS,
    random: new Random(seed).next,
    answer: (output) => {
      if (output.kind === "ask" || output.kind === "try") open.push(output);
    },
  });
  for (const step of script) {
    if (step.kind === "event") topic.hand(step.event);
    else if (step.kind === "run") {
      const ticks = runCounting(topic, topic.nowMs + step.forMs);
      expect(ticks).toBeLessThan(200 + step.forMs / 50);
    } else if (step.kind === "sleep") topic.sleepTo(topic.nowMs + step.forMs);
    else if (step.kind === "hear") topic.heardAtMs.set(step.peer, topic.nowMs);
    else if (step.kind === "end-oldest") {
      const oldest = open.shift();
      if (oldest !== undefined) topic.hand(endOf(oldest, step.how));
    }
    expectWithinCaps(topic);
    // One tick should handle everything that is due. Fail if the state machine asks for more than four ticks while the
    // clock stands still.
    for (let tick = 0; topic.nextAtMs <= topic.nowMs; tick++) {
      expect(tick).toBeLessThan(4);
      topic.hand({ kind: "tick" });
    }
    expect(topic.nextAtMs).not.toBeNaN();
  }
  return topic;
}

/**
 * Feeds random inputs to the membership state machine. Checks that the machine never throws, never asks for ticks
 * endlessly, and keeps its collections within their size limits. Returns how often each kind of output occurred.
 */
export function playAnything(numRuns: number): ReadonlyMap<string, number> {
  const seen = new Map<string, number>();
  fc.assert(
    fc.property(
      fc.array(anyStep, { minLength: 40, maxLength: 160, size: "+1" }),
      fc.constantFrom("member" as const, "member" as const, "observer" as const),
      fc.nat(),
      (script, role, seed) => {
        const topic = play(script, role, seed);
        for (const { output } of topic.outputs) seen.set(output.kind, (seen.get(output.kind) ?? 0) + 1);
        const ours = topic.records().filter(({ id, bootNonce }) => id === SELF && bootNonce === "0011223344556677");
        if (role === "observer") expect(ours).toEqual([]);
        // The node never publishes the same version of its record twice. It publishes no further record after it has
        // announced that it is leaving.
        for (const [index, record] of ours.slice(1).entries()) {
          expect(compareVersions(record, ours[index]!)).toBeGreaterThan(0);
          expect(ours[index]?.status).toBe("alive");
        }
        // A listener that applies all changes ends up with the same members as the directory.
        const live = new Set<string>();
        for (const { output } of topic.of("change")) {
          const { change } = output;
          if (change.kind === "lagged") throw new Error("changes were lost");
          if (change.kind === "joined") live.add(change.entry.id);
          if (["left", "dead", "expired"].includes(change.kind)) expect(live.delete(change.entry.id)).toBe(true);
        }
        expect(live).toEqual(new Set(topic.machine.directory.entries().map(({ id }) => id)));
      },
    ),
    { numRuns },
  );
  return seen;
}

/**
 * Floods the membership state machine with each kind of input in turn, and checks that its collections stay within
 * their size limits.
 */
export function floodWithEverything(maxMembers: number): void {
  const ids = Array.from({ length: 1_500 }, (_, index) => testId(1_000 + index));
  const floods: ((id: string, index: number) => MembershipEvent)[] = [
    (peer, index) => ({ kind: index < MAX_NEIGHBORS ? "neighbor-up" : "probed", peer }),
    (peer) => ({ kind: "peer-lost", peer }),
    (id) => ({ kind: "broadcast", content: testSignedBy({ id }).bytes, deliveredBy: id }),
    (id) => ({ kind: "synced-record", signed: testSignedBy({ id, sequence: 2 }), ageMs: 0 }),
    (accused) => ({
      kind: "synced-obituary",
      from: IDS[2]!,
      ageMs: 60_000,
      obituary: testObituary({ mesh: "mesh1", accused, generation: 1, sequence: 2 }, IDS[0]!, IDS[1]!),
    }),
    (accused) => ({
      kind: "obituary",
      obituary: testObituary({ mesh: "mesh1", accused, generation: 1, sequence: 2 }, IDS[0]!, IDS[1]!),
      from: IDS[0]!,
    }),
    (id) => ({ kind: "broadcast", content: testSignedBy({ id, status: "leaving" }).bytes, deliveredBy: id }),
    (id) => ({ kind: "seeds", targets: [{ id, addresses: [] }] }),
    (peer) => ({ kind: "contacted", peer, shared: true }),
    (peer, index) => ({ kind: "synced", peer, ok: index % 2 === 0, apart: 5 }),
    (peer) => ({ kind: "dial-failed", peer }),
    (accused, ask) => ({
      kind: "asked",
      ask,
      from: IDS[ask % 2]!,
      accusation: { mesh: "mesh1", accused, generation: 1, sequence: 1 },
      budgetMs: 1_000,
    }),
    (peer) => ({ kind: "neighbor-down", peer }),
  ];
  const topic = makeTopic({ self: SELF, members: IDS, maxMembers });
  for (const [round, flood] of [...floods, ...floods].entries()) {
    for (const [index, id] of ids.entries()) topic.hand(flood(id, index));
    expectWithinCaps(topic, maxMembers);
    topic.runTo(topic.nowMs + 500 * round);
    expectWithinCaps(topic, maxMembers);
    topic.outputs.length = 0;
  }
  for (let index = 0; index < 5_000; index++) {
    const signed = testSignedBy({ id: testId(10_000 + index), status: "leaving" });
    topic.hand({ kind: "synced-record", signed, ageMs: 0 });
  }
  expect(topic.machine.sizes().directoryTombstones).toBe(capsOf(topic, maxMembers).directoryTombstones);
}

/**
 * Generates signed records of invented nodes, by replacing the id in a template record. The test's fake `verify`
 * function decides whether the signatures count as valid.
 */
export function* inventions(count: number, status: "alive" | "leaving" = "alive"): Generator<Uint8Array> {
  const template = testSignedBy({ id: "ee".repeat(32), status }).bytes;
  const at = template.findIndex((_, index) => template.subarray(index, index + 32).every((byte) => byte === 0xee));
  for (let invented = 0; invented < count; invented++) {
    const bytes = template.slice();
    const view = new DataView(bytes.buffer, at, 32);
    for (let word = 0; word < 8; word++) view.setUint32(4 * word, Math.imul(invented + 1, 0x9e3779b1 + word));
    yield bytes;
  }
}

const INVENTED = 100_000;
const FLOOD_MS = 20_000;

export interface Invention {
  readonly maxMembers?: number;
  /** Whether the signatures of the invented records count as valid. */
  readonly holds: boolean;
  readonly status: "alive" | "leaving";
}

/** One neighbour sends records of 100,000 invented identities. */
export function floodWithInventions({ maxMembers, holds, status }: Invention): void {
  let flooding = false;
  const topic = makeTopic({
    self: SELF,
    ...(maxMembers === undefined ? {} : { maxMembers }),
    verify: (id, message, signature) => (flooding ? holds : testVerify(id, message, signature)),
    answer: everybodyAnswers,
  });
  const members = Array.from({ length: 100 }, (_, index) => testId(1_000 + index));
  for (const id of members) topic.receive(testSignedBy({ id, refreshIntervalMs: 1e6 }).bytes);
  const proven = members.slice(0, 60);
  for (const peer of proven) {
    topic.hand({ kind: "neighbor-up", peer });
    topic.hand({ kind: "neighbor-down", peer });
  }
  const [hostile, late] = [testId(66_666), testId(77_777)];
  topic.hand({ kind: "neighbor-up", peer: hostile });
  const before = topic.verified.count;
  const startMs = topic.nowMs;
  flooding = true;
  let sent = 0;
  for (const content of inventions(INVENTED, status)) {
    topic.runTo(startMs + (FLOOD_MS * sent++) / INVENTED, () => topic.heardAtMs.set(hostile, topic.nowMs));
    topic.receive(content, hostile);
    // The hostile neighbour reconnects regularly. That must not reset the rate limit on the records that it sends.
    if (sent % 10_000 === 0) {
      topic.hand({ kind: "neighbor-down", peer: hostile });
      topic.hand({ kind: "neighbor-up", peer: hostile });
    }
    // Halfway through the flood of invented records, an honest node joins and connects.
    if (sent === INVENTED / 2) {
      flooding = false;
      topic.receive(testSignedBy({ id: late }).bytes, late);
      topic.hand({ kind: "neighbor-up", peer: late });
      flooding = true;
    }
    topic.outputs.length = 0;
  }
  const cap = maxMembers ?? 20_000;
  expectWithinCaps(topic, cap);
  const spent = topic.verified.count - before - 1;
  expect(spent).toBeGreaterThan(0);
  expect(spent).toBeLessThanOrEqual(MAX_VERIFIED);
  const { directory } = topic.machine;
  expect([...proven, late].filter((id) => directory.get(id) === undefined)).toEqual([]);
  if (cap > 10_000 || !holds || status === "leaving") {
    expect(members.filter((id) => directory.get(id) === undefined)).toEqual([]);
  }
  expect(directory.size).toBeLessThanOrEqual(holds && status === "alive" ? Math.min(cap, 103 + spent) : 102);
  // After the flood, a neighbour other than the hostile one can still deliver a new member's record. If `holds` is
  // false, the test's fake signature check rejects this record too.
  const newcomer = testSignedBy({ id: testId(5) });
  topic.receive(newcomer.bytes, proven[0]);
  expect(directory.get(testId(5)) !== undefined).toBe(holds);
}
