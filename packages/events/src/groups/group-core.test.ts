import { expect, test } from "vitest";
import type { CoreJob, GroupEvent } from "./core-types.js";
import { GroupCore } from "./group-core.js";
import { PrefetchWindow } from "./prefetch-window.js";
import { hashOfKey } from "./unread-jobs.js";

const job = (id: string, key?: string): CoreJob => ({ id, key, bytes: 1 });
const joins = (id: string, parallel = 1, running: string[] = [], finished: string[] = []): GroupEvent<CoreJob> => ({
  kind: "joined",
  worker: { id, parallel, retries: 1 },
  running,
  finished,
});

/**
 * Returns a function that passes an input, such as a worker's join, to `core`, and describes each resulting decision as
 * a string.
 */
function wordsOf(core: GroupCore<CoreJob>) {
  return (event: GroupEvent<CoreJob>) =>
    core.handle(event).map((decision) => {
      if (decision.kind === "run") return `${decision.worker} runs ${decision.job.id}, attempt ${decision.attempt}`;
      if (decision.kind === "rest" || decision.kind === "health") return `${decision.kind} ${decision.worker}`;
      return decision.kind === "pause" ? `${decision.job.id} pauses` : `${decision.kind} ${decision.job.id}`;
    });
}

test("jobs with the same key run in order, even if one fails, and free workers share the other jobs", () => {
  const happens = wordsOf(new GroupCore());
  for (const found of [job("1", "a"), job("2", "a"), job("3")])
    expect(happens({ kind: "found", job: found })).toEqual([]);
  expect(happens(joins("x"))).toEqual(["x runs 1, attempt 1"]);
  expect(happens(joins("y"))).toEqual(["y runs 3, attempt 1"]);
  expect(happens({ kind: "failed", worker: "x", id: "1", error: "no tea" })).toEqual(["1 pauses"]);
  // The retry waits for the worker that has not failed the job.
  expect(happens({ kind: "due", id: "1" })).toEqual([]);
  expect(happens({ kind: "done", worker: "y", id: "3" })).toEqual(["done 3", "y runs 1, attempt 2"]);
  expect(happens({ kind: "failed", worker: "y", id: "1", error: "no tea" })).toEqual(["dead-letter 1"]);
  expect(happens({ kind: "stored", id: "1" })).toEqual(["x runs 2, attempt 1"]);
});

test("a job stays with a disconnected worker, and moves to another worker once the first is gone", () => {
  const happens = wordsOf(new GroupCore());
  happens({ kind: "found", job: job("1") });
  expect(happens(joins("x"))).toEqual(["x runs 1, attempt 1"]);
  expect([...happens(joins("y")), ...happens({ kind: "lost", worker: "x" })]).toEqual([]);
  expect(happens(joins("x", 1, ["1"]))).toEqual([]);
  expect(happens({ kind: "gone", worker: "x" })).toEqual(["y runs 1, attempt 2"]);
});

test("a job that crashes every worker is dead-lettered, and a job that ran beside it gets done", () => {
  const core = new GroupCore();
  const happens = wordsOf(core);
  happens({ kind: "found", job: job("bad") });
  happens({ kind: "found", job: job("good") });
  const decisions: string[] = [];
  for (let life = 0; life < 8; life++) {
    const now = [...happens({ kind: "due", id: "bad" }), ...happens(joins(`${life}`, 2))];
    const hasBad = () => now.some((line) => line.includes("runs bad"));
    if (!hasBad()) now.push(...happens({ kind: "done", worker: `${life}`, id: "good" }));
    if (hasBad()) now.push(...happens({ kind: "gone", worker: `${life}` }));
    decisions.push(...now);
  }
  expect(decisions).toContain("dead-letter bad");
  expect(decisions.join("; ")).toContain("done good");
});

test("a new leader waits for the previous leader's workers, which report their running and finished jobs", () => {
  const core = new GroupCore({ awaited: ["x", "y"] });
  const happens = wordsOf(core);
  expect([1, 2, 3, 4].flatMap((id) => happens({ kind: "found", job: job(`${id}`) }))).toEqual([]);
  expect(happens(joins("x", 2, ["1"], ["2"]))).toEqual(["done 2"]);
  expect(happens({ kind: "gone", worker: "y" })).toEqual(["x runs 3, attempt 1"]);
  expect([core.size, core.running]).toEqual([3, 2]);
});

test("a job that a worker still runs occupies its slot, although another worker has got that job", () => {
  const happens = wordsOf(new GroupCore());
  const worker = { id: "x", parallel: 1, retries: 1, window: new PrefetchWindow({ nowMs: () => 0 }, 1, 0) };
  for (const id of ["1", "2"]) happens({ kind: "found", job: job(id) });
  expect(happens(joins("y"))).toEqual(["y runs 1, attempt 1"]);
  expect(happens({ kind: "joined", worker, running: ["1"], finished: [] })).toEqual([]);
  expect(happens({ kind: "failed", worker: "x", id: "1", error: "no tea" })).toEqual(["x runs 2, attempt 1"]);
});

test.each<[string, GroupEvent<CoreJob>]>([
  ["ends", { kind: "done", worker: "x", id: "1" }],
  ["loses its worker", { kind: "gone", worker: "x" }],
  ["is no longer reported", joins("x", 0)],
])("a running job that the leader has not read holds only its own key back, until it %s", (_, end) => {
  const happens = wordsOf(new GroupCore());
  const worker = { id: "x", parallel: 0, retries: 1 };
  happens({ kind: "joined", worker, running: ["1"], keyHashes: [hashOfKey("a")], finished: [] });
  for (const found of [job("2", "a"), job("3", "b")]) happens({ kind: "found", job: found });
  expect(happens(joins("y", 3))).toEqual(["y runs 3, attempt 1"]);
  expect(happens(end)).toEqual(["y runs 2, attempt 1"]);
});
