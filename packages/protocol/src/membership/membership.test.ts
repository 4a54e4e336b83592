import { describe, expect, test } from "vitest";
import { Random } from "../testing/random.js";
import { buriedBitmap, isBuriedIn, signMerged } from "../wire/merged.js";
import { encodeObituary, verifyObituary } from "../wire/obituary.js";
import type { MembershipEvent, MembershipOutput } from "./membership-events.js";
import { testId } from "./testing/records.js";
import { testObituary, testSignedBy, testSigner, testVerify, testWitness } from "./testing/signatures.js";
import { everybodyAnswers, forged, makeTopic, nobodyReaches, of, type Topic } from "./testing/topic.js";

/**
 * Of two neighbours, the one with the lower id pings the other. The ids are sorted so that SELF has the lowest id, and
 * sends the pings.
 */
const IDS = Array.from({ length: 12 }, (_, number) => testId(number)).sort();
const [SELF, PEER, ISSUER, WITNESS, HELPER] = IDS as [string, string, string, string, string];
const STRANGER = testId(77);
const MINUTE_MS = 60_000;
const accusation = { mesh: "mesh1", accused: PEER, generation: 1, sequence: 1 };
const obituary = testObituary(accusation, ISSUER, WITNESS);
const leave = testSignedBy({ id: PEER, sequence: 2, status: "leaving" });
const member = (id: string, sequence = 1) => testSignedBy({ id, sequence }).bytes;
const against = (sequence: number) => testObituary({ ...accusation, accused: SELF, sequence }, ISSUER, WITNESS);
const news = (issuer: string, buried: readonly string[] = [], mesh = "mesh1") =>
  signMerged({ mesh, issuer, contact: STRANGER, nonce: 1, buried: buriedBitmap(buried) }, testSigner(issuer)).bytes;
const lives = (topic: Topic, id: string) => topic.machine.directory.get(id) !== undefined;

/** The events that make a member publish its record. */
const REASONS_TO_SPEAK: readonly MembershipEvent[] = [
  { kind: "changed" },
  { kind: "load-class", loadClass: "high" },
  { kind: "neighbor-up", peer: PEER },
  { kind: "neighbor-down", peer: PEER },
  { kind: "seeds", targets: [{ id: STRANGER, addresses: ["127.0.0.1:1"] }] },
  { kind: "obituary", obituary: against(9), from: HELPER },
  { kind: "synced-obituary", obituary, from: HELPER, ageMs: MINUTE_MS },
  { kind: "broadcast", content: testSignedBy({ id: SELF, generation: 9 }).bytes, deliveredBy: PEER },
  { kind: "contacted", peer: STRANGER, shared: true },
  { kind: "synced", peer: STRANGER, ok: true, apart: 9 },
  { kind: "broadcast", content: news(ISSUER, [SELF]), deliveredBy: PEER },
];

describe("The own record", () => {
  test("is published at the boot, and refreshed under a new version each time", () => {
    const topic = makeTopic({ self: SELF });
    expect(topic.records()).toMatchObject([{ id: SELF, generation: 1, sequence: 1, status: "alive" }]);
    expect(topic.machine.directory.entries().map(({ id }) => id)).toEqual([SELF]);
    topic.runTo(60 * MINUTE_MS);
    const sequences = topic.records().map(({ sequence }) => sequence);
    expect(sequences.length).toBeGreaterThan(25);
    expect(sequences).toEqual(sequences.map((_, index) => index + 1));
  });

  test("is published again after the first sync, because nobody has heard it before", () => {
    const topic = makeTopic({ self: SELF });
    topic.runTo(1_000);
    const synced = (peer: string) => topic.hand({ kind: "synced", peer, ok: true, apart: 1 });
    expect(of(topic.hand({ kind: "neighbor-up", peer: PEER }), "broadcast")).toHaveLength(0);
    expect(of(synced(PEER), "broadcast")).toHaveLength(1);
    expect(of(synced(PEER), "broadcast")).toHaveLength(0);
  });

  test("ends with the leave, whatever happens afterwards", () => {
    const topic = makeTopic({ self: SELF, members: IDS, answer: nobodyReaches });
    topic.hand({ kind: "neighbor-up", peer: WITNESS });
    topic.hand({ kind: "leaving" });
    expect(topic.records().at(-1)).toMatchObject({ status: "leaving" });
    expect(lives(topic, SELF)).toBe(false);
    const before = topic.broadcasts().length;
    for (const event of [...REASONS_TO_SPEAK, { kind: "leaving" }] as const) topic.hand(event);
    topic.runTo(10 * MINUTE_MS);
    expect(topic.broadcasts().slice(before)).toEqual([]);
  });

  test("gets a higher version if others hold the node for dead", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.runTo(5_000);
    topic.receive(against(41).bytes);
    expect(topic.records().map(({ sequence }) => sequence)).toEqual([1, 42]);
    topic.receive(against(41).bytes);
    topic.runTo(7_000);
    expect(topic.records()).toHaveLength(2);
    for (const sequence of [42, 50, 45]) topic.receive(against(sequence).bytes);
    topic.runTo(9_000);
    expect(topic.records().at(-1)?.sequence).toBe(51);
  });
});

