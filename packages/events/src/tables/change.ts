/** Sets or deletes the value of one key in a table. */
export interface Change {
  readonly key: string;
  readonly changedAtMs: number;
  /** The id of the event. */
  readonly id: string;
  /** The value as JSON. Undefined deletes the key. */
  readonly text: string | undefined;
}
