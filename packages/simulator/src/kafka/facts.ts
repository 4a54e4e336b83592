/** What the excuses may know of a run. The world and its sites implement these interfaces, and use the excuses. */
import type { Disturbance } from "../events/history.js";
import type { Stage } from "../events/stage.js";
import type { KafkaPlan } from "./plan.js";

/**
 * Something that has happened at a port. A fault has harmed its `log` or its `ledger`, or the node has run without the
 * port. In a `setback`, the disk has gone back to an earlier state in a way that the node cannot notice. After
 * `no-trace`, the disk looks as if the port had never served the topic. The last three are warnings of the port.
 */
export type Incident = "log" | "ledger" | "setback" | "no-trace" | "no-port" | "new-range" | "late" | "overtaken";

export interface SiteFacts {
  readonly name: string;
  readonly lost: ReadonlySet<number>;
  has(kind: Incident, fromMs?: number): boolean;
}

export interface RecordFacts {
  readonly serial: number;
  readonly key: string | Buffer | null;
  readonly site: SiteFacts;
  readonly atMs: number;
  readonly producer?: string;
}

export interface WorldFacts extends Stage<KafkaPlan> {
  readonly written: readonly RecordFacts[];
  isHarmed(record: RecordFacts): boolean;
  isDestroyed(record: RecordFacts): boolean;
  hasHad(kind: Disturbance["kind"], site: SiteFacts | undefined, sinceMs?: number): boolean;
}
