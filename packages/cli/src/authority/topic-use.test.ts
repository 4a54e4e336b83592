import type { MeshNode } from "@meshwork/node";
import { type Rule, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import type { Fleet } from "./fleet.js";
import { changedRules } from "./rule-change.js";
import { topicUseOf } from "./topic-use.js";

/** Only the keeper `proven` has a pass that names its type. Each keeper reports a writer type of its own. */
function useUnder(rules: readonly Rule[], claimedType: string) {
  const nodes = [
    { id: "proven", type: "office", hasProvenType: true, keeps: ["sales"] },
    { id: "unproven", type: claimedType, hasProvenType: false, keeps: ["sales"] },
  ];
  const node = {
    directory: { entries: () => nodes.map(({ id, type, keeps }) => ({ id, type, record: { keeps } })) },
    request: async (id: string, operation: string) => ({
      json: () =>
        operation === TOPIC_OPERATIONS.writers
          ? [id === "proven" ? "till" : "kiosk"]
          : [{ topic: "sales", ...(id === "unproven" && { mqtt: {} }) }],
    }),
  };
  return topicUseOf(node as unknown as MeshNode, "shop", { nodes } as unknown as Fleet, "sales", rules);
}

test("a node that only claims the type of the allowed keepers has no say in the next rule", async () => {
  const use = await useUnder([{ topic: "sales", keepers: ["office"] }], "office");
  expect(use).toMatchObject({ writerTypes: ["till"], mqttTopics: [] });
});

test("a type that a keeper only claims does not become a former keeper, but that keeper's writers count", async () => {
  const next = changedRules([], "sales", { writers: ["till"], keepers: ["cloud"] }, await useUnder([], "truck"));
  expect(next).toMatchObject([{ formerKeepers: ["office"], formerWriters: ["kiosk"] }]);
});
