/** A delayed event as a job. It can wait in memory for minutes, so it shares no memory with the chunk of its read. */
import { type BatchHead, Position } from "@meshwork/log";
import { hasForeignHeaders, MAX_TIME_MS } from "@meshwork/protocol";
import { type DuePoint, isIn } from "../state/delay-progress.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { jobBytes } from "./jobs.js";
import type { LeaderJob } from "./source.js";

/** Returns the place of an event in the order of due times, or undefined if the event has no delay. */
export function duePointOf({ notBefore, batch, n }: ReadEvent): DuePoint | undefined {
  if (notBefore === undefined) return undefined;
  return { dueMs: Math.min(notBefore, MAX_TIME_MS), writer: batch.writer, n, incarnation: batch.incarnation };
}

export class DelayedJob implements LeaderJob {
  readonly id: string;
  readonly key: string | undefined;
  readonly bytes: number;
  readonly headers: LeaderJob["headers"];
  readonly timeMs: number;
  readonly expiresAtMs: number | undefined;
  readonly notBeforeMs: number;
  readonly isDeletion: boolean;
  readonly isOfProgram: boolean;
  readonly isAgain = false;
  readonly body: Uint8Array;
  readonly point: DuePoint;
  readonly #origin: BatchHead["origin"];

  constructor(event: ReadEvent, point: DuePoint) {
    this.id = event.id;
    this.key = event.key;
    this.body = new Uint8Array(event.body);
    this.headers = Object.entries(event.headers);
    this.bytes = jobBytes(this.key, this.body, this.headers);
    this.timeMs = event.time;
    this.expiresAtMs = event.expires;
    this.notBeforeMs = point.dueMs;
    this.isDeletion = event.isDeletion;
    this.isOfProgram = hasForeignHeaders(event.labels!);
    this.point = point;
    this.#origin = event.batch.origin;
  }

  addTo(done: Position): void {
    const { writer, incarnation, n } = this.point;
    done.incarnations.learnIfUnknown(writer, incarnation, this.#origin);
    done.add(writer, incarnation, n);
  }

  removeFrom(done: Position): void {
    const { writer, incarnation, n } = this.point;
    done.remove(writer, incarnation, n, n);
  }

  isIn(done: Position): boolean {
    return isIn(this.point, done);
  }

  /** A delayed job has no place in the order of a read. */
  reached(): Position {
    return new Position();
  }
}
