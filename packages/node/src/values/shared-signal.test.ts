import { setImmediate as nextTurn } from "node:timers/promises";
import { checkedSignal } from "@meshwork/events/values";
import { expect, onTestFinished, test } from "vitest";
import { deadlineOf, within } from "../timers/shared-timer.js";

test("many calls with one signal cause no warning of a leak", async () => {
  const warnings: Error[] = [];
  const onWarning = (warning: Error) => void warnings.push(warning);
  process.on("warning", onWarning);
  onTestFinished(() => void process.off("warning", onWarning));
  const end = new AbortController();
  const calls = Array.from({ length: 20 }, () => {
    const signal = checkedSignal(end.signal);
    return within(deadlineOf({ operation: "wait", timeoutMs: 60_000, signal }), new Promise(() => {}), "no answer");
  });
  await nextTurn();
  end.abort();
  await Promise.allSettled(calls);
  expect(warnings).toEqual([]);
});
