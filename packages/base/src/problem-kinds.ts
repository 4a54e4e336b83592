/**
 * Describes the kinds of problems. Each package declares its kinds in one table, from which
 * `scripts/generate-docs.mjs` writes docs/reference/problems.md.
 */
import type { MeshErrorCode } from "./errors.js";

interface CommonColumns {
  /** The code of the warning, unless the error that has caused the problem has its own code. */
  readonly code: MeshErrorCode;
  /**
   * An `error` means that events are lost or cannot be stored, or that clients cannot work, and makes `mesh status` exit
   * with 1. A `note` is no fault of the node, such as a client's wrong password, so it is logged but not listed.
   */
  readonly severity: "error" | "warning" | "note";
  /** Says in full sentences what is wrong. */
  readonly meaning: string;
  /** Says in full sentences what the operator should do. */
  readonly advice: string;
  /** The alert with which the console reports the same fault. */
  readonly alert?: `M${string}`;
  /**
   * A problem normally becomes a warning of the process. With `log`, it goes to the node's log instead. With `status`,
   * `mesh node` also prints it while nobody reads that log.
   */
  readonly channel?: "log" | "status";
  /** The `name` of the process's warning, by which programs may filter. The default is `Warning`. */
  readonly warningName?: "MeshworkWarning";
  /** Replaces the default number of lines that the kind may log in an hour. */
  readonly linesPerHour?: number;
}

export type ProblemRow = CommonColumns &
  (
    | {
        /**
         * A `mistake`, such as a wrong option, lasts until the process ends. An `incident`, such as a deleted event, is
         * over when it is reported, and stays listed until it has not happened for an hour.
         */
        readonly policy: "mistake" | "incident";
      }
    | {
        /** A `condition`, such as a full disk, lasts until it is cleared, or until its function `lasts` says no. */
        readonly policy: "condition";
        /** Completes the sentence "It ends when …". */
        readonly ends: string;
      }
  );

export type ProblemKind = ProblemRow & { readonly name: string };

/** The `linesPerHour` of a kind that other nodes can cause at will. */
export const PEER_LINES_PER_HOUR = 3;

/** Turns a package's table into kinds. The keys are the public names of the kinds, and are unique across packages. */
export function problemKinds<const Rows extends Readonly<Record<string, ProblemRow>>>(
  rows: Rows,
): { readonly [Name in keyof Rows]: ProblemKind } {
  const kinds = Object.entries(rows).map(([name, row]) => [name, { ...row, name }]);
  return Object.fromEntries(kinds);
}
