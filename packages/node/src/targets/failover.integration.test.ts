/**
 * Tests when a request whose target matches several nodes is retried at another node, and when it is not. In these
 * tests, the node that is chosen first is closing, lacks the handler, has a failing handler, or is dead.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { DirectoryEntry } from "@meshwork/protocol";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { MeshNode, RequestOptions } from "../api/types.js";
import { PeerLiveness, SILENT_MS } from "../mesh/peer-liveness.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { withFailover } from "./failover.js";

/** `lastHeardMs` returns when the node with this id was last heard. */
const livenessOf = (lastHeardMs: (id: string) => number | undefined) =>
  new PeerLiveness({ id: "self", isConnected: () => true, lastHeardMs } as never);
const unheard = livenessOf(() => undefined);

const nodes = new MemoryNodes();
let caller: MeshNode;
let workers: MeshNode[];
beforeAll(async () => {
  caller = await nodes.start("caller");
  workers = [await nodes.start("worker"), await nodes.start("worker")];
  await caller.joined({ type: "worker", count: 2 });
});
afterAll(() => nodes.close());

let count = 0;
/**
 * Sends at least ten requests, and continues until each worker with a handler has received one. `answers` holds each
 * worker's handler.
 */
async function ask(answers: readonly (() => unknown)[], options?: RequestOptions) {
  const operation = `work-${count++}`;
  const calls = workers.map(() => 0);
  workers.forEach((worker, index) => {
    const answer = answers[index];
    if (answer === undefined) return;
    worker.handle(operation, () => {
      calls[index]!++;
      return answer();
    });
  });
  const outcomes: string[] = [];
  const isUnasked = () => calls.some((asked, index) => asked === 0 && answers[index] !== undefined);
  while (outcomes.length < 10 || isUnasked()) {
    const reply = caller.request({ type: "worker" }, operation, "", options);
    outcomes.push(
      await reply.then(
        (reply) => reply.text(),
        (error: MeshError) => `${error.code} ${error.mayHaveRun ?? false}`,
      ),
    );
  }
  return { outcomes: new Set(outcomes), requests: outcomes.length, calls };
}

const works = () => "done";
const fails = (code: "MESH_E_REFUSED" | "MESH_E_OVERLOADED") => () => {
  throw new MeshError(code, "no");
};

describe("If one of two workers", () => {
  test("has no handler, the other one gets the request", async () => {
    expect(await ask([works])).toMatchObject({ outcomes: new Set(["done"]), calls: [10, 0] });
  });

  test("refuses, the caller is told so, because the handler has run", async () => {
    const { outcomes } = await ask([works, fails("MESH_E_REFUSED")]);
    expect(outcomes).toEqual(new Set(["done", "MESH_E_REFUSED true"]));
  });

  test("fails, the request is not repeated even if it may be", async () => {
    const failing = () => {
      throw new Error("broken");
    };
    const { outcomes, requests, calls } = await ask([works, failing], { retry: "idempotent" });
    expect(outcomes).toEqual(new Set(["done", "MESH_E_HANDLER_FAILED true"]));
    expect(calls[0]! + calls[1]!).toBe(requests);
  });
});

test("A node that chose itself runs a slow request once", async () => {
  const [worker, other] = workers as [MeshNode, MeshNode];
  let runs = 0;
  const slow = async () => {
    runs++;
    // A request is retried at another node if the called node has sent no packet for `SILENT_MS`. This handler takes
    // longer than that. A node that calls itself sends no packets, but its request must not be retried.
    await sleep(SILENT_MS + 500);
    return "done";
  };
  for (const node of [worker, other]) node.handle("slow", slow);
  const asked = Array.from({ length: 8 }, () => worker.request({ type: "worker", includeSelf: true }, "slow"));
  expect((await Promise.all(asked)).map((reply) => reply.text())).toEqual(asked.map(() => "done"));
  expect(runs).toBe(asked.length);
});

test.each(["MESH_E_HANDLER_FAILED", "MESH_E_REFUSED"] as const)(
  "A handler that answers with %s ends an idempotent request, although another node may still answer",
  async (code) => {
    const [silent, failing] = [{ id: "silent" }, { id: "failing" }] as DirectoryEntry[];
    const outcome = withFailover({
      first: silent!,
      next: (tried) => (tried.has("failing") ? undefined : failing),
      ask: ({ id }, signal) =>
        id === "failing"
          ? Promise.reject(new MeshError(code, "bad input", { mayHaveRun: true }))
          : new Promise((_, reject) =>
              signal.addEventListener("abort", () => reject(new MeshError("MESH_E_CANCELLED"))),
            ),
      isIdempotent: true,
      liveness: unheard,
      signal: undefined,
    });
    await expect(outcome).rejects.toMatchObject({ code });
  },
);

