import { topicControl } from "@meshwork/node/parts";
import { expect, test } from "vitest";
import { groupCommandIn, runGroupCommand } from "./topic-group-changes.js";
import { showTopic } from "./topic-status.js";

test("says nothing about a topic whose keepers do not answer, except who they are", async () => {
  const entry = { id: "a".repeat(64), name: "home.hub.aaaaaa", record: { keeps: ["devices"] } };
  const node = {
    mesh: "home",
    observes: [],
    stats: () => ({}),
    directory: { entries: () => [entry] },
    request: () => Promise.reject(new Error("no answer in time")),
  };
  const [out, err] = [[], []];
  const io = { out: (text) => out.push(text), err: (text) => err.push(text), columns: 100 };
  await showTopic({ io }, node, "home", "devices", {});
  expect({ out, err }).toEqual({
    out: ["no keeper of devices has answered\n"],
    err: ["no answer from home.hub.aaaaaa\n"],
  });
  await showTopic({ io }, node, "home", "devices", { json: true });
  expect(JSON.parse(out[1])).toMatchObject({ groups: [], areGroupsUnknown: true });
  const control = topicControl({ node, mesh: "home", topic: "devices" });
  await expect(control.status()).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
  await expect(control.retry("fraud")).rejects.toThrow("no keeper of devices has answered");
});

test("lists a Kafka group by its own name, and leaves its offsets to Kafka's tool", async () => {
  const figures = { name: "kafka-billing-1", kind: "reader", done: 4, running: 0, waiting: 6, failed: 0, members: 0 };
  const kafka = { group: "billing", topic: "Sales", node: "home.hub.bbbbbb", isConstant: true, isServed: true };
  // The first keeper runs an earlier version.
  const groupsAt = { a: [{ ...figures, idleMs: 0 }], b: [{ ...figures, idleMs: 0, kafka }] };
  const entries = ["a", "b"].map((id) => ({ id: id.repeat(64), name: id, record: { keeps: ["sales"] } }));
  const statusOf = (id) => ({ keeps: true, bytes: 0, waiting: 0, position: "", groups: groupsAt[id[0]] });
  const node = {
    mesh: "home",
    observes: [],
    stats: () => ({}),
    directory: { entries: () => entries },
    request: async (id) => ({ json: () => statusOf(id) }),
  };
  const out = [];
  const io = { out: (text) => out.push(text), err: () => {}, columns: 120 };
  await showTopic({ io }, node, "home", "sales", {});
  expect(out.join("")).toMatch(/billing \(Kafka at home.hub.bbbbbb\) +4 +0 +6 /);
  const run = (flags) => runGroupCommand({ io }, node, "home", groupCommandIn("sales", flags));
  const refusal = (hint) => ({ code: "MESH_E_REFUSED", hint: expect.stringContaining(hint) });
  await expect(run({ forget: "billing" })).rejects.toMatchObject(refusal("--group billing --delete"));
  await expect(run({ rewind: "billing", since: { atMs: Date.UTC(2026, 11, 22) } })).rejects.toMatchObject(
    refusal("--topic Sales --reset-offsets --to-datetime 2026-12-22T00:00:00.000Z --execute"),
  );
});
