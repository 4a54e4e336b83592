/** One change of a table's key. */
export interface Change {
  readonly key: string;
  readonly changedAtMs: number;
  /** The id of the event. */
  readonly id: string;
  /** The value as JSON. Undefined deletes the key. */
  readonly text: string | undefined;
}