describe("Records of others", () => {
  test("are verified only if they are news, and counted if they are forged or unreadable", () => {
    const topic = makeTopic({ self: SELF });
    topic.receive(member(PEER, 3));
    for (const content of [member(PEER, 3), member(PEER, 2)]) topic.receive(content);
    topic.receive(testSignedBy({ id: PEER, sequence: 9, mesh: "mesh2" }).bytes);
    expect([topic.verified.count, topic.machine.sizes().broadcastsRejected]).toEqual([1, 0]);
    topic.receive(forged(member(PEER, 4)));
    for (const content of [new Uint8Array(), Uint8Array.of(0xff, 1)]) topic.receive(content);
    expect([topic.verified.count, topic.machine.sizes().broadcastsRejected]).toEqual([2, 3]);
    expect(topic.machine.directory.versionOf(PEER)).toMatchObject({ sequence: 3 });
  });

  test("that come by sync are as old as the sync says", () => {
    const topic = makeTopic({ self: SELF });
    topic.hand({ kind: "synced-record", signed: testSignedBy({ id: PEER }), ageMs: MINUTE_MS });
    topic.hand({ kind: "synced-record", signed: testSignedBy({ id: HELPER }), ageMs: 60 * MINUTE_MS });
    expect([lives(topic, PEER), lives(topic, HELPER)]).toEqual([true, false]);
    topic.runTo(MINUTE_MS);
    expect(topic.changes()).toEqual(["joined", "joined", "expired"]);
  });

  test("that are outdated are answered: a leave by broadcast, an obituary to the accused", () => {
    const left = makeTopic({ self: SELF, members: IDS });
    left.receive(leave.bytes);
    expect(left.receive(member(PEER), PEER)).toEqual([{ kind: "broadcast", content: leave.bytes }]);
    const dead = makeTopic({ self: SELF, members: IDS });
    dead.runTo(5_000);
    dead.receive(obituary.bytes);
    expect(dead.receive(member(PEER), PEER)).toEqual([{ kind: "tell", peer: PEER, obituary }]);
    expect(dead.receive(forged(member(PEER)), PEER)).toEqual([]);
  });

  test.each([10, 100])("that are outdated are answered by a few of %i members", (members) => {
    const ids = Array.from({ length: members - 1 }, (_, number) => testId(1_000 + number));
    const topic = makeTopic({ self: SELF, members: [PEER, ...ids], random: new Random(members).next });
    topic.receive(leave.bytes);
    let answers = 0;
    for (let hearer = 0; hearer < 100 * members; hearer++) answers += topic.receive(member(PEER)).length;
    expect(answers / 100).toBeGreaterThan(1);
    expect(answers / 100).toBeLessThan(6);
  });

  test("do not expire as soon as a node wakes up that stood still", () => {
    const topic = makeTopic({ self: SELF, members: [PEER], answer: everybodyAnswers });
    topic.runTo(10_000);
    topic.sleepTo(10 * MINUTE_MS);
    topic.hand({ kind: "tick" });
    topic.runTo(topic.nowMs + 5_000);
    expect(lives(topic, PEER)).toBe(true);
    topic.runTo(topic.nowMs + MINUTE_MS);
    expect(topic.changes().at(-1)).toBe("expired");
  });
});

