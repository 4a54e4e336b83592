/**
 * The console stores three journals on disk. The first holds spans. It is the largest, and fills up within hours under
 * traffic. The second holds the last day's timeline and node metrics. The third holds the alerts of the last week.
 *
 * `startConsole` opens and closes the journals. The option `maxBytes` limits their total size, and `SHARES` gives each
 * journal's fraction of it.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Problems } from "@meshwork/base";
import { RECORDED_AGAIN_MS, WINDOW_MS } from "../history/history.js";
import { CONSOLE_PROBLEMS } from "../problem-table.js";
import { Journal, type JournalEntry, type JournalOptions } from "./journal.js";

const MAX_BYTES = 200_000_000;
/**
 * How many bytes of spans the console reads back from disk after a restart. It has no room in memory for more spans.
 */
const RESTORED_SPAN_BYTES = 48 * 1024 * 1024;
const SHARES = { spans: 0.5, history: 0.45, alerts: 0.05 };
const ALERTS_KEPT_MS = 7 * 86_400_000;
const SPANS = "spans";
const ALERT = "alert";
/**
 * An entry of this kind records that a mesh has a roster. Like alerts, these entries are rare and are kept for a week.
 */
const ROSTER = "roster";
const SPANS_LINE = /^\{"atMs":[^,]+,"kind":"spans",/;

export interface ConsoleJournalOptions extends Pick<JournalOptions, "directory" | "wallMs"> {
  /** The disk space that the journals of spans, history and alerts may use together. Default: 200 MB. */
  readonly maxBytes?: number;
  readonly problems: Problems;
}

export class ConsoleJournal {
  readonly #spans: Journal;
  readonly #history: Journal;
  readonly #alerts: Journal;

  constructor({ directory, maxBytes = MAX_BYTES, wallMs, problems }: ConsoleJournalOptions) {
    const historyDirectory = join(directory, "history");
    try {
      copyOldHistory(directory, historyDirectory);
    } catch (error) {
      problems.raise(
        CONSOLE_PROBLEMS["console-data-lost"],
        directory,
        `cannot keep the history of an earlier version: ${(error as Error).message}`,
      );
    }
    const journalOf = (path: string, share: number, lost: string, maxAgeMs?: number) =>
      new Journal({
        directory: path,
        maxBytes: share * maxBytes,
        wallMs,
        content: lost,
        problems,
        ...(maxAgeMs !== undefined && { maxAgeMs }),
      });
    this.#spans = journalOf(directory, SHARES.spans, "traces");
    const historyKeptMs = WINDOW_MS + RECORDED_AGAIN_MS;
    this.#history = journalOf(historyDirectory, SHARES.history, "timeline and figures", historyKeptMs);
    this.#alerts = journalOf(join(directory, "alerts"), SHARES.alerts, "alerts", ALERTS_KEPT_MS);
  }

  append(kind: string, value: unknown): void {
    const journal = kind === SPANS ? this.#spans : kind === ALERT || kind === ROSTER ? this.#alerts : this.#history;
    journal.append(kind, value);
  }

  /** Yields the most recent spans in chronological order. */
  *spans(): Generator<JournalEntry> {
    // Filter by kind, because earlier versions wrote all kinds of entries to this journal.
    for (const entry of this.#spans.read(RESTORED_SPAN_BYTES)) if (entry.kind === SPANS) yield entry;
  }

  /**
   * Yields the last day's timeline entries and node metrics, and then the alerts of the last week. Within each of these
   * two parts, the oldest entry comes first.
   */
  *history(): Generator<JournalEntry> {
    // The journal `#history` can contain alerts too, because earlier versions of meshwork had no separate journal for
    // alerts.
    yield* this.#history.read();
    yield* this.#alerts.read();
  }

  async close(): Promise<void> {
    await Promise.all([this.#spans.close(), this.#history.close(), this.#alerts.close()]);
  }
}

/**
 * Earlier versions of the console stored everything in one journal, in the directory `from`. This function copies all
 * its entries except spans to the directory `to`. It does nothing if `to` exists.
 */
function copyOldHistory(from: string, to: string): void {
  if (existsSync(to) || !existsSync(from)) return;
  const unfinished = `${to}.new`;
  try {
    mkdirSync(unfinished, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(from).filter((name) => name.endsWith(".jsonl"))) {
      // Latin-1 keeps all bytes as they are, and is faster than UTF-8.
      const lines = readFileSync(join(from, name), "latin1").split("\n");
      const text = lines.filter((line) => !SPANS_LINE.test(line)).join("\n");
      writeFileSync(join(unfinished, name), text, { encoding: "latin1", mode: 0o600 });
    }
    renameSync(unfinished, to);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}
