import { describe, expect, test } from "vitest";
import { Random } from "../testing/random.js";
import type { Obituary } from "../wire/obituary.js";
import type { IndirectReply } from "../wire/probe.js";
import { Directory } from "./directory.js";
import { type ExaminationOutput, Examinations } from "./examinations.js";
import { testHash, testId, testSigned } from "./testing/records.js";
import { testObituary } from "./testing/signatures.js";

const IDS = Array.from({ length: 12 }, (_, number) => testId(number));
const [SELF, PEER, ISSUER, WITNESS] = IDS as [string, string, string, string];
const HOUR_MS = 3_600_000;
const report = testObituary({ mesh: "mesh1", accused: PEER, generation: 1, sequence: 1 }, ISSUER, WITNESS);
const unreached: IndirectReply = { outcome: "unreached", generation: 1, sequence: 1, signature: new Uint8Array(64) };

/** Selects the members of the union `ExaminationOutput` whose `kind` can be `Kind`. */
type Of<Kind, Output = ExaminationOutput> = Output extends { readonly kind: infer Any }
  ? Kind extends Any
    ? Output
    : never
  : never;

interface Setup {
  readonly role?: "member" | "observer";
  readonly members?: readonly string[];
  /** The reply of every member that is asked to probe the suspect. */
  readonly reply?: IndirectReply;
  readonly neighbors?: readonly string[];
}

function make({ role = "member", members = IDS, reply, neighbors: near = [] }: Setup = {}) {
  const neighbors = new Set(near);
  const directory = new Directory({ mesh: "mesh1", self: SELF, hash: testHash });
  for (const id of members) directory.apply(testSigned({ id }), {}, 0);
  if (role === "member") directory.setOwn(testSigned({ id: SELF }), 0);
  const heardAtMs = new Map<string, number>();
  const lastHeardMs = (peer: string) => heardAtMs.get(peer);
  const random = new Random(1).next;
  const examinations = new Examinations({ members: directory, role, random, lastHeardMs, neighbors });
  const seen: { readonly atMs: number; readonly output: ExaminationOutput }[] = [];
  const runTo = (untilMs: number) => {
    while (examinations.nextAtMs <= untilMs) {
      const atMs = examinations.nextAtMs;
      for (const output of examinations.due(atMs)) {
        seen.push({ atMs, output });
        if (output.kind === "suspect") directory.suspect(output.peer, atMs);
        if (output.kind === "ask" && reply !== undefined)
          examinations.answered(output.accusation.accused, output.helper, reply);
      }
      expect(examinations.nextAtMs).toBeGreaterThan(atMs);
    }
  };
  const of = <Kind extends ExaminationOutput["kind"]>(kind: Kind) =>
    seen.flatMap(({ atMs, output }) => (output.kind === kind ? [{ atMs, ...(output as Of<Kind>) }] : []));
  return { directory, heardAtMs, examinations, seen, runTo, of };
}

describe("A suspect", () => {
  test("that nobody reaches is first pinged, then suspected, and dead by the word of a helper", () => {
    const { examinations, runTo, of } = make({ reply: unreached });
    examinations.begin(PEER, 0);
    runTo(HOUR_MS);
    const [[ping], [suspect], [ask], [dead]] = [of("ping"), of("suspect"), of("ask"), of("dead")];
    const order = [ping?.atMs, suspect?.atMs, dead?.atMs] as number[];
    expect(order).toEqual([...order].sort((a, b) => a - b));
    expect(suspect?.atMs).toBeGreaterThan(ping!.atMs);
    expect(dead?.atMs).toBeGreaterThan(1_500);
    expect(dead?.atMs).toBeLessThan(4_000);
    expect(of("ask").map(({ helper }) => helper)).toContain(dead?.witness?.id);
    expect(dead).toMatchObject({ accusation: { accused: PEER, generation: 1, sequence: 1 }, report: undefined });
    expect(ask?.accusation).toEqual(dead?.accusation);
    expect(examinations.size).toBe(0);
  });

  test("that answers is cleared, and others are not even asked", () => {
    const { examinations, heardAtMs, runTo, of, seen } = make({ reply: unreached });
    examinations.begin(PEER, 1_000);
    heardAtMs.set(PEER, 1_010);
    runTo(HOUR_MS);
    expect(of("clear")).toMatchObject([{ peer: PEER }]);
    expect(seen.filter(({ output }) => ["ask", "dead", "drop"].includes(output.kind))).toEqual([]);
  });

  test("that only others reach loses its link, not its membership", () => {
    const { examinations, runTo, of } = make({ reply: { outcome: "reached", heardAgoMs: 0 } });
    examinations.begin(PEER, 0);
    runTo(HOUR_MS);
    expect([of("clear").length, of("drop"), of("dead")]).toMatchObject([1, [{ peer: PEER, cut: true }], []]);
  });

  test("stays one for as long as no helper answers, and all members are asked in turn", () => {
    const { examinations, runTo, of } = make();
    examinations.begin(PEER, 0);
    runTo(HOUR_MS / 12);
    expect([...of("dead"), ...of("clear")]).toEqual([]);
    expect(new Set(of("ask").map(({ helper }) => helper))).toEqual(new Set(IDS.slice(2)));
  });

  test("needs no witness if no third member is left", () => {
    const { examinations, runTo, of } = make({ members: [PEER] });
    examinations.begin(PEER, 0);
    runTo(HOUR_MS);
    expect(of("dead")).toMatchObject([{ accusation: { accused: PEER }, witness: undefined }]);
  });

  test("that publishes a record is alive for others", () => {
    const { examinations, runTo, of } = make({ reply: unreached });
    examinations.begin(PEER, 0);
    runTo(2_000);
    examinations.published(PEER, 0);
    runTo(3_000);
    expect(of("dead")).toEqual([]);
  });
});

