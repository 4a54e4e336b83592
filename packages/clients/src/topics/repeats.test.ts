import { encodeEvent } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { headerOf, type Progress, Repeats } from "./repeats.js";

const name = { client: "till", name: "order 1" };
const body = Buffer.from("tea");

test("the names of events that come back after a restored backup are known again", async () => {
  let [onRestored, events] = [() => {}, [] as Uint8Array[]];
  const repeats = new Repeats();
  const topic = {
    key: "m/sales",
    onOwnEventsRestored: (listener: () => void) => {
      onRestored = listener;
      return () => {};
    },
    async *ownEvents() {
      for (const [n, event] of events.entries()) yield { name: { incarnation: "a", n: n + 1 }, event };
    },
  };
  const linesOf = () => repeats.inTurn(topic, name, async ({ lines }: Progress) => lines);
  expect(await linesOf()).toBe(0);
  events = [encodeEvent({ headers: { "idempotency-key": headerOf(name) }, body })];
  onRestored();
  expect(await linesOf()).toBe(1);
});
