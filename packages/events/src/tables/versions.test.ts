import { expect, test } from "vitest";
import { Versions } from "./versions.js";

const change = (n: number) => ({
  key: `k${n}`,
  id: `${"a".repeat(64)}/${"b".repeat(12)}/${n}`,
  changedAtMs: 0,
  text: "1",
});

test("each content has its own version, whatever the order of its changes", () => {
  const [forwards, backwards] = [new Versions(), new Versions()];
  const seen = [forwards.current];
  for (let n = 1; n <= 50_000; n++) {
    forwards.count(1, change(n));
    backwards.count(1, change(50_001 - n));
    seen.push(forwards.current);
  }
  expect([new Set(seen).size, backwards.current]).toEqual([seen.length, forwards.current]);
  expect(forwards.keysSince(seen.at(-3)!)).toEqual(["k49999", "k50000"]);
  expect(forwards.keysSince(seen[1]!)).toBeUndefined();
});
