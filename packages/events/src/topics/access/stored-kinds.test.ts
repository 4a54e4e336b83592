/** One table of cases for `classify`, and for the checks that look at stored events. */
import type { Log } from "@meshwork/log";
import { encodeEvent, type Rule, type TopicKind } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { eventually } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import { appendTo } from "../topic.js";
import { holdsFailedEvents } from "./stored-kinds.js";

type Step = (node: VirtualNode, mesh: VirtualMesh) => Promise<unknown>;

interface Case {
  readonly name: string;
  readonly when: string;
  readonly rules?: readonly Rule[];
  /** The topic of the node's own hub. */
  readonly hub?: string;
  /** Stores the events that exist before the rules are signed. By default, a program appends to the topic. */
  readonly steps?: readonly Step[];
  /** The answer of `classify`. */
  readonly is: readonly [kind: TopicKind, owner?: string];
  /** The kind in the node's figures. By default, it is the kind of `classify`. Null if the figures have none. */
  readonly reported?: TopicKind | null;
  /** The answer of `holdsFailedEvents`, which is false by default. Null stands for an empty log. */
  readonly holdsFailed?: true | null;
  /** Whether programs may not append. For a name of dead letters under a rule, this is the answer of `hasGroup`. */
  readonly isClosed?: true;
}

const LETTERS = "sales.fraud.failed";
const program =
  (topic: string, headers: Record<string, string> = {}): Step =>
  (node) =>
    node.append(topic, "tea", { key: "k", headers });
const hubMessage: Step = (node) =>
  appendTo(node.events.topic("plant"), encodeEvent({ body: Buffer.of(1), key: "oven", headers: { mqtt: "{}" } }));
const failedJob: Step = async (node, mesh) => {
  await node.append("sales", "tea");
  await node.work("sales", { group: "fraud", retries: 0 }, () => Promise.reject(new Error("no tea")));
  await eventually(mesh, async () => expect((await node.events.topic(LETTERS).position()).count).toBe(1));
};
const idleGroup: Step = async (node, mesh) => {
  await node.append("sales", "tea");
  await node.work("sales", { group: "fraud" }, () => {});
  await mesh.sleep(10_000);
};
const ruleOf = (topic: string, more?: Partial<Rule>): Rule[] => [{ topic, days: 30, ...more }];

const ORDINARY = ["web", "web.sessions", "web.retained", "web.progress", "web.sites", "payments.failed", "mesh.notes"];
// biome-ignore format: a table
const CASES: readonly Case[] = [
  ...ORDINARY.map((name): Case => ({ name, when: "a program uses it", is: ["ordinary"] })),
  ...ORDINARY.map((name): Case => ({ name, when: "all topics have a rule", rules: ruleOf("*"), is: ["ordinary"] })),
  { name: "web.sessions", when: "the node's hub has another topic", hub: "plant", is: ["ordinary"] },
  { name: "mesh.sites", when: "it is well", steps: [], is: ["roster"], reported: null, holdsFailed: null, isClosed: true },
  { name: "mesh.groups.sales", when: "nothing has a rule", is: ["progress", "sales"], reported: null },
  { name: `mesh.groups.${LETTERS}`, when: "nothing has a rule", is: ["progress", LETTERS], reported: null },

  { name: "devices.sessions", when: "the node is no hub", is: ["sessions", "devices"] },
  { name: "devices.retained", when: "the node is no hub", is: ["retained", "devices"] },
  { name: "plant.sessions", when: "the node's hub uses plant", hub: "plant", is: ["sessions", "plant"] },
  { name: "plant.retained", when: "a rule names hubs", rules: ruleOf("plant", { isMqtt: true }), is: ["retained", "plant"], isClosed: true },
  { name: "plant.sessions", when: "plant has a hub's message", steps: [hubMessage, program("plant.sessions")], is: ["ordinary"], reported: "sessions" },
  { name: "plant.sessions", when: "a program imitates a hub", steps: [program("plant", { mqtt: "{}" }), program("plant.sessions")], is: ["ordinary"] },

  { name: LETTERS, when: "an event has failed", steps: [failedJob], is: ["dead-letters", "sales"], holdsFailed: true },
  { name: LETTERS, when: "an event has failed under a rule", rules: ruleOf("sales"), steps: [failedJob], is: ["dead-letters", "sales"], holdsFailed: true, isClosed: true },
  { name: LETTERS, when: "an event has failed under its own rule", rules: ruleOf(LETTERS), steps: [failedJob], is: ["ordinary"], reported: "dead-letters", holdsFailed: true },
  { name: LETTERS, when: "its group has no failures", rules: ruleOf("sales"), steps: [idleGroup], is: ["dead-letters", "sales"], reported: null, holdsFailed: null, isClosed: true },
  { name: LETTERS, when: "sales has no such group", rules: ruleOf("sales"), is: ["dead-letters", "sales"], reported: "ordinary" },
  { name: LETTERS, when: "a program imitates a leader", steps: [program(LETTERS, { "failed-event": "1" })], is: ["dead-letters", "sales"], reported: "ordinary" },
  { name: LETTERS, when: "only a pattern has a rule", rules: ruleOf("sales.*"), is: ["ordinary"] },
];

test.each(CASES)("the kind of $name, if $when", ({ name, rules = [], hub, steps, is: [kind, owner], ...expected }) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const office = mesh.start("office", { keep: name === "mesh.sites" ? ["*"] : ["*", name], mqttTopic: hub });
    for (const step of steps ?? [program(name)]) await step(office, mesh);
    mesh.signRules(rules, "office");
    const topic = office.events.topic(name);
    const { reported = kind, holdsFailed = false, isClosed = false } = expected;
    expect({
      kind: topic.kind,
      owner: topic.owner,
      reported: (await office.events.figures()).find((figures) => figures.topic === name)?.kind ?? null,
      holdsFailed: (await holdsFailedEvents((await topic.gate()) as Log)) ?? null,
      refusal: await office.append(name, "more").then(
        () => undefined,
        ({ code }) => code,
      ),
    }).toEqual({
      ...{ kind, owner: owner && `shop/${owner}`, reported, holdsFailed },
      refusal: isClosed ? "MESH_E_NOT_ADMITTED" : undefined,
    });
  }),
);
