import { afterEach, expect, test, vi } from "vitest";
import { sharesEventLoop } from "./quick-messages.js";

afterEach(() => void vi.unstubAllEnvs());

test.each([
  [undefined, true],
  ["", true],
  ["on", true],
  [" OFF\r", false],
  ["0", false],
])("MESH_QUICK_MESSAGES=%j", (setting, isOn) => {
  vi.stubEnv("MESH_QUICK_MESSAGES", setting);
  expect(sharesEventLoop()).toBe(isOn);
});

test("another value is refused", () => {
  vi.stubEnv("MESH_QUICK_MESSAGES", "of");
  expect(sharesEventLoop).toThrow('MESH_QUICK_MESSAGES is "of"; it must be on or off');
});
