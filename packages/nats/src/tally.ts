/**
 * Works out from a subject's messages which events of a topic they hold. It does no I/O.
 *
 * Each message names its event. Some messages also have the mark of their writer, or the sink's whole position. A
 * message with the position is called an anchor, because the messages before it need not be read.
 */
import { attempt } from "@meshwork/base";
import type { Checkpoint } from "@meshwork/events/sink";
import { Position, positionFromText, positionToText, writerOf } from "@meshwork/log";
import { isEventId } from "@meshwork/protocol";
import { HEADER, topicsOf } from "./event-headers.js";
import { type LeftOut, withLeftOut, withoutLeftOut } from "./left-out.js";
import type { Message } from "./stream.js";

export const MARK_HEADER = "Mesh-Mark";
/** Holds the number of events and the position, separated by a space. */
export const POSITION_HEADER = "Mesh-Position";

/** Says what the stream holds up to the message `scanned`. */
export interface Progress extends Checkpoint {
  readonly scanned: number;
  /** The sequence of the sink's last message, or 0. With `id`, it shows whether the stream has lost that message. */
  readonly sequence: number;
  readonly id: string | undefined;
  /** The events for which the stream has only an empty message. */
  readonly leftOut: readonly LeftOut[];
}

export const NO_PROGRESS: Progress = { position: "", events: 0, scanned: 0, sequence: 0, id: undefined, leftOut: [] };

const decoded = (text: string | undefined): Position | undefined =>
  text ? attempt(() => positionFromText(text)) : undefined;

/** Keeps those events of the `earlier` list for which a restored stream still has its empty message. */
export function afterRestore(progress: Progress, earlier: readonly LeftOut[]): Progress {
  const position = decoded(progress.position);
  const kept = earlier.filter(({ id }) => {
    const [writer = "", incarnation = "", n] = id.split("/");
    const isSent = position?.missing(writerOf(writer), incarnation, Number(n), Number(n)).length === 0;
    return isSent && !progress.leftOut.some((each) => each.id === id);
  });
  return { ...progress, leftOut: withLeftOut(kept, progress.leftOut) };
}

export class Tally {
  /** Whether the result is right, even if messages before the first added message were left out. */
  isAnchored = false;
  readonly #topic: string;
  #progress: Progress;
  /** The events since the position in `#progress`, together with that position. Undefined while there are none. */
  #position: Position | undefined;
  /** The last mark of each writer, from the messages of `examples/bridge.mjs` in version 0.6 and before. */
  readonly #bridgeMarks = new Map<string, string>();

  /** `topic` is the topic's full name. */
  constructor(topic: string, before: Progress) {
    this.#topic = topic;
    this.#progress = before;
  }

  add(message: Pick<Message, "sequence" | "headers">): void {
    const { sequence, headers } = message;
    const id = headers.get(HEADER.id);
    this.#progress = { ...this.#progress, scanned: sequence };
    if (id === undefined && this.#progress.id === undefined) this.#addOfBridge(message);
    if (id === undefined || !isEventId(id) || topicsOf(message)[0] !== this.#topic) return;
    const [writer = "", incarnation = "", n] = id.split("/");
    const { leftOut } = this.#progress;
    if (headers.get(HEADER.resent) !== undefined) {
      this.#progress = { ...this.#progress, sequence, id, leftOut: withoutLeftOut(leftOut, id) };
      return;
    }
    const bytes = Number(headers.get(HEADER.tooLarge));
    // A copy of an old empty message must not list its event again.
    if (bytes > 0 && this.#merge(undefined).missing(writerOf(writer), incarnation, Number(n), Number(n)).length > 0)
      this.#progress = { ...this.#progress, leftOut: withLeftOut(leftOut, [{ id, bytes }]) };
    const [events, position] = headers.get(POSITION_HEADER)?.split(" ") ?? [];
    // Another program may publish a copy of an old message, which must not move the position back.
    const [anchored, mayBeOld] = [decoded(position), Number(events) <= this.#progress.events];
    if (anchored && mayBeOld && (this.#position ?? decoded(this.#progress.position))?.contains(anchored)) return;
    if (anchored !== undefined) this.#anchor(position!, Number(events) || 0);
    else {
      this.#merge(decoded(headers.get(MARK_HEADER))).add(writerOf(writer), incarnation, Number(n));
      this.#progress = { ...this.#progress, events: this.#progress.events + 1 };
    }
    this.#progress = { ...this.#progress, sequence, id };
  }

  get progress(): Progress {
    // The bridge cut the position of an even earlier bridge into parts, whose names begin with `#`.
    const texts = [...this.#bridgeMarks].sort().map(([, text]) => text);
    for (const text of texts.join("").split(",")) if (text !== "") this.#merge(decoded(text));
    return this.#position ? { ...this.#progress, position: positionToText(this.#position) } : this.#progress;
  }

  #anchor(position: string, events: number): void {
    this.#progress = { ...this.#progress, position, events };
    this.#position = undefined;
    this.#bridgeMarks.clear();
    this.isAnchored = true;
  }

  #merge(other: Position | undefined): Position {
    this.#position ??= decoded(this.#progress.position) ?? new Position();
    if (other !== undefined) this.#position.merge(other);
    return this.#position;
  }

  /** The bridge had its stream to itself, so a message's sequence is also the number of events. */
  #addOfBridge({ sequence, headers }: Pick<Message, "sequence" | "headers">): void {
    const [position, marks, writers] = [headers.get("Position"), headers.get("Mark"), headers.get("Writers")];
    if (decoded(position) !== undefined) this.#anchor(position!, sequence);
    else if (marks !== undefined && writers !== undefined) {
      for (const [writer = "", text = ""] of marks.split("\n").map((mark) => mark.split(" ")))
        this.#bridgeMarks.set(writer, text);
      this.isAnchored ||= this.#bridgeMarks.size >= Number(writers);
    } else return;
    this.#progress = { ...this.#progress, events: sequence, sequence };
  }
}
