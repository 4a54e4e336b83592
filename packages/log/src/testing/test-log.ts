/** Helpers for logs on simulated disks. They use fast hashes instead of real signatures. */
import { createHash } from "node:crypto";
import { Random } from "@meshwork/protocol/testing";
import { type Batch, eventsOf } from "../batches/batch.js";
import type { Disk } from "../disk/disk.js";
import type { ReadOptions } from "../files/read-log.js";
import { Log } from "../log.js";
import type { LogOptions } from "../open-log.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";

export const testId = (n: number): string => n.toString(16).padStart(2, "0").repeat(32);

export const testSign = (id: string) => (message: Uint8Array) =>
  createHash("sha512").update(id).update(message).digest();
export const testVerify = (id: string, message: Uint8Array, signature: Uint8Array): boolean =>
  testSign(id)(message).equals(signature);

let opened = 0;

export function openLog(disk: Disk, options: Partial<LogOptions> = {}): Promise<Log> {
  const id = options.id ?? testId(1);
  const random = new Random(++opened, "starts");
  const randomIncarnation = () => Buffer.from(random.bytes(6)).toString("hex");
  return Log.open({ disk, topic: "sales", id, sign: testSign(id), verify: testVerify, randomIncarnation, ...options });
}

export interface ReadEvent {
  readonly name: string;
  readonly text: string;
  readonly missed: number;
}

/** Reads all events that the position lacks, and adds them to the position one by one, as a program does. */
export async function readEvents(
  log: Log,
  position: Position = new Position(),
  textOf: (event: Buffer) => string = String,
): Promise<ReadEvent[]> {
  const events: ReadEvent[] = [];
  for await (const batches of log.read(position.rebasedOn(new Incarnations(log.seen.incarnations)))) {
    for (const batch of batches) events.push(...newEvents(batch, position, textOf));
  }
  return events;
}

function* newEvents(batch: Batch, position: Position, textOf: (event: Buffer) => string): Generator<ReadEvent> {
  const { writer, incarnation, origin } = batch;
  position.incarnations.learn(writer, incarnation, origin);
  let n = batch.first;
  for (const event of eventsOf(batch)) {
    if (position.missing(writer, incarnation, n, n).length > 0) {
      yield {
        name: `${writer}/${incarnation}/${n}`,
        text: textOf(event),
        missed: position.add(writer, incarnation, n),
      };
    }
    n++;
  }
}

/** Copies the batches that the log `to` lacks from the log `from`, as keepers do. */
export async function copyLog(from: Log, to: Log, options: ReadOptions = {}): Promise<void> {
  const position = to.seen.rebasedOn(new Incarnations(from.seen.incarnations));
  for (const writer of from.seen.writers) {
    for (const { incarnation } of from.seen.endsOf(writer))
      to.seen.incarnations.adopt(from.seen.incarnations, writer, incarnation);
  }
  for await (const batches of from.read(position, options)) await to.take(batches);
}
