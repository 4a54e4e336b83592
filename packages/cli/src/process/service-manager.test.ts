import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { printedProblems } from "../terminal/printed-problems.js";
import { serviceManager } from "./service-manager.js";

const directory = mkdtempSync(join(tmpdir(), "meshwork-notify-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const log = join(directory, "log");
const env = { NOTIFY_SOCKET: "/run/x", PATH: `${directory}${delimiter}${process.env.PATH}`, LOG: log };
const sent = () => readFileSync(log, "utf8").trim().split("\n");

test("systemd hears that the node is ready, alive and stopping", async () => {
  writeFileSync(log, "");
  writeFileSync(join(directory, "systemd-notify"), '#!/bin/sh\necho "$NOTIFY_SOCKET $*" >> "$LOG"\n');
  chmodSync(join(directory, "systemd-notify"), 0o755);
  const warn = vi.fn();
  const manager = serviceManager({ ...env, WATCHDOG_USEC: "200000" }, printedProblems({ err: warn }));
  manager.ready("mesh1.broker.abcdef");
  await vi.waitFor(
    () => expect(sent().filter((line) => line === "/run/x WATCHDOG=1").length).toBeGreaterThan(1),
    60_000,
  );
  manager.stopping();
  await vi.waitFor(() => expect(sent()).toContain("/run/x STOPPING=1"), 60_000);
  expect(sent()).toContain("/run/x --ready --status=mesh1.broker.abcdef");
  expect(warn).not.toHaveBeenCalled();
});

test("without systemd-notify there is one warning, and without NOTIFY_SOCKET nothing happens", async () => {
  const warn = vi.fn();
  const manager = serviceManager({ ...env, PATH: "/nonexistent" }, printedProblems({ err: warn }));
  manager.ready("x");
  manager.stopping();
  await vi.waitFor(() => expect(warn).toHaveBeenCalledTimes(1), 60_000);
  expect(warn.mock.calls[0]?.[0]).toContain("systemd-notify");
  serviceManager({ PATH: "/nonexistent" }, printedProblems({ err: warn })).ready("x");
  expect(warn).toHaveBeenCalledTimes(1);
});
