import { expect, test } from "vitest";
import { monotonicMs } from "../clock.js";
import type { NoteOutcome } from "./agent-protocol.js";
import { ClusterNode } from "./cluster-node.js";
import { harmlessProcesses } from "./testing/harmless.js";

/** A fake node whose reports are supplied by the test. */
class StubNode extends ClusterNode {
  constructor() {
    const process = { slot: "s1", mesh: "mesh1", type: "broker", observes: [], state: "ready", shared: false };
    const identity = { pid: 1, id: "a", name: "mesh1.broker.a" };
    super({ ...process, ...identity }, { list: async () => [], ...harmlessProcesses }, "");
  }

  say(notes: readonly NoteOutcome[]): void {
    this.told({ changes: [], notes, events: [] });
  }
}

test("outcomes of messages that were sent before `forget` are ignored", () => {
  const node = new StubNode();
  const before = monotonicMs();
  node.say([{ kind: "failed", to: "b", code: "MESH_E_TIMEOUT", sentAtMs: before }]);
  expect(node.notes).toHaveLength(1);
  node.forget();
  node.say([
    { kind: "failed", to: "b", code: "MESH_E_TIMEOUT", sentAtMs: before },
    { kind: "acknowledged", to: "b", note: "1", sentAtMs: before },
  ]);
  expect(node.notes).toEqual([]);
  const after: NoteOutcome = { kind: "acknowledged", to: "b", note: "2", sentAtMs: monotonicMs() };
  node.say([after]);
  expect(node.notes).toEqual([after]);
});
