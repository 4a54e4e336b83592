import { Shares } from "@meshwork/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { BufferPool } from "./buffer-pool.js";

const newPool = () => new BufferPool({ inBackground: () => () => {} }, new Shares().own);
const [load, chunk] = [{}, {}];

test("a buffer is reused only after its last owner has released it", () => {
  const pool = newPool();
  const { buffer } = pool.take(100, load);
  pool.retain(buffer, chunk);
  pool.release(buffer, load);
  expect(pool.take(100, load).buffer).not.toBe(buffer);
  pool.release(buffer, chunk);
  expect(pool.take(200, load).buffer).not.toBe(buffer);
  expect(pool.take(100, load).buffer).toBe(buffer);
});

test.each(["retain", "checkOwner", "release"])("%s stops the node if the buffer was released", (method) => {
  const stop = vi.spyOn(Promise, "reject").mockImplementation(() => {});
  onTestFinished(() => stop.mockRestore());
  const pool = newPool();
  const { buffer } = pool.take(100, load);
  pool.release(buffer, load);
  expect(() => pool[method](buffer, load)).toThrow("a bug in meshwork");
});

test("the pool keeps no foreign memory, nothing beyond its limit, and nothing after close", () => {
  const pool = newPool();
  pool.release(new ArrayBuffer(100), load);
  expect(pool.freeBytes).toBe(0);
  const [last, ...taken] = Array.from({ length: 20 }, () => pool.take(2 ** 20, load).buffer);
  for (const memory of taken) pool.release(memory, load);
  expect(pool.freeBytes).toBe(12 * 2 ** 20);
  pool.close();
  pool.release(last, load);
  expect(pool.freeBytes).toBe(0);
});
