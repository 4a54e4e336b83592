/**
 * Keeps the timers of other test files off the fake clock of a test that counts timers. Test files share a worker, so
 * work that an earlier file has begun can still set a timer while this file runs.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { readFileSync } from "node:fs";
import { afterAll, aroundEach, expect, vi } from "vitest";

if (readFileSync(expect.getState().testPath!, "utf8").includes("vi.getTimerCount(")) {
  const inTest = new AsyncLocalStorage<true>();
  const real = { setTimeout, setInterval, setImmediate };
  const { useFakeTimers } = vi;
  vi.useFakeTimers = (options) => {
    useFakeTimers(options);
    for (const name of ["setTimeout", "setInterval", "setImmediate"] as const) {
      if (globalThis[name] === real[name]) continue;
      const apply = (fake, self, args) => Reflect.apply(inTest.getStore() ? fake : real[name], self, args);
      Object.assign(globalThis, { [name]: new Proxy(globalThis[name], { apply }) });
    }
    return vi;
  };
  aroundEach((runTest) => inTest.run(true, runTest));
  afterAll(() => {
    vi.useFakeTimers = useFakeTimers;
    inTest.disable();
  });
}