describe("A neighbour that falls silent", () => {
  test("is dead within five seconds, by an obituary that others can verify", () => {
    const topic = makeTopic({ self: SELF, members: IDS, answer: nobodyReaches });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.runTo(5_000);
    expect(topic.changes().slice(-2)).toEqual(["suspected", "dead"]);
    const issued = topic.broadcasts().find(({ kind }) => kind === "obituary");
    if (issued?.kind !== "obituary") throw new Error("no obituary was broadcast");
    expect(issued.obituary).toMatchObject({ ...accusation, issuer: { id: SELF }, witness: { id: expect.any(String) } });
    expect(verifyObituary(issued.obituary, testVerify)).toBe(true);
    expect(topic.of("forget").map(({ output }) => output)).toEqual([{ kind: "forget", peer: PEER, cut: true }]);
  });

  test("is examined, too, if gossip has just let it go", () => {
    const topic = makeTopic({ self: SELF, members: IDS, answer: nobodyReaches });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.hand({ kind: "neighbor-down", peer: PEER });
    topic.runTo(6_000);
    expect(lives(topic, PEER)).toBe(false);
  });

  test("is alive again as soon as it is heard", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.runTo(3_000);
    expect(topic.changes().at(-1)).toBe("suspected");
    topic.runTo(10_000, () => topic.heardAtMs.set(PEER, topic.nowMs));
    expect(topic.changes().slice(-2)).toEqual(["suspected", "refuted"]);
  });

  test("survives forged witnesses, and each of them is counted", () => {
    const answer = (output: MembershipOutput, topic: Topic) => {
      if (output.kind !== "ask") return;
      const { signature } = testWitness(output.accusation, SELF);
      const reply = { outcome: "unreached", generation: 1, sequence: 1, signature } as const;
      topic.hand({ kind: "answered", helper: output.helper, accusation: output.accusation, reply });
    };
    const topic = makeTopic({ self: SELF, members: IDS, answer });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.runTo(25_000);
    expect(topic.changes()).not.toContain("dead");
    expect(topic.machine.sizes().broadcastsRejected).toBe(topic.of("ask").length);
    expect(topic.of("ask").length).toBeGreaterThan(5);
  });
});

describe("An obituary", () => {
  test("by broadcast removes the accused, which healing then looks for", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.runTo(5_000);
    const outputs = topic.receive(obituary.bytes);
    expect(of(outputs, "change")).toMatchObject([{ change: { kind: "dead", by: [ISSUER, WITNESS] } }]);
    expect([of(outputs, "forget").length, of(outputs, "broadcast").length]).toEqual([1, 0]);
    topic.runTo(MINUTE_MS / 2);
    const { addresses } = testSignedBy({ id: PEER }).record;
    expect(topic.of("dial")[0]?.output.target).toEqual({ id: PEER, addresses });
    topic.receive(member(PEER, 2));
    const dials = topic.of("dial").length;
    topic.runTo(MINUTE_MS);
    expect([lives(topic, PEER), topic.of("dial").length]).toEqual([true, dials]);
  });

  test("is not believed if this node has just heard the accused, which is told to refute it", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.runTo(10_000);
    topic.heardAtMs.set(PEER, 9_500);
    expect(topic.receive(obituary.bytes)).toEqual([{ kind: "tell", peer: PEER, obituary }]);
    expect(lives(topic, PEER)).toBe(true);
  });

  const old = (ageMs: number): MembershipEvent => ({ kind: "synced-obituary", obituary, from: HELPER, ageMs });
  test.each<[string, MembershipEvent]>([
    ["that a peer hands over", { kind: "obituary", obituary, from: ISSUER }],
    ["that a sync brings late", old(MINUTE_MS)],
    [
      "with a single signature",
      { kind: "broadcast", content: testObituary(accusation, ISSUER).bytes, deliveredBy: ISSUER },
    ],
  ])("%s is examined first", (_, event) => {
    for (const answer of [everybodyAnswers, nobodyReaches]) {
      const topic = makeTopic({ self: SELF, members: IDS, answer });
      topic.runTo(5_000);
      topic.hand(event);
      expect(lives(topic, PEER)).toBe(true);
      topic.runTo(12_000);
      expect(lives(topic, PEER)).toBe(answer === everybodyAnswers);
      expect(topic.of("tell").length).toBe(answer === everybodyAnswers ? 1 : 0);
    }
  });

  test("is examined first if a signer has only just come back, because it may have signed during a split", () => {
    for (const isBackForMs of [1_000, 5_000]) {
      const topic = makeTopic({ self: SELF, members: IDS, answer: everybodyAnswers });
      topic.runTo(5_000);
      topic.receive(testObituary({ ...accusation, accused: ISSUER }, HELPER, WITNESS).bytes);
      expect(lives(topic, ISSUER)).toBe(false);
      topic.runTo(20_000);
      topic.receive(member(ISSUER, 2));
      topic.runTo(20_000 + isBackForMs);
      topic.receive(obituary.bytes);
      expect(lives(topic, PEER)).toBe(isBackForMs === 1_000);
    }
  });

  test("that a sync brings soon is news, as old as the sync says", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.runTo(20_000);
    topic.hand(old(4_000));
    expect(topic.machine.directory.tombstoneOf(PEER)?.atMs).toBe(16_000);
  });

  test("is counted if it is forged, and not even verified if its signers were never members", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    const before = topic.verified.count;
    topic.receive(testObituary(accusation, STRANGER, testId(78)).bytes);
    expect(topic.verified.count).toBe(before);
    const signature = new Uint8Array(64);
    topic.receive(encodeObituary({ ...obituary, witness: { id: WITNESS, signature } }));
    topic.hand({ kind: "obituary", obituary: { ...obituary, issuer: { id: ISSUER, signature } }, from: ISSUER });
    expect(topic.machine.sizes().broadcastsRejected).toBe(2);
    topic.runTo(MINUTE_MS / 2);
    expect(lives(topic, PEER)).toBe(true);
  });
});

