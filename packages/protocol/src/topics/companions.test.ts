import { expect, test } from "vitest";
import { failedTopicOf, groupsTopicOf, hasRoomForGroup, isGroupName, keptWith } from "./companions.js";

test("a topic of a group leads to the one that it belongs to, also as a key", () => {
  expect(keptWith(groupsTopicOf("sales"))).toBe("sales");
  expect(keptWith(failedTopicOf("sales.eu", "fraud"))).toBe("sales.eu");
  expect(keptWith(groupsTopicOf("shop/sales"))).toBe("shop/sales");
  expect(keptWith(failedTopicOf("shop/sales", "fraud"))).toBe("shop/sales");
  for (const other of ["sales", "jobs.failed", "sales.groups", "mesh.groups.", "shop/@acme/sales.fraud.failed"])
    expect(keptWith(other)).toBeUndefined();
});

test("names of groups are short, and have no dot", () => {
  expect(["fraud", "fraud-2"].every(isGroupName)).toBe(true);
  expect(["", "Fraud", "a.b", "-a", "x".repeat(33)].some(isGroupName)).toBe(false);
  expect([hasRoomForGroup("sales", "fraud"), hasRoomForGroup("s".repeat(50), "fraud-checks")]).toEqual([true, false]);
});
