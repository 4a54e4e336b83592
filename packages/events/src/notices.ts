/**
 * A notice holds the facts of a problem that cannot be returned to any caller. Its kind names a row in the folder
 * `problems`, which says which facts belong to the notice, and turns them into a message.
 */
import { MeshError, type Problems } from "@meshwork/base";
import { EVENT_PROBLEMS } from "./problem-table.js";
import type { Reporter, Rows } from "./problems/row.js";
import { ROWS } from "./problems/rows.js";

type Table = typeof ROWS;
type NoticeOf<Policy> = {
  [Kind in keyof Table]: Table[Kind]["policy"] extends Policy
    ? { readonly kind: Kind } & Parameters<Table[Kind]["describe"]>[0]
    : never;
}[keyof Table];

/** A program has passed unknown options. The node reports them as it reports its own unknown options. */
type UnknownOptions = { kind: "unknown-options"; call: string; names: readonly string[]; known: readonly string[] };

export type Notice = NoticeOf<"condition" | "incident"> | UnknownOptions;

export interface ReportNotice {
  (notice: NoticeOf<"incident"> | UnknownOptions): void;
  /** A condition cannot be reported without its end: the problem stays open while `lasts` returns true. */
  (notice: NoticeOf<"condition">, lasts: () => boolean): void;
}

/** Adds a notice to the node's problems. The subject is the notice's topic, followed by what the row adds. */
export function raiseNotice(problems: Problems, node: Reporter, notice: Notice, lasts?: () => boolean): void {
  if (notice.kind === "unknown-options") return;
  const kind = EVENT_PROBLEMS[notice.kind];
  const row: Rows[string] = ROWS[notice.kind];
  const report = row.describe(notice as never, node);
  if (report === undefined) return;
  const { about, thrown, extent } = report;
  const subject = ["topic" in notice && notice.topic, about].filter(Boolean).join(" ");
  const error = "error" in report ? report.error : new MeshError(kind.code, report.why, report);
  problems.raise(kind, subject, error, { thrown, extent, lasts });
}

/** Returns the `lasts` of a condition that is reported again and again. It ends `ms` after its last report. */
export function whileRepeated(clock: { readonly nowMs: () => number }, ms = 60_000): () => boolean {
  const endMs = clock.nowMs() + ms;
  return () => clock.nowMs() < endMs;
}
