/**
 * Tests how the directory changes when a member is suspected or declared dead, and how the member becomes alive again.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { Directory } from "./directory.js";
import { SyncSession } from "./sync.js";
import { testHash, testId, testSigned } from "./testing/records.js";
import { testObituary } from "./testing/signatures.js";
import { tombstoneAnswer } from "./tombstones.js";

const IDS = [0, 1, 2, 3, 4].map(testId) as [string, string, string, string, string];
const [SELF, ACCUSED, ISSUER, WITNESS] = IDS;
const STRANGER = testId(9);
const accusation = { mesh: "mesh1", accused: ACCUSED, generation: 1, sequence: 5 };
const obituary = testObituary(accusation, ISSUER, WITNESS);

function populated(): Directory {
  const directory = new Directory({ mesh: "mesh1", self: SELF, hash: testHash });
  directory.setOwn(testSigned({ id: SELF }), 0);
  for (const id of IDS.slice(1)) directory.apply(testSigned({ id, sequence: 5 }), {}, 0);
  directory.takeChanges();
  return directory;
}

test("A burial removes the member, and keeps since when it is dead and who signed", () => {
  const directory = populated();
  directory.bury(obituary, 400, 1_000);
  directory.bury(obituary, 0, 2_000);
  expect(directory.get(ACCUSED)).toBeUndefined();
  expect(directory.takeChanges()).toMatchObject([{ kind: "dead", entry: { id: ACCUSED }, by: [ISSUER, WITNESS] }]);
  expect(directory.departed()).toMatchObject([{ state: "dead", sinceMs: 1_000, by: [ISSUER, WITNESS] }]);
  const tombstone = directory.tombstoneOf(ACCUSED)!;
  expect(tombstone).toMatchObject({ state: "dead", generation: 1, sequence: 5, atMs: 600 });
  expect(tombstoneAnswer(tombstone)).toEqual(obituary.bytes);
  expect([...directory.deadIds()]).toEqual([ACCUSED]);
});

test("A dead member returns with a higher sequence, one that left only with a higher generation", () => {
  const directory = populated();
  directory.bury(obituary, 0, 0);
  expect(directory.apply(testSigned({ id: ACCUSED, sequence: 5 }), {}, 1)).toMatchObject({ kind: "buried" });
  expect(directory.apply(testSigned({ id: ACCUSED, sequence: 6 }), {}, 2).kind).toBe("accepted-new");
  expect(directory.departed()).toEqual([]);
  expect(directory.takeChanges()).toMatchObject([{ kind: "dead" }, { kind: "joined", returned: true }]);
  directory.apply(testSigned({ id: ACCUSED, sequence: 7, status: "leaving" }), {}, 4);
  expect(directory.apply(testSigned({ id: ACCUSED, sequence: 99 }), {}, 5).kind).toBe("buried");
  expect(directory.apply(testSigned({ id: ACCUSED, generation: 2, sequence: 1 }), {}, 7).kind).toBe("accepted-new");
});

test("A suspicion is a mark on a live member", () => {
  const directory = populated();
  expect([ACCUSED, ACCUSED, SELF, STRANGER].map((id) => directory.suspect(id, 1_000))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(directory.get(ACCUSED)).toMatchObject({ state: "alive", suspectedSinceMs: 1_000 });
  expect([directory.sizes().directorySuspected, directory.unsuspectedBeside(ISSUER)]).toEqual([1, 3]);
  const sampled = directory.sample(9, Math.random, () => true);
  expect(sampled.sort()).toEqual(IDS.filter((id) => ![SELF, ACCUSED].includes(id)).sort());
  expect([1, 2].map(() => directory.clearSuspicion(ACCUSED, 3_000))).toEqual([true, false]);
  expect(directory.get(ACCUSED)).not.toHaveProperty("suspectedSinceMs");
  expect(directory.takeChanges().map(({ kind }) => kind)).toEqual(["suspected", "refuted"]);
});

test("A record that was published after the suspicion clears it, and an older one does not", () => {
  const directory = populated();
  directory.suspect(ACCUSED, 1_000);
  directory.apply(testSigned({ id: ACCUSED, sequence: 6 }), { viaSync: true, ageMs: 4_500 }, 5_000);
  expect(directory.isSuspected(ACCUSED)).toBe(true);
  directory.apply(testSigned({ id: ACCUSED, sequence: 7 }), { viaSync: true, ageMs: 2_000 }, 5_000);
  expect(directory.isSuspected(ACCUSED)).toBe(false);
});

test.each([
  ["the side that knows of the death", true],
  ["the other side", false],
])("A sync that %s begins answers the record of a dead member with the obituary", (_, begins) => {
  const [knowing, believing] = [populated(), populated()];
  knowing.bury(obituary, 0, 0);
  const sides = begins ? [knowing, believing] : [believing, knowing];
  const [initiator, responder] = sides.map((directory) => new SyncSession(directory)) as [SyncSession, SyncSession];
  const received: unknown[] = [];
  let outputs = initiator.start();
  for (let turn = 0; outputs.length > 0 && turn < 9; turn++) {
    const reader = turn % 2 === 0 ? responder : initiator;
    outputs = outputs.flatMap((output) => (output.kind === "send" ? reader.handle(output.frame, 1_000) : []));
    for (const output of outputs) {
      expect(output.kind).not.toBe("failed");
      const isBelieving = (reader === responder) === begins;
      if (output.kind === "verify") received.push({ isBelieving, obituaries: output.obituaries });
    }
  }
  expect(received).toEqual([{ isBelieving: true, obituaries: [{ obituary, ageMs: 1_000 }] }]);
});

test("A listener that applies all changes has the same members as the directory, whatever happens", () => {
  const step = fc.record({
    kind: fc.constantFrom("record", "leave", "death", "suspect", "clear"),
    id: fc.nat(5).map(testId),
    version: fc.record({ generation: fc.integer({ min: 1, max: 3 }), sequence: fc.nat(6) }),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const directory = populated();
      const live = new Set(directory.entries().map(({ id }) => id));
      for (const [nowMs, { kind, id, version }] of steps.entries()) {
        if (kind === "record") directory.apply(testSigned({ id, ...version }), {}, nowMs);
        else if (kind === "leave") directory.apply(testSigned({ id, ...version, status: "leaving" }), {}, nowMs);
        else if (kind === "suspect") directory.suspect(id, nowMs);
        else if (kind === "clear") directory.clearSuspicion(id, nowMs);
        else if (id !== SELF) directory.bury(testObituary({ mesh: "mesh1", accused: id, ...version }, SELF), 0, nowMs);
        for (const change of directory.takeChanges()) {
          if (change.kind === "joined") live.add(change.entry.id);
          if (change.kind === "left" || change.kind === "dead") live.delete(change.entry.id);
        }
      }
      const entries = directory.entries();
      expect(new Set(entries.map(({ id }) => id))).toEqual(live);
      expect(live).toContain(SELF);
      expect(directory.sizes().directorySuspected).toBe(
        entries.filter(({ suspectedSinceMs }) => suspectedSinceMs !== undefined).length,
      );
      expect(directory.departed().every(({ entry }) => !live.has(entry.id))).toBe(true);
    }),
  );
});