test("If no worker has a handler, the error says that nothing ran", async () => {
  expect((await ask([])).outcomes).toEqual(new Set(["MESH_E_NO_SUCH_OPERATION false"]));
});

test("A request that timed out may have run", async () => {
  workers[0]?.handle("sleep", () => new Promise(() => {}));
  const reply = caller.request(workers[0]!.name, "sleep", "", { timeoutMs: 20 });
  await expect(reply).rejects.toMatchObject({ code: "MESH_E_TIMEOUT", mayHaveRun: true });
});

describe("Tags", () => {
  test("select nodes, and can change", async () => {
    workers[1]?.setTags({ gpu: "yes" });
    const [found] = await caller.joined({ tags: { gpu: "yes" } });
    expect(found?.id).toBe(workers[1]?.id);
    workers[1]?.handle("render", () => "picture");
    const reply = await caller.request({ tags: { gpu: "yes" } }, "render");
    expect(reply.from.id).toBe(workers[1]?.id);
    workers[1]?.setTags({});
    const gone = caller.request({ type: "worker", tags: { gpu: "yes" } }, "render");
    await expect.poll(() => caller.directory.entries({ tags: { gpu: "yes" } })).toEqual([]);
    await gone.catch(() => {});
    await expect(caller.request({ tags: { gpu: "yes" } }, "render")).rejects.toMatchObject({
      code: "MESH_E_NO_CANDIDATE",
    });
  });

  test.each([
    [{ GPU: "yes" }, "MESH_E_BAD_OPTION"],
    [{ gpu: "\n" }, "MESH_E_BAD_OPTION"],
    [Object.fromEntries(Array.from({ length: 17 }, (_, number) => [`tag${number}`, ""])), "MESH_E_RECORD_TOO_LARGE"],
  ])("%j are refused", (tags, code) => {
    expect(() => caller.setTags(tags)).toThrow(expect.objectContaining({ code }));
  });
});

test("A node that waits for members that never come is told how many came", async () => {
  const joining = caller.joined({ type: "worker", count: 3, timeoutMs: 10 });
  await expect(joining).rejects.toMatchObject({
    code: "MESH_E_NO_CANDIDATE",
    message: expect.stringContaining("2 of 3"),
  });
});

/** Starts a request with failover among three fake nodes, which answer only when the test tells them to. */
function startSilent(more: Partial<Parameters<typeof withFailover>[0]> = {}) {
  const entries = ["a", "b", "c"].map((id) => ({ id })) as DirectoryEntry[];
  const asked = new Map<string, { resolve: (value: string) => void; reject: (error: MeshError) => void }>();
  const outcome = withFailover<string>({
    first: entries[0]!,
    isIdempotent: true,
    liveness: unheard,
    signal: undefined,
    ...more,
    next: (tried) => entries.find(({ id }) => !tried.has(id)),
    ask: ({ id }) => new Promise((resolve, reject) => asked.set(id, { resolve, reject })),
  });
  return { asked, outcome };
}

test("A node that crashed while it ran a job is replaced once", async () => {
  const { asked, outcome } = startSilent({
    liveness: livenessOf((id) => (id === "a" ? undefined : performance.now())),
  });
  await expect.poll(() => [...asked.keys()]).toEqual(["a", "b"]);
  // Node `a` fell silent, so the request already went to `b`. When the attempt at `a` now fails, the request must not
  // also go to `c`.
  asked.get("a")!.reject(new MeshError("MESH_E_UNREACHABLE", "gone", { mayHaveRun: true }));
  await sleep(50);
  expect([...asked.keys()]).toEqual(["a", "b"]);
  asked.get("b")!.resolve("done");
  expect(await outcome).toBe("done");
});

test("A caller that stood still does not take its workers for silent", async () => {
  const heardMs = performance.now();
  const { asked, outcome } = startSilent({ liveness: livenessOf(() => heardMs) });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, SILENT_MS + 200);
  await sleep(400);
  expect([...asked.keys()]).toEqual(["a"]);
  asked.get("a")!.resolve("done");
  expect(await outcome).toBe("done");
});
