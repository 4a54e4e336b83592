/** Runs the commands of each page of the manual exactly as they are written. `manual-notes.ts` lists the exceptions. */
import { transformSync } from "esbuild";
import { test } from "vitest";
import { type Command, commandIn, commandsOf, PAGES, PROGRAM } from "../kit/manual.js";
import { NOTES } from "./manual-notes.js";
import { Reader } from "./reader.js";

function toType(page: string): Command[] {
  const { before = [], meanwhile, given = "", skipped = [] } = NOTES[page] ?? {};
  const complete = (program: string) => transformSync(`${given}\n${program}`, { loader: "ts", target: "node20" }).code;
  const shown = commandsOf(page).filter(({ text }) => !skipped.flat().includes(text));
  if (shown.length === 0) return [];
  const all = shown.flatMap((command) => {
    const typed = command.text === PROGRAM ? { ...command, input: complete(command.input) } : command;
    return meanwhile?.[0].test(command.text) ? [commandIn(meanwhile[1]), typed] : [typed];
  });
  return [...before.map(commandIn), ...all];
}

const pages = PAGES.map((page) => ({ page, commands: toType(page) })).filter(({ commands }) => commands.length > 0);

test.each(pages)("$page", async ({ page, commands }) => {
  const reader = new Reader(page);
  try {
    for (const command of commands) await reader.type(command);
  } finally {
    await reader.leave();
  }
});
