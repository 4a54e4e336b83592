import { expect, test } from "vitest";
import { describeNetwork } from "./network-report.js";

const member = (isOnThisMachine, roundTripMs) => ({
  id: "ab".repeat(32),
  addresses: ["192.0.2.1:4711"],
  isOnThisMachine,
  roundTripMs,
});
const relay = (isOnThisMachine, latencyMs) => ({ url: "http://192.0.2.1:3340/", isOnThisMachine, latencyMs });
const [here, stoppedHere, elsewhere, silent] = [member(true, 3), member(true), member(false, 20), member(false)];

test.each([
  ["can take part", [elsewhere, silent], []],
  ["can take part", [elsewhere], [], "same-port"],
  ["Run a relay", [elsewhere], [relay(true, 1)], "port-per-destination"],
  ["These members run on this machine", [here], [relay(true, 1)]],
  ["These members run on this machine", [stoppedHere], [relay(true, 1)]],
  ["Ask a member with a public address", [here, silent], [relay(true, 1)]],
  ["Nodes here can work through the relay", [here, silent], [relay(false, 20)]],
  ["Ask a member with a public address", [silent], [relay(false)]],
  ["No relay answers", [], [relay(false)]],
])("%s: %j", (verdict, members, relays, translation = "unknown") => {
  const text = describeNetwork({ members, relays, publicAddresses: [], translation });
  expect(text.trimEnd().split("\n").at(-1)).toContain(verdict);
});