describe("An observer", () => {
  test("publishes nothing, whatever happens, but follows the mesh", () => {
    const topic = makeTopic({ self: SELF, role: "observer", members: IDS });
    for (const event of REASONS_TO_SPEAK) topic.hand(event);
    topic.hand({ kind: "neighbor-up", peer: HELPER });
    topic.runTo(10 * MINUTE_MS);
    topic.hand({ kind: "leaving" });
    expect(topic.broadcasts()).toEqual([]);
    expect(topic.machine.version).toEqual({ generation: 0, sequence: 0 });
    expect([lives(topic, SELF), topic.of("sync").length > 0]).toEqual([false, true]);
  });

  test("gives up a silent neighbour without accusing it", () => {
    const topic = makeTopic({ self: SELF, role: "observer", members: IDS, answer: nobodyReaches });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.runTo(10_000);
    expect(topic.of("drop")[0]?.output).toEqual({ kind: "drop", peer: PEER, cut: true });
    expect([lives(topic, PEER), topic.of("ask"), topic.of("broadcast")]).toEqual([true, [], []]);
  });

  test("forgets silent members while it is cut off, and lists them again with its first sync", () => {
    const topic = makeTopic({ self: SELF, role: "observer", members: IDS, answer: nobodyReaches });
    topic.hand({ kind: "neighbor-up", peer: PEER });
    topic.hand({ kind: "neighbor-down", peer: PEER });
    topic.runTo(MINUTE_MS / 2);
    expect(lives(topic, HELPER)).toBe(false);
    topic.hand({ kind: "synced-record", signed: testSignedBy({ id: HELPER, sequence: 1 }), ageMs: MINUTE_MS / 2 });
    expect(lives(topic, HELPER)).toBe(true);
  });

  test("vouches for nobody, and believes the obituaries of members", () => {
    const topic = makeTopic({ self: SELF, role: "observer", members: IDS });
    topic.heardAtMs.set(HELPER, 0);
    const question = { ...accusation, accused: HELPER };
    expect(topic.hand({ kind: "asked", ask: 7, from: ISSUER, accusation: question, budgetMs: 1_000 })).toEqual([
      { kind: "reply", ask: 7, reply: { outcome: "declined" } },
    ]);
    topic.runTo(5_000);
    topic.receive(obituary.bytes);
    expect(lives(topic, PEER)).toBe(false);
  });
});

