import { expect, test } from "vitest";
import { entryOf, statsOf } from "../../test/fake-node.js";
import { NodeStatus } from "./node-status.js";

test("when newer stats expire, an older value of the disk does not come back", () => {
  const status = new NodeStatus();
  status.takeDisk({ freeBytes: 0, sizeBytes: 100 }, 0);
  status.takeStats({ ...statsOf(entryOf("mesh1", "office", 1)), disk: { freeBytes: 39, sizeBytes: 100 } }, 10_000);
  const freeAt = (nowMs: number) => status.current("diskFreeBytes", nowMs)?.value;
  expect([20_000, 45_000, 161_000].map(freeAt)).toEqual([39, 39, undefined]);
});
