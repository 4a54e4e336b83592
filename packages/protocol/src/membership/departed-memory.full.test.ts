/**
 * Measures the memory needed to remember departed members for a day. A single stray reference could keep a member's
 * whole record (2.7 kB) alive.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { Random } from "../testing/random.js";
import { Membership } from "./membership.js";
import type { MembershipEvent, MembershipOutput } from "./membership-events.js";
import { Driven } from "./testing/clock.js";
import { testHash, testId, testRecord } from "./testing/records.js";
import { testObituary, testSignedBy, testSigner } from "./testing/signatures.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

const SELF = testId(0);
const [ISSUER, WITNESS, ...OTHERS] = [1, 2, 3, 4, 5].map((number) => testId(1_000_000 + number)) as [string, string];
const NEIGHBORS = [ISSUER, WITNESS, ...OTHERS];
/**
 * The number of members that depart in the test. It is below the directory's limits, so every departed member is
 * remembered.
 */
const DEPARTED = 250;
/** A run with this small number of departed members measures the baseline memory of the membership state machine. */
const FEW = 50;
const MESHES = 4;
const STEP_MS = 10_000;

/**
 * The number of garbage collections before the heap is measured. After ten, the heap's size is stable: the code is
 * compiled, and weakly held objects are gone.
 */
const COLLECTIONS = 10;

function heapBytes(): number {
  for (let round = 0; round < COLLECTIONS; round++) collectGarbage();
  return process.memoryUsage().heapUsed;
}

/**
 * Returns how much the heap shrinks when these meshes are released. Measuring the heap's growth instead would also
 * count the code that V8 compiles during the run.
 */
function heldBytes(held: Mesh[]): number {
  const before = heapBytes();
  held.length = 0;
  return before - heapBytes();
}

function member(): Membership {
  const { id: _, mesh, ...described } = testRecord();
  return new Membership({
    mesh,
    self: SELF,
    role: "member",
    hash: testHash,
    random: new Random(1).next,
    verify: () => true,
    lastHeardMs: () => undefined,
    own: {
      bootNonce: "0011223344556677",
      generation: 1,
      nextGeneration: (atLeast) => atLeast,
      describe: () => described,
      sign: testSigner(SELF),
      unpublishable: (error) => {
        throw error;
      },
    },
  });
}

class Mesh {
  readonly machine = member();
  readonly #driven = new Driven<MembershipEvent, MembershipOutput>(this.machine, { kind: "tick" });

  constructor() {
    this.#driven.hand({ kind: "boot" });
  }

  /** `count` members join and depart, one after another. */
  depart(how: "left" | "dead", count: number): this {
    for (let number = 1; number <= count; number++) {
      this.#driven.runTo(number * STEP_MS);
      for (const id of [ISSUER, WITNESS]) this.#broadcast(testSignedBy({ id, sequence: number }).bytes);
      const id = testId(number);
      this.#broadcast(testSignedBy({ id, neighbors: NEIGHBORS }).bytes);
      const accusation = { mesh: "mesh1", accused: id, generation: 1, sequence: 1 };
      if (how === "left") this.#broadcast(testSignedBy({ id, sequence: 2, status: "leaving" }).bytes);
      else this.#broadcast(testObituary(accusation, ISSUER, WITNESS).bytes);
      this.#driven.outputs.splice(0);
    }
    return this;
  }

  #broadcast(content: Uint8Array): void {
    this.#driven.hand({ kind: "broadcast", content, deliveredBy: ISSUER });
  }
}

test.each(["left", "dead"] as const)("who is remembered as %s costs about a kilobyte of heap", (how) => {
  const meshesOf = (count: number) => Array.from({ length: MESHES }, () => new Mesh().depart(how, count));
  const many = meshesOf(DEPARTED);
  const few = meshesOf(FEW);
  const { directoryTombstones, directoryDepartures } = many[0]?.machine.sizes() ?? {};
  expect([directoryTombstones, directoryDepartures]).toEqual([DEPARTED, DEPARTED]);
  const eachBytes = (heldBytes(many) - heldBytes(few)) / (MESHES * (DEPARTED - FEW));
  expect(eachBytes).toBeLessThan(1_200);
});