describe("Neighbours of another implementation", () => {
  test("are neither pinged nor suspected, and members are synced with instead", () => {
    const topic = makeTopic({ self: SELF, answer: everybodyAnswers });
    topic.hand({ kind: "neighbor-up", peer: STRANGER, foreign: true });
    expect(of(topic.receive(member(PEER), STRANGER), "sync")).toEqual([{ kind: "sync", peer: PEER }]);
    topic.hand({ kind: "synced", peer: PEER, ok: true, apart: 3 });
    for (const id of IDS) topic.receive(member(id, 2), STRANGER);
    topic.runTo(5 * MINUTE_MS);
    const partners = new Set(topic.of("sync").map(({ output }) => output.peer));
    expect([partners.size > 1, partners.has(STRANGER)]).toEqual([true, false]);
    expect(topic.of("ping").filter(({ output }) => output.peer === STRANGER)).toEqual([]);
    expect(topic.of("drop")).toEqual([]);
  });
});

describe("Healing", () => {
  /** Returns a node that has no neighbours. The node has seen PEER declared dead, and has then reached PEER again. */
  function found(): Topic {
    const topic = makeTopic({ self: SELF, members: IDS });
    for (const accused of [PEER, HELPER])
      topic.receive(testObituary({ ...accusation, accused }, ISSUER, WITNESS).bytes);
    topic.runTo(20_000);
    return topic;
  }

  test("A lost member that answers is joined, protected and synced with", () => {
    const outputs = found().hand({ kind: "contacted", peer: PEER, shared: true });
    expect(of(outputs, "join")).toEqual([{ kind: "join", peer: PEER, protectMs: expect.any(Number) }]);
    expect(of(outputs, "sync")).toEqual([{ kind: "sync", peer: PEER }]);
  });

  test("A contact of another mesh is reported, and no longer dialled", () => {
    const topic = makeTopic({ self: SELF });
    topic.hand({ kind: "seeds", targets: [{ id: STRANGER, addresses: [] }] });
    topic.runTo(10_000);
    const dials = topic.of("dial").length;
    expect(topic.hand({ kind: "contacted", peer: STRANGER, shared: false })).toEqual([
      { kind: "mismatch", peer: STRANGER },
    ]);
    topic.runTo(5 * MINUTE_MS);
    expect([dials > 0, topic.of("dial").length]).toEqual([true, dials]);
  });

  test("The mesh hears that two parts have met, and which members either of them considers dead", () => {
    const topic = found();
    topic.hand({ kind: "contacted", peer: PEER, shared: true });
    const deadThere = testObituary({ ...accusation, accused: IDS[6]! }, ISSUER, WITNESS);
    topic.hand({ kind: "synced-obituary", obituary: deadThere, from: PEER, ageMs: MINUTE_MS });
    topic.hand({ kind: "synced", peer: PEER, ok: true, apart: 5 });
    const announced = topic.broadcasts().find(({ kind }) => kind === "merged");
    if (announced?.kind !== "merged") throw new Error("nothing was announced");
    expect(announced.merged).toMatchObject({ issuer: SELF, contact: PEER });
    const listed = [PEER, HELPER, IDS[6]!, ISSUER].map((id) => isBuriedIn(announced.merged.buried, id));
    expect(listed).toEqual([true, true, true, false]);
  });

  test.each([
    ["listed as dead", [SELF], 1],
    ["not listed", [], 0],
  ])("A node that hears of it syncs soon, and publishes if it is listed: %s", (_, buried, records) => {
    const countAfter = (content?: Uint8Array) => {
      const answer = (output: MembershipOutput, topic: Topic) => {
        everybodyAnswers(output, topic);
        if (output.kind === "sync") topic.hand({ kind: "synced", peer: output.peer, ok: true, apart: 0 });
      };
      const topic = makeTopic({ self: SELF, members: IDS, random: () => 0.5, answer });
      topic.hand({ kind: "neighbor-up", peer: HELPER });
      topic.runTo(MINUTE_MS);
      if (content !== undefined) topic.receive(content, HELPER);
      topic.runTo(MINUTE_MS + 4_000);
      return { syncs: topic.of("sync").length, records: topic.records().length };
    };
    const [without, after] = [countAfter(), countAfter(news(ISSUER, buried))];
    expect(after).toEqual({ syncs: without.syncs + 1, records: without.records + records });
  });

  test("Only members, live or dead, may announce it", () => {
    const topic = makeTopic({ self: SELF, members: IDS });
    topic.receive(obituary.bytes);
    const before = topic.verified.count;
    for (const content of [news(STRANGER), news(SELF), news(ISSUER, [], "mesh2")]) topic.receive(content);
    expect(topic.verified.count).toBe(before);
    topic.receive(forged(news(ISSUER)));
    topic.receive(news(PEER));
    expect([topic.verified.count, topic.machine.sizes().broadcastsRejected]).toEqual([before + 2, 1]);
  });
});

