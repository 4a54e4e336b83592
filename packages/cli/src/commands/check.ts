/** `mesh check`: reads the events that a node stores, and names damaged files. */

import { dirname, resolve } from "node:path";
import type { Command } from "commander";
import { findDataDir } from "../backup/find-data.js";
import { DirectoryCheck, isFaulty, type CheckedTopic as Row, storedTopics } from "../check/check-directory.js";
import { checkSmallFiles } from "../check/small-files.js";
import { describeHandOver, handFindings } from "../control/hand-findings.js";
import { printOpenProblems } from "../control/open-problems.js";
import { type CommandContext, examples, jsonOption, printJson } from "../terminal/command.js";
import { EXIT, usage } from "../terminal/failure.js";
import { type MeshFlags, withMeshFlags } from "../terminal/mesh-flags.js";
import { table } from "../terminal/table.js";

export function addCheck(program: Command, context: CommandContext): void {
  withMeshFlags(program.command("check"), "local")
    .description("read a node's stored events, name damaged and missing files, and have the node repair them")
    .argument("[dir]", "data directory of the node, or a copy of it (default: that of the node on this machine)")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      `\nThe node may be running. The command then also lists its open problems.\n${examples(["mesh check", "mesh check .mesh/shop.office"])}`,
    )
    .action((directory: string | undefined, flags: MeshFlags & { readonly json?: boolean }) => {
      if (directory !== undefined && flags.dataDir !== undefined) throw usage("give the directory or --node, not both");
      return checkDirectory(context, directory ?? findDataDir(context.io, flags), flags);
    });
}

export async function checkDirectory(
  context: CommandContext,
  directory: string,
  { json }: { readonly json?: boolean },
) {
  const { io } = context;
  const dataDir = resolve(io.cwd, directory);
  const check = new DirectoryCheck(dataDir);
  const rows: Row[] = [];
  for (const topic of storedTopics(dataDir)) rows.push(await check.topic(topic));
  const folders = rows.flatMap(({ topic }) => [`topics/${dirname(topic)}`, `topics/${topic}`]);
  const smallFiles = checkSmallFiles(dataDir, [...new Set(folders)]);
  const findings = rows.filter(isFaulty).map(({ topic, damage, incomplete }) => {
    return { topic, files: [...new Set([...damage.map(({ file }) => file), ...incomplete])], objects: [] };
  });
  if (findings.length + smallFiles.length > 0) context.setExitCode(EXIT.failed);
  const number = (title: string, cell: (row: Row) => number) => {
    return { title, cell: (row: Row) => cell(row).toLocaleString("en"), align: "right" as const };
  };
  const columns = [
    { title: "topic", cell: ({ topic }: Row) => topic },
    number("events", (row) => row.events),
    number("writers", (row) => row.writers),
    number("forks", (row) => row.forks),
    number("bytes", (row) => row.bytes),
  ];
  if (json) printJson(context, rows);
  else io.out(table(columns, rows, io.columns));
  for (const line of json ? [] : rows.flatMap(linesOf)) io.err(`${line}\n`);
  for (const { path, why, hasIntactTwin } of smallFiles)
    io.err(
      `${path}: ${why}; ${hasIntactTwin ? "the node repairs it from the intact one of its two copies at its next start" : "restore it from a backup"}\n`,
    );
  if (findings.length > 0) io.err(describeHandOver(await handFindings(io, dataDir, findings)));
  await printOpenProblems(io, dataDir);
}

function linesOf({ topic, damage, repaired, damagedRecords, missing, withoutPass }: Row): string[] {
  const outcome = missing > 0 ? "" : ", whose events are intact, repaired, deleted or given up";
  return [
    ...damage.map(({ file, at, bytes }) => `${topic}/${file}: ${bytes} damaged bytes at ${at}`),
    ...repaired.map((file) => `${topic}/${file} has damaged bytes${outcome}`),
    ...damagedRecords.map((file) => `${topic}/${file} is damaged`),
    ...(missing > 0 ? [`${topic}: missing events: ${missing.toLocaleString("en")}`] : []),
    ...(withoutPass.length > 0 ? [`${topic}: writers without a valid pass in .passes: ${withoutPass.length}`] : []),
  ];
}
