import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ChangeRecord } from "../../../packages/console/src/changes/change-record.js";
import { Journal } from "../../../packages/console/src/journal/journal.js";
import { hurried } from "../hurried.js";
import type { Scenario } from "../trial.js";

/** Creates a directory, whose place a file takes between `begin` and `end`. `write` runs every second. */
function blockedDirectory(directory: string, write: () => unknown, close: () => unknown) {
  mkdirSync(directory, { recursive: true });
  const timer = setInterval(write, 1_000);
  return {
    begin: () => {
      rmSync(directory, { recursive: true, maxRetries: 3 });
      writeFileSync(directory, "");
    },
    end: () => {
      rmSync(directory);
      mkdirSync(directory, { recursive: true });
    },
    close: () => {
      clearInterval(timer);
      return close();
    },
  };
}

export const SCENARIOS: Record<string, Scenario> = {
  "journal-not-written": hurried(async ({ mesh, problems }) => {
    const directory = join(mesh.nodes.directory, "journal");
    const journal = new Journal({ directory, maxBytes: 1e6, wallMs: Date.now, content: "traces", problems });
    return blockedDirectory(
      directory,
      () => journal.append("spans", 1),
      () => journal.close(),
    );
  }),

  "changes-not-stored": hurried(async ({ mesh, problems }) => {
    const directory = join(mesh.nodes.directory, "console");
    const record = new ChangeRecord(await mesh.nodes.start("console"), directory, problems);
    return blockedDirectory(
      directory,
      () => record.add({ id: "1" }),
      () => record.close(),
    );
  }),
};
