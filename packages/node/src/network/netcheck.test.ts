import { expect, test } from "vitest";
import { translationOf } from "./netcheck.js";

const BOUND = ["0.0.0.0:5000", "[::]:5001"];
const [A, B] = ["203.0.113.1", "203.0.113.2"];

test.each([
  ["none", [["192.0.2.1:5000", A]]],
  [
    "same-port",
    [
      ["198.51.100.1:7000", A],
      ["198.51.100.1:7000", B],
    ],
  ],
  [
    "port-per-destination",
    [
      ["198.51.100.1:7000", A],
      ["198.51.100.1:7001", B],
    ],
  ],
  [
    "port-per-destination",
    [
      ["198.51.100.1:7000", A],
      ["198.51.100.1:7001", A],
    ],
  ],
  ["unknown", [["198.51.100.1:7000", A]]],
  ["unknown", []],
  // Two members see this node at the same public port, but these two members share one IP address. The router might use
  // another port for another destination address, so the kind of NAT stays unknown.
  [
    "unknown",
    [
      ["198.51.100.1:7000", A],
      ["198.51.100.1:7000", A],
    ],
  ],
  // One member is in the local network, and the other is beyond the router.
  [
    "unknown",
    [
      ["192.0.2.1:5000", "192.0.2.9"],
      ["198.51.100.1:7000", A],
    ],
  ],
])("address translation: %s of %j", (expected, seen) => {
  const sightings = seen.map(([seenAt, ...by]) => ({ seenAt, by }));
  expect(translationOf(sightings, BOUND, ["192.0.2.1"])).toBe(expected);
});
