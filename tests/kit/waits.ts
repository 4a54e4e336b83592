/**
 * Gives `vi.waitFor` and `vi.waitUntil` the time limit of `expect.poll`. Their own limit of one second would judge the
 * speed of the machine, and vitest has no setting for it.
 */
import { vi } from "vitest";

const TIMEOUT_MS = 20_000;

for (const name of ["waitFor", "waitUntil"]) {
  const wait = vi[name].original ?? vi[name];
  const patient = (check, options = {}) =>
    wait(check, typeof options === "number" ? options : { timeout: TIMEOUT_MS, ...options });
  // This file runs again for each test file of a worker.
  vi[name] = Object.assign(patient, { original: wait });
}
