import { settingsOf } from "@meshwork/node/parts";
import { expect, test } from "vitest";
import { hasLightWork, saveMemoryUntilBusy } from "./small-memory.js";

test.each([
  [{}, true],
  [{ MESH_HTTP: "8080" }, true],
  [{ MESH_KEEP: "sales=30d" }, false],
  [{ MESH_MQTT: "1883" }, false],
  [{ MESH_KAFKA: "9092" }, false],
  [{ MESH_SINK: "sales" }, false],
])("a node with %o has light work: %s", (env, isLight) => {
  expect(hasLightWork(settingsOf({}, env))).toBe(isLight);
});

test("the flags outlast light work and a short burst, and end with bulk work even after an idle day", () => {
  const flags: string[] = [];
  const listeners = new Set<() => void>();
  let times = { nowMs: 300, cpuMs: 300 };
  const work = (ms: number, cores: number) => {
    times = { nowMs: times.nowMs + ms, cpuMs: times.cpuMs + ms * cores };
    for (const listener of listeners) listener();
  };
  saveMemoryUntilBusy({
    setFlag: (flag) => flags.push(flag),
    collect: () => expect(flags).toContain("--optimize-for-size"),
    times: () => times,
    onCollection: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  });
  expect(flags.splice(0)).toContain("--no-opt");
  work(200, 1);
  work(2_000, 0.05);
  work(86_400_000, 0);
  expect(flags).toEqual([]);
  for (let step = 0; step < 10; step++) work(100, 1);
  expect(flags).toEqual(["--opt", "--no-optimize-for-size", "--semi-space-growth-factor=2"]);
  expect(listeners.size).toBe(0);
});
