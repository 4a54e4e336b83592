import { expect, test } from "vitest";
import { callOf } from "../../test/harness.js";
import { slowCalls } from "./message-log.js";
import { TraceStore } from "./trace-store.js";

const [from, to] = ["mesh1.shop.aaaaaa", "mesh1.payment.bbbbbb"];

/**
 * Returns a store with `ok` successful calls followed by `failed` failed calls, stored one millisecond apart. The
 * failed calls took less time than the successful calls.
 */
function stored(ok: number, failed: number): TraceStore {
  let nowMs = 0;
  const store = new TraceStore({ nowMs: () => nowMs, onMessage: () => {} });
  for (let at = 0; at < ok + failed; at += 1) {
    const isFailed = at >= ok;
    const [sent, received] = callOf(from!, to!, "pay", isFailed);
    const error = { statusCode: 2, statusMessage: `disk ${at} on fire` };
    store.add([
      { ...sent, endMs: sent.startMs + (isFailed ? 1 : 300 + at) },
      { ...received, ...(isFailed && error) },
    ]);
    nowMs += 1;
  }
  return store;
}

const listed = (store: TraceStore, limit: number) =>
  slowCalls(store.newestFirst(), { from: "mesh1.shop", to: "mesh1.payment" }, limit, 1_000).map(
    ({ error, durationMs }) => error ?? durationMs,
  );

test("failed calls come first, the newest with its error's text, and leave half of the places to the slowest ones", () => {
  expect(listed(stored(30, 10), 4)).toEqual(["disk 39 on fire", "disk 38 on fire", 329, 328]);
  expect(listed(stored(1, 10), 4)).toEqual(["disk 10 on fire", "disk 9 on fire", "disk 8 on fire", 300]);
  expect(listed(stored(3, 1), 4)).toEqual(["disk 3 on fire", 302, 301, 300]);
});
