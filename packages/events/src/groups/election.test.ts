import { expect, test } from "vitest";
import type { EventsHost, Members } from "../host.js";
import { fateOf, newWorkerName } from "./election.js";

const membersWith = (generation: number) =>
  ({
    byId: (id: string) => (id === "worker" ? { record: { generation } } : undefined),
    hasDeparted: (id: string) => id === "dead",
  }) as unknown as Members;

/** Returns the name of a new worker on a node of this generation. */
const workerName = (generation: number) =>
  newWorkerName({
    self: { id: "worker" },
    members: membersWith(generation),
    random: { bytes: (length: number) => new Uint8Array(length) },
  } as unknown as EventsHost);

test("a worker is gone when its node has restarted, or is known to be dead", () => {
  const fate = (node: string, generation: number) => fateOf(membersWith(3), { node, name: workerName(generation) });
  expect([fate("worker", 2), fate("worker", 3), fate("worker", 4)]).toEqual(["ended", "alive", "alive"]);
  // A node that is not in the directory is not treated as departed, because it may merely be cut off from the network.
  expect([fate("dead", 1), fate("unknown", 1)]).toEqual(["departed", "unknown"]);
});
