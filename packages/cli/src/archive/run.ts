/** Runs `mesh archive check` and `mesh archive restore`, and prints their progress and their result. */
import { resolve } from "node:path";
import { type ArchiveReport, acceptLoss, checkArchive, describeOwner } from "@meshwork/events";
import { Verifier } from "@meshwork/node";
import { openBucket } from "@meshwork/node/parts";
import { describeHandOver, type HandOver, isRepaired } from "../control/hand-findings.js";
import type { Values } from "../settings/flags.js";
import { type CommandContext, printJson } from "../terminal/command.js";
import { describeFailure, EXIT, printFailure } from "../terminal/failure.js";
import { bytes } from "../terminal/format.js";
import type { Io } from "../terminal/io.js";
import { Progress } from "../terminal/progress.js";
import { pairs } from "../terminal/table.js";
import { findArchive } from "./find-archive.js";
import { RestoredTopic } from "./restored-topic.js";
import { tellKeepers } from "./tell-keepers.js";

/** Without a terminal, the command prints a line of progress at this interval. */
const PROGRESS_LINE_MS = 10_000;
const MAX_PRINTED_FAULTS = 50;

export interface ArchiveOrder {
  readonly topic: string;
  /** The data directory into which `mesh archive restore` writes the topic. Undefined for `mesh archive check`. */
  readonly directory: string | undefined;
  readonly flags: Values;
  readonly isJson: boolean;
  readonly acceptsLoss: boolean;
}

interface Result extends ArchiveReport {
  readonly topic: string;
  readonly url: string;
  /**
   * True if the archive has at least one object and no faults. Faults that the user has accepted with `--accept-loss`
   * do not count.
   */
  readonly isIntact: boolean;
  readonly restoredTo: string | undefined;
  /** The keepers on this machine that were told of damaged objects. Undefined if no object is damaged. */
  readonly handedTo: readonly HandOver[] | undefined;
}

const VERIFIED: Record<ArchiveReport["verified"], string> = {
  nothing: "hashes and signatures",
  passes: "hashes, signatures and passes",
  "passes and rules": "hashes, signatures, passes and rules",
};
/** For the faults of intact objects, a copy of the bucket does not help. */
const ADVICE: Partial<Record<ArchiveReport["faults"][number]["kind"], string>> = {
  hole: "lacks events; start the keepers and writers that may still have them",
  pass: "has events that this mesh does not accept; find out who else writes to the bucket",
  right: "has events that this mesh does not accept; find out who else writes to the bucket",
};

const count = (value: number): string => value.toLocaleString("en");

export async function runArchive(context: CommandContext, order: ArchiveOrder): Promise<void> {
  const { io } = context;
  const signal = io.untilInterrupted();
  try {
    const result = await readArchive(io, order, signal);
    if (order.isJson) printJson(context, result);
    else printResult(io, result);
    if (!result.isIntact) context.setExitCode(EXIT.failed);
  } catch (error) {
    if (signal.aborted) {
      if (order.isJson) printJson(context, { interrupted: true });
      else io.err("interrupted\n");
      return context.setExitCode(EXIT.failed);
    }
    if (describeFailure(error).code !== "MESH_E_ARCHIVE") throw error;
    printFailure(io, error, order.isJson);
    context.setExitCode(EXIT.unreachable);
  }
}

async function readArchive(
  io: Io,
  { topic, directory, flags, isJson, acceptsLoss }: ArchiveOrder,
  signal: AbortSignal,
): Promise<Result> {
  const targetDir = directory === undefined ? undefined : resolve(io.cwd, directory);
  const { key, signedName, known, dataDir, highest, ...address } = findArchive(io, topic, flags, targetDir);
  const target = targetDir === undefined ? undefined : new RestoredTopic(targetDir, key);
  const bucket = openBucket(address);
  const progress = new Progress(io);
  let lastLineMs = performance.now();
  const onProgress = (done: number, total: number): void => {
    const text = `${count(done)} of ${count(total)} objects`;
    progress.update(text);
    if (io.interactive || isJson || performance.now() - lastLineMs < PROGRESS_LINE_MS) return;
    lastLineMs = performance.now();
    progress.line(text);
  };
  try {
    const { verify } = new Verifier();
    const report = await checkArchive({
      bucket,
      key,
      signedName,
      known,
      highest,
      verify,
      signal,
      onProgress,
      onObject: target?.add.bind(target),
    });
    const faults = acceptsLoss ? await acceptLoss({ bucket, key, signal }, report.faults) : report.faults;
    const isIntact = report.objects > 0 && faults.every(({ isAccepted }) => isAccepted);
    const isRestored = await target?.finish();
    return {
      topic: key,
      url: bucket.url,
      isIntact,
      ...report,
      faults,
      handedTo: target === undefined ? await tellKeepers(io, key, faults, dataDir) : undefined,
      restoredTo: isRestored ? target?.path : undefined,
    };
  } finally {
    progress.clear();
    bucket.close();
    await target?.close();
  }
}

function printResult(io: Io, result: Result): void {
  const { topic, url, objects, faults, isIntact, restoredTo } = result;
  if (faults[0]?.kind === "owner") {
    io.err(
      `${faults[0].message}; check --archive and --authority, or run mesh archive adopt if this mesh has changed its authority\n`,
    );
    return;
  }
  if (objects === 0) {
    io.err(
      `${url} has no objects of ${topic}; check the names and that a directory is mounted, or wait for a keeper's first upload, which can take two hours\n`,
    );
    return;
  }
  io.out(
    pairs([
      ["archive", url],
      ["owner", result.owner === undefined ? "not recorded" : describeOwner(result.owner)],
      ["verified", VERIFIED[result.verified]],
      ["objects", count(objects)],
      ["size", `${bytes(result.bytes)} in the archive, ${bytes(result.logBytes)} as log files`],
      ["events", count(result.events)],
      ["writers", count(result.writers)],
    ]),
  );
  if (result.expiredObjects > 0) io.out(`the objects up to number ${result.expiredObjects} have expired\n`);
  const newFirst = faults.toSorted((one, other) => Number(one.isAccepted) - Number(other.isAccepted));
  for (const { message, isAccepted } of newFirst.slice(0, MAX_PRINTED_FAULTS))
    io.out(`${isAccepted ? "accepted loss: " : ""}${message}\n`);
  if (faults.length > MAX_PRINTED_FAULTS) io.out(`--json lists all ${count(faults.length)} faults\n`);
  if (isIntact) io.out(`the archive of ${topic} is ${faults.length > 0 ? "otherwise " : ""}intact\n`);
  for (const handOver of result.handedTo ?? []) io.out(describeHandOver(handOver));
  if (result.handedTo?.length === 0)
    io.out(
      "no keeper on this machine has the findings; to have them repaired, run the check with a keeper's --data-dir\n",
    );
  const open = result.handedTo?.some(isRepaired) ? [] : faults.filter(({ isAccepted }) => !isAccepted);
  for (const advice of new Set(open.map(({ kind }) => ADVICE[kind] ?? "is damaged; put the objects back from a copy")))
    io.out(`the archive of ${topic} ${advice}, or run the check with --accept-loss\n`);
  if (restoredTo !== undefined)
    io.out(`restored ${faults.length > 0 ? "the intact" : "all"} events to ${restoredTo}\n`);
}
