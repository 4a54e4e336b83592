import { VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { ReceivedMessages } from "./received-messages.js";

test("the search for resent messages ends when the hub stops, although events may still come back", async () => {
  const stopping = new AbortController();
  let checks = 0;
  const topic = {
    onOwnEventsRestored: () => () => {},
    ownEvents: () => [],
    lastAbsentOwnEvent: async () => 0,
    mayRegainOwnEvents: async () => {
      stopping.abort();
      if (++checks > 100) throw new Error("the search spins");
      return true;
    },
  };
  const received = new ReceivedMessages({ topic, clock: new VirtualClock(), signal: stopping.signal });
  await expect(received.recall({ clientId: "meter", received: new Map() })).rejects.toThrow("aborted");
});
