import { expect, test } from "vitest";
import { parseRoute } from "./route.js";
import { causeHash, groupIn } from "./topic-routes.js";

test.each(["sales", "@acme/orders"])("the address of a group of %s leads back to the group", (topic) => {
  const ref = { mesh: "shop", topic, group: "fraud" };
  const { tab, item } = parseRoute(causeHash(ref));
  expect([tab, groupIn(item)]).toEqual(["work", ref]);
});

test("a finding without a group leads to its topic", () => {
  expect(parseRoute(causeHash({ mesh: "shop", topic: "sales" }))).toEqual({ tab: "topics", item: "shop/sales" });
});
