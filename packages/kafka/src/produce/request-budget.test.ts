import { expect, test, vi } from "vitest";
import { ErrorCode } from "../wire/error-codes.js";
import { RequestBudget } from "./request-budget.js";

test.each([
  [1_000, 2],
  [2 ** 20, 4],
])("a request of %i bytes stores %i batches of 12 MB, and producers retry the rest", async (bytes, stored) => {
  const topicData = [{ name: "sales", partitionData: [{ index: 0, records: Buffer.alloc(bytes) }] }];
  const budget = new RequestBudget({ topicData } as never);
  const release = vi.fn();
  const pack = vi.fn(async () => ({ byteCount: 12e6, release }) as never);
  for (let count = 0; count < stored; count++) await budget.admit(pack);
  for (const _ of [1, 2]) await expect(budget.admit(pack)).rejects.toMatchObject({ code: ErrorCode.REQUEST_TIMED_OUT });
  expect([pack.mock.calls.length, release.mock.calls.length]).toEqual([stored + 1, 1]);
});

test("the refusal says that a batch with acks=0 is lost", async () => {
  const budget = new RequestBudget({ acks: 0, topicData: [] } as never);
  const pack = async () => ({ byteCount: 40e6, release() {} }) as never;
  await expect(budget.admit(pack)).rejects.toThrow("with acks=0 this batch is lost");
});
