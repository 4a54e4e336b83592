/** Raises the problems of a port for clients in its node's list. This class holds no problems itself. */
import { MeshError, type ProblemKind, type Problems, type RaiseOptions } from "@meshwork/base";
import { CLIENT_PROBLEMS } from "./problem-table.js";

type Shared = keyof typeof CLIENT_PROBLEMS;

/** The part of a port's problems that needs no table of its own. */
export type SharedProblems = Pick<PortProblems<never>, "raise" | "unexpected" | "ofNode">;

export class PortProblems<Own extends string> {
  readonly ofNode: Problems;
  readonly #label: string;
  readonly #kinds: Readonly<Record<Own | Shared, ProblemKind>>;

  /** Each warning of the process begins with `label`, such as "Kafka port of shop". `table` has the port's own kinds. */
  constructor(ofNode: Problems, label: string, table: Readonly<Record<Own, ProblemKind>>) {
    this.ofNode = ofNode;
    this.#label = label;
    this.#kinds = { ...CLIENT_PROBLEMS, ...table };
  }

  /** `cause` is a message or an error. An error that is not a `MeshError` may be a bug, so its stack is shown too. */
  raise(name: Own | Shared, subject: string, cause: unknown, options?: RaiseOptions): void {
    const kind = this.#kinds[name];
    const message = cause instanceof Error ? cause.message : String(cause);
    const thrown = cause instanceof Error && !(cause instanceof MeshError) ? cause : undefined;
    this.ofNode.raise(kind, subject, kind.channel ? message : `${this.#label}: ${message}`, { thrown, ...options });
  }

  sizeOf(name: Own | Shared): number {
    return this.ofNode.sizeOf(this.#kinds[name]);
  }

  clear(name: Own | Shared, subject: string): void {
    this.ofNode.clear(this.#kinds[name], subject);
  }

  /** Reports an error for which no other kind exists. Each different error gets a line of its own. */
  readonly unexpected = (error: unknown): void => this.raise("port-error", String(error).slice(0, 80), error);
}
