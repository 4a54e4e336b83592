/** A row describes one kind of problem, and turns the facts of a notice into the message that an operator reads. */
import type { MeshError, MeshErrorOptions, ProblemRow } from "@meshwork/base";

/** The node that has the problem. */
export interface Reporter {
  readonly name: string;
  readonly mesh: string;
  readonly dataDir: string;
  /** Returns the name of a member, or its id if the name is unknown. */
  readonly nameOf: (id: string) => string;
  readonly isAloneIn: (mesh: string) => boolean;
}

/** The message is either an error, or the words for an error with the code of the row. */
export type Report = ({ readonly error: MeshError } | ({ readonly why: string } & MeshErrorOptions)) & {
  /** Tells several problems of one topic apart, for example by naming their group. */
  readonly about?: string | undefined;
  readonly thrown?: unknown;
  readonly extent?: number | undefined;
};

/** `describe` returns undefined if the facts are no problem, and only belong in the node's log. */
export type Rows = Record<string, ProblemRow & { describe(facts: never, node: Reporter): Report | undefined }>;

/** The facts of a notice about a topic. The `topic` includes the mesh's name, as in `shop/sales`. */
export type OfTopic<Facts = unknown> = { readonly topic: string } & Facts;

export const nodeError = ({ error }: { error: MeshError }): Report => ({ error });
export const topicError = ({ error }: OfTopic<{ error: MeshError }>): Report => ({ error });