test("A node that loses a neighbour hands members to gossip as contacts", () => {
  const ids = Array.from({ length: 40 }, (_, number) => testId(1_000 + number));
  const topic = makeTopic({ self: SELF, members: ids });
  topic.hand({ kind: "neighbor-up", peer: ids[0]! });
  const [contacts] = of(topic.hand({ kind: "neighbor-down", peer: ids[0]! }), "contacts");
  expect(new Set(contacts?.peers).size).toBeGreaterThan(10);
  expect(contacts?.peers.every((id) => ids.includes(id))).toBe(true);
});

test("A sync that brings old news makes the node sync with its other neighbours", () => {
  const syncsAfter = (ageMs: number) => {
    const topic = makeTopic({ self: SELF, members: IDS, answer: everybodyAnswers });
    for (const peer of [PEER, ISSUER, HELPER]) {
      topic.hand({ kind: "neighbor-up", peer });
      topic.hand({ kind: "synced", peer, ok: true, apart: 0 });
    }
    topic.runTo(2_000);
    topic.hand({ kind: "synced-record", signed: testSignedBy({ id: STRANGER }), ageMs });
    topic.outputs.length = 0;
    topic.hand({ kind: "synced", peer: PEER, ok: true, apart: 1 });
    for (let atMs = 2_100; atMs < 4_900; atMs += 100) {
      for (const { output } of topic.of("sync").splice(-1))
        topic.hand({ ...output, kind: "synced", ok: true, apart: 0 });
      topic.runTo(atMs);
    }
    return new Set(topic.of("sync").map(({ output }) => output.peer));
  };
  const others = [ISSUER, HELPER];
  expect(others.filter((id) => syncsAfter(10_000).has(id))).toEqual(others);
  expect(syncsAfter(0).size).toBeLessThan(2);
});

test.each([
  ["the second one started later", [{ startedAtMs: 1 }, { startedAtMs: 2 }], 1],
  ["the first one started later", [{ startedAtMs: 2 }, { startedAtMs: 1, generation: 40 }], 0],
  ["both started at once", [{}, { generation: 7 }], 1],
])("Of two processes with one identity exactly one stops, and the other one stays a member: %s", (_, starts, later) => {
  const nonces = ["0a".repeat(8), "0b".repeat(8)];
  const processes = starts.map((own, index) => makeTopic({ self: SELF, own: { bootNonce: nonces[index]!, ...own } }));
  const bystander = makeTopic({ self: HELPER });
  const delivered = [0, 0];
  let stopped: number | undefined;
  for (let atMs = 0; atMs <= MINUTE_MS; atMs += 50) {
    for (const [index, process] of processes.entries()) {
      if (index === stopped) continue;
      process.runTo(atMs);
      const sent = process.of("broadcast").slice(delivered[index]);
      delivered[index]! += sent.length;
      for (const { output } of sent) {
        bystander.receive(output.content);
        if (stopped === undefined) processes[1 - index]!.receive(output.content);
      }
      if (process.of("duplicate-identity").length > 0) stopped ??= index;
    }
    bystander.runTo(atMs);
  }
  expect(processes.map((process) => process.of("duplicate-identity").length)).toEqual(later === 0 ? [1, 0] : [0, 1]);
  expect(bystander.machine.directory.get(SELF)?.record.bootNonce).toBe(nonces[1 - later]);
});

test("A process that restarts in the same generation replaces its last record, even if it publishes the same versions", () => {
  const [former, current] = ["0a".repeat(8), "0b".repeat(8)].map((bootNonce) =>
    makeTopic({ self: SELF, own: { bootNonce } }),
  );
  const bystander = makeTopic({ self: HELPER });
  for (const process of [former!, current!]) {
    process.hand({ kind: "neighbor-up", peer: HELPER });
    for (const { output } of process.of("broadcast")) bystander.receive(output.content);
  }
  current!.runTo(MINUTE_MS, () => current!.heardAtMs.set(HELPER, current!.nowMs));
  for (const { output } of current!.of("broadcast")) bystander.receive(output.content);
  expect(bystander.machine.directory.get(SELF)?.record.bootNonce).toBe("0b".repeat(8));
});
