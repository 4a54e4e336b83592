import { MeshError } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { follow } from "./follow.js";

const LOST = new MeshError("MESH_E_PEER_LOST", "the keeper is gone");
const REFUSAL = new MeshError("MESH_E_NOT_ADMITTED", "this node may not read");
const THROWN = new Error("onBatch has failed");
const ABORT_AT_MS = 2_500;

function positionAfter(n: number): Position {
  const position = new Position();
  position.add("writer", "incarnation", 1, n);
  return position;
}

/**
 * One step of a scripted read. In a step, the read yields a batch of event numbers, throws an error, or ends. A read
 * that runs out of steps waits until the test aborts it.
 */
type Step = readonly number[] | Error | "ends" | "throws at the abort";

interface Case {
  readonly rule: string;
  readonly reads: readonly (readonly Step[])[];
  readonly after?: number;
  /** `onBatch` throws the first time that it gets this event. */
  readonly throwsAt?: number;
  readonly retriesRefusals?: boolean;
  readonly story: readonly string[];
}

test.each<Case>([
  {
    rule: "follow passes on each batch until its signal aborts",
    reads: [[[1, 2], [3]]],
    story: ["0: reads after 0", "0: gets 1,2", "0: gets 3", "2500: resolves"],
  },
  {
    rule: "follow waits after a failed read, and resumes after the last finished batch",
    reads: [[[1], [2, 3], LOST], [[4]]],
    story: [
      "0: reads after 0",
      "0: gets 1",
      "0: gets 2,3",
      "0: MESH_E_PEER_LOST",
      "1000: reads after 3",
      "1000: gets 4",
      "2500: resolves",
    ],
  },
  {
    rule: "follow resumes at the position of its query if no batch has finished",
    after: 7,
    reads: [[LOST], []],
    story: ["0: reads after 7", "0: MESH_E_PEER_LOST", "1000: reads after 7", "2500: resolves"],
  },
  {
    rule: "follow reads a batch again if onBatch has thrown",
    reads: [[[1], [2, 3], [4]], [[2, 3]]],
    throwsAt: 3,
    story: [
      "0: reads after 0",
      "0: gets 1",
      "0: gets 2,3",
      "0: onBatch has failed",
      "1000: reads after 1",
      "1000: gets 2,3",
      "2500: resolves",
    ],
  },
  {
    rule: "follow also waits and resumes if a read ends without an error",
    reads: [[[1], "ends"], []],
    story: ["0: reads after 0", "0: gets 1", "1000: reads after 1", "2500: resolves"],
  },
  {
    rule: "a refusal ends follow",
    reads: [[[1], REFUSAL]],
    story: ["0: reads after 0", "0: gets 1", "0: rejects with MESH_E_NOT_ADMITTED"],
  },
  {
    rule: "follow resumes after a refusal if the caller has set retriesRefusals",
    reads: [[[1], REFUSAL], [[2]]],
    retriesRefusals: true,
    story: [
      "0: reads after 0",
      "0: gets 1",
      "0: MESH_E_NOT_ADMITTED",
      "1000: reads after 1",
      "1000: gets 2",
      "2500: resolves",
    ],
  },
  {
    rule: "an abort during the back-off ends follow at once",
    reads: [["ends"], ["ends"], ["ends"]],
    story: ["0: reads after 0", "1000: reads after 0", "2000: reads after 0", "2500: resolves"],
  },
  {
    rule: "follow reports no error that comes after the abort",
    reads: [["throws at the abort"]],
    story: ["0: reads after 0", "2500: resolves"],
  },
])("$rule", async ({ reads, after, throwsAt, retriesRefusals = false, story }) => {
  const clock = new VirtualClock();
  const end = new AbortController();
  const told: string[] = [];
  const tell = (what: string) => void told.push(`${clock.nowMs()}: ${what}`);
  const nameOf = (error: unknown) => (error instanceof MeshError ? error.code : (error as Error).message);
  const aborted = clock.sleep(ABORT_AT_MS).then(() => end.abort());
  const remaining = [...reads];
  async function* read(query: ReadQuery): AsyncGenerator<ReadEvent[]> {
    tell(`reads after ${query.after?.count ?? 0}`);
    for (const step of remaining.shift()!) {
      if (step === "ends") return;
      if (step === "throws at the abort") throw await aborted.then(() => REFUSAL);
      if (step instanceof Error) throw step;
      yield step.map((n) => ({ n, reached: positionAfter(n) }) as ReadEvent);
    }
    await aborted;
  }
  let hasThrown = false;
  const onBatch = (events: readonly ReadEvent[]) => {
    tell(`gets ${events.map(({ n }) => n)}`);
    if (hasThrown || !events.some(({ n }) => n === throwsAt)) return;
    hasThrown = true;
    throw THROWN;
  };
  const query = { signal: end.signal, after: after === undefined ? undefined : positionAfter(after) };
  const options = {
    clock,
    onError: (error: unknown) => tell(nameOf(error)),
    ...(retriesRefusals && { retriesRefusals }),
  };
  const following = follow({ read }, query, onBatch, options).then(
    () => tell("resolves"),
    (error) => tell(`rejects with ${nameOf(error)}`),
  );
  await clock.runUntil(following, 10_000);
  expect(told).toEqual(story);
});

test("follow does not read if its signal has already aborted", async () => {
  const read = () => expect.fail("follow has read the topic");
  const errors: unknown[] = [];
  const options = { clock: new VirtualClock(), onError: (error: unknown) => void errors.push(error) };
  await follow({ read }, { signal: AbortSignal.abort() }, () => {}, options);
  expect(errors).toEqual([]);
});

test("follow gets each event of its key once, although onBatch throws and the keeper restarts", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    const till = mesh.start("till");
    const end = new AbortController();
    const texts: string[] = [];
    const failures = [THROWN];
    const onBatch = (events: readonly ReadEvent[]) => {
      if (texts.length > 0 && failures.length > 0) throw failures.pop();
      texts.push(...events.map(({ text }) => text()));
    };
    const query = { key: "berlin", signal: end.signal };
    const following = follow(till.events.topic("sales"), query, onBatch, { clock: till.host.clock });
    await office.append("sales", "tea", { key: "berlin" });
    await mesh.until(() => texts.length === 1);
    await office.append("sales", "salt", { key: "paris" });
    await office.append("sales", "milk", { key: "berlin" });
    await mesh.until(() => texts.length === 2);
    office.crash();
    await mesh.start("office").append("sales", "rice", { key: "berlin" });
    await mesh.until(() => texts.length >= 3);
    end.abort();
    await following;
    expect([texts, failures]).toEqual([["tea", "milk", "rice"], []]);
  }));