test("A node that stood still declares nobody dead for that", () => {
  const { examinations, heardAtMs, of, runTo } = make({ reply: unreached });
  examinations.begin(PEER, 0);
  runTo(1_500);
  expect(examinations.due(30_000)).toEqual([]);
  heardAtMs.set(PEER, 30_010);
  runTo(60_000);
  expect([of("dead"), of("clear").length]).toEqual([[], 1]);
});

describe("A report of a death", () => {
  test("is confirmed if the accused stays silent", () => {
    const { examinations, runTo, of } = make();
    examinations.begin(PEER, 0, report);
    runTo(HOUR_MS);
    expect([of("tell"), of("ask"), of("dead")]).toMatchObject([[], [], [{ report }]]);
  });

  test("is void if the accused answers, and told to it", () => {
    const { examinations, heardAtMs, runTo, of } = make();
    examinations.begin(PEER, 0, report);
    heardAtMs.set(PEER, 5);
    runTo(HOUR_MS);
    expect(of("tell")).toMatchObject([{ peer: PEER, obituary: report }]);
    expect([of("dead"), of("clear").length]).toEqual([[], 1]);
  });
});

describe("An observer", () => {
  const cases: [string, Obituary | undefined, string][] = [
    ["gives up a silent neighbour, and accuses nobody", undefined, "drop"],
    ["confirms the report of a death", report, "dead"],
  ];
  test.each(cases)("%s", (_, report, end) => {
    const { examinations, runTo, of, seen } = make({ role: "observer", reply: unreached });
    examinations.begin(PEER, 0, report);
    runTo(HOUR_MS);
    expect(seen.at(-1)?.output.kind).toBe(end);
    expect(of("ask")).toEqual([]);
  });

  test("checks no members on its own while it has a neighbour", () => {
    const { examinations } = make({ role: "observer", neighbors: [PEER] });
    examinations.start(0);
    expect(examinations.nextAtMs).toBe(Number.POSITIVE_INFINITY);
  });
});

describe("A node without neighbours", () => {
  test.each([
    ["member", "dead"],
    ["observer", "lost"],
  ] as const)("examines everybody, and as %s ends with all %s", (role, end) => {
    const { examinations, runTo, of } = make({ role });
    examinations.alone(0);
    runTo(HOUR_MS / 60);
    const ids = of(end).map((output) => ("peer" in output ? output.peer : output.accusation.accused));
    expect(new Set(ids)).toEqual(new Set(IDS.slice(1)));
  });

  test("keeps those that answer", () => {
    const { examinations, heardAtMs, runTo, of } = make();
    for (const id of IDS) heardAtMs.set(id, HOUR_MS);
    examinations.alone(0);
    runTo(HOUR_MS / 60);
    expect(of("dead")).toEqual([]);
  });
});

test("A node that was cut off examines everybody, because it may have missed their goodbyes", () => {
  const { examinations, heardAtMs, runTo, of } = make({ neighbors: [PEER] });
  examinations.begin(PEER, 0);
  runTo(8_000);
  heardAtMs.set(PEER, 8_010);
  runTo(12_000);
  expect(new Set(of("ping").map(({ peer }) => peer))).toEqual(new Set(IDS.slice(1)));
});

describe("Regular checks", () => {
  test("reach every member that is no neighbour", () => {
    const { examinations, runTo, of } = make({ reply: { outcome: "reached", heardAgoMs: 0 }, neighbors: [PEER] });
    examinations.start(0);
    runTo(24 * HOUR_MS);
    expect(new Set(of("ping").map(({ peer }) => peer))).toEqual(new Set(IDS.slice(2)));
  });

  test("prefer a member whose declared neighbours are gone", () => {
    const { directory, examinations, runTo, of } = make({ reply: unreached, neighbors: [WITNESS] });
    directory.apply(testSigned({ id: PEER, sequence: 2, neighbors: [testId(77), testId(78), ISSUER] }), {}, 0);
    examinations.start(0);
    runTo(HOUR_MS / 20);
    expect(of("ping")[0]?.peer).toBe(PEER);
  });

  test("end with the node's leave", () => {
    const { examinations } = make();
    examinations.start(0);
    examinations.begin(PEER, 0);
    examinations.stop();
    expect([examinations.size, examinations.nextAtMs]).toEqual([0, Number.POSITIVE_INFINITY]);
  });
});

test("Examinations are bounded, and a node never examines itself", () => {
  const { examinations } = make();
  examinations.begin(SELF, 0);
  expect(examinations.size).toBe(0);
  for (let peer = 100; peer < 1_000; peer++) examinations.begin(testId(peer), 0);
  expect(examinations.size).toBeLessThan(100);
});

test("Obituaries of a member in any number leave room for what this node observes itself", () => {
  const members = Array.from({ length: 200 }, (_, number) => testId(number));
  const { examinations, of, runTo } = make({ members });
  for (const accused of members.slice(2, 150)) {
    const accusation = { mesh: "mesh1", accused, generation: 1, sequence: 1 };
    examinations.begin(accused, 0, testObituary(accusation, ISSUER, WITNESS));
  }
  const silent = members[180] as string;
  examinations.begin(silent, 0);
  runTo(0);
  expect([examinations.size, of("ping").some(({ peer }) => peer === silent)]).toEqual([65, true]);
});
