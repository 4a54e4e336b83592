/** The rows of the table of damage for the files and objects that running nodes use. */
import { mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { vi } from "vitest";
import { find, type Row } from "./row.js";
import { type Answers, type Keeper, QUESTIONS, Shop } from "./shop.js";

const BLOCK_BYTES = 4_096;

type Question = keyof typeof QUESTIONS;

/** Starts the keeper that owns the file, and the other keeper too if the cell has a second copy. */
async function ask(directory: string, keepers: readonly Keeper[], questions: readonly Question[]): Promise<Answers> {
  const shop = new Shop(directory);
  const answers: Answers = {};
  try {
    for (const name of keepers) await shop.start(name);
    const needsTruck = questions.some((question) => ["names", "readings", "unsent"].includes(question));
    for (const name of needsTruck ? (["desk", "truck"] as const) : (["desk"] as const)) await shop.start(name);
    const members = [...keepers, "desk" as const].map((name) => shop.nodes.get(name)!);
    const allListed = () => members.every(({ directory }) => members.every(({ id }) => directory.byId(id)));
    await vi.waitUntil(allListed, { timeout: 20_000, interval: 10 });
    for (const question of questions)
      for (const [reader, answer] of Object.entries(await QUESTIONS[question](shop)))
        answers[`${question} at ${reader}`] = answer;
    return answers;
  } finally {
    await shop.close();
  }
}

export function row(path: string, questions: Question | Question[], more: Partial<Row> = {}): Row {
  const keepers: Keeper[] = path.startsWith("depot/") ? ["depot", "office"] : ["office", "depot"];
  return {
    path,
    large: (["notes", "history"] as const).find((topic) => topic === questions),
    ask: (directory, hasCopy) => ask(directory, keepers.slice(0, hasCopy ? 2 : 1), [questions].flat()),
    ...more,
  };
}

/** A file that only a crash, a command or an earlier version leaves. */
export const planted = (path: string, questions: Question, content = "left behind\n"): Row =>
  row(path, questions, {
    prepare: async (directory) => {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), content);
    },
  });

/** A log file of a node that was killed while it was busy: zeros follow the batches, up to the end of a block. */
export const withZeros = (path: string, questions: Question): Row =>
  row(path, questions, {
    prepare: async (directory) => {
      const file = find(directory, path);
      truncateSync(file, BLOCK_BYTES * (1 + Math.ceil(statSync(file).size / BLOCK_BYTES)));
    },
  });

/** Destroys sales at both keepers, and lets the office find that out. */
export async function loseSales(directory: string): Promise<void> {
  for (const keeper of ["office", "depot"]) {
    const path = find(directory, `${keeper}/topics/shop/sales/*1.log`);
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0, bytes.indexOf("5. "), bytes.indexOf("5. ") + 8));
  }
  await ask(directory, ["office", "depot"], ["sales"]);
}

/** Removes the archive's oldest object, and explains that with a marker. */
export const marked = (marker: string): Row =>
  row(`bucket/shop/history/${marker}-0000000001`, "history", {
    prepare: async (directory) => {
      rmSync(find(directory, "bucket/shop/history/0000000001-*"));
      writeFileSync(join(directory, `bucket/shop/history/${marker}-0000000001`), "");
    },
  });
