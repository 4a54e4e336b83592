import { expect, test } from "vitest";
import { isOperationName } from "../names.js";
import { Random } from "../testing/index.js";
import { classifyName, groupsTopicOf, isLocalTopic, keepsTopic, localTopicOf } from "./companions.js";
import { isKafkaName, kafkaNameOf, meshNameOf, typedTopicOf } from "./kafka-names.js";

const LONG = "wordcount-application-KSTREAM-AGGREGATE-STATE-STORE-0000000002-changelog";

// Logs are stored under these names, so they must never change.
test("the mesh's names of Kafka's topics are fixed", () => {
  const names = ["sales", "shop.public.Items", "_schemas", "mesh.sites", "Mesh.groups.sales", "Sales.retained", LONG];
  expect(names.map(meshNameOf)).toMatchInlineSnapshot(`
    [
      "sales",
      "shop.public.items--gfiu1kw",
      "k_schemas--qg4u1",
      "kmesh.sites--n5du1",
      "kmesh.groups.sales--ipp43",
      "sales.retained--fnqr2",
      "wordcount-application-kstream-aggregat--oznqb0z0sa59",
    ]
  `);
});

test("each Kafka name gets its own ordinary topic, from which a short name can be restored", () => {
  const random = new Random(1);
  const parts = [
    "mesh.",
    "Mesh.",
    "groups.",
    "sites",
    "k",
    "K",
    "_",
    "-",
    ".",
    "--",
    "Items",
    "a",
    "7",
    ".failed",
    LONG,
  ];
  const byTopic = new Map<string, string>();
  for (let round = 0; round < 1_000; round++) {
    const name = Array.from({ length: 1 + random.int(5) }, () => random.pick(parts)).join("");
    if (!isKafkaName(name)) continue;
    const topic = meshNameOf(name);
    const isOrdinary = topic === name || classifyName(topic).kind === "ordinary";
    const isRestored = name.length > 48 || kafkaNameOf(topic) === name;
    if (!isOperationName(topic) || topic.startsWith("mesh.") || !isOrdinary || !isRestored) expect.fail(name);
    expect(byTopic.get(topic) ?? name).toBe(name);
    byTopic.set(topic, name);
  }
});

test.each(["orders--archive", "orders--v2024", meshNameOf(LONG)])("%s keeps its name in Kafka", (topic) => {
  expect(kafkaNameOf(topic)).toBe(topic);
});

test("an operator may type Kafka's names and patterns", () => {
  const typed = ["shop.public.Items", "Shop.*", "_s*", "*", "mesh.sites", "@acme/*", "sa les"];
  expect(typed.map(typedTopicOf)).toEqual([meshNameOf("shop.public.Items"), "shop.*", "k_s*", ...typed.slice(3)]);
});

test("no node's record keeps a local topic or its companions", () => {
  const topic = localTopicOf(LONG, "0123abcd");
  expect(isOperationName(groupsTopicOf(topic))).toBe(true);
  for (const name of [topic, groupsTopicOf(topic), `${topic}.fraud.failed`])
    expect([isLocalTopic(`shop/${name}`), keepsTopic(["*", name], name)]).toEqual([true, false]);
  expect(isLocalTopic("mesh.local.sales")).toBe(false);
});
