/** Starts a console with a data directory, and calls it as different people. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { ConsoleOptions } from "../src/console.js";
import { startHarness, TOKEN } from "./harness.js";

export function testDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "mesh-console-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export async function startWithPeople(options: Partial<ConsoleOptions> = {}) {
  const directory = options.directory ?? testDirectory();
  const time = { aheadMs: 0 };
  const clock = { nowMs: () => performance.now(), wallMs: () => Date.now() + time.aheadMs };
  const harness = await startHarness({ clock, ...options, directory });
  onTestFinished(() => harness.console.close());
  /** Sends a request such as `GET /api/people`. The answer has the HTTP status as a further field. */
  // biome-ignore lint/suspicious/noExplicitAny: the tests compare the fields they look at
  const as = async (token: string, request: string, body?: object): Promise<any> => {
    const [method = "", path = ""] = request.split(" ");
    const headers = {
      authorization: `Bearer ${token}`,
      "content-type": "application/json",
      origin: harness.console.url,
    };
    const response = await harness.call(path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
    return { ...(await response.json()), status: response.status };
  };
  const add = async (name: string, role: string, forMs?: number): Promise<string> =>
    (await as(TOKEN, "POST /api/people", { name, role, forMs })).token;
  /** Opens the live stream. `ended` resolves when the console ends it. */
  const stream = async (token: string) => {
    const response = await harness.call("/api/stream", { headers: { authorization: `Bearer ${token}` } });
    const state = { status: response.status, isOpen: true };
    const close = () => Object.assign(state, { isOpen: false });
    return Object.assign(state, { ended: response.text().then(close, close) });
  };
  return { ...harness, directory, time, as, add, stream };
}
