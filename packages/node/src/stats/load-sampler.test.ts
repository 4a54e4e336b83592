import { afterEach, expect, test, vi } from "vitest";
import { LoadSampler } from "./load-sampler.js";

afterEach(() => void vi.restoreAllMocks());

test("a process without a free file descriptor reports the memory that it had before", () => {
  const rss = vi.spyOn(process.memoryUsage, "rss").mockReturnValue(1_000);
  const sampler = new LoadSampler();
  rss.mockImplementation(() => {
    throw new Error("EMFILE: too many open files, uv_resident_set_memory");
  });
  expect(sampler.sample().rssBytes).toBe(1_000);
  rss.mockReturnValue(2_000);
  expect(sampler.sample().rssBytes).toBe(2_000);
});
