/** Tells which changes of a retained message have certainly replaced other changes. */
import type { Ledger, Message } from "./ledger.js";
import { isLostToDamage, mayDisagree } from "./verdicts.js";
import { type HubWorld, NEVER } from "./world.js";

/** A hub dates a change up to this much after its clock, so that the change follows the changes that it knows. */
export const DATING_MS = 20;

export const changesOf = ({ messages }: Ledger, topic: string): Message[] =>
  messages.filter((each) => each.retain && each.topic === topic);

/** Whether `one` has certainly lost against `other`. With `byTrueTime`, the errors of the clocks are ignored. */
export function isEarlier(world: HubWorld, one: Message, other: Message, byTrueTime = false): boolean {
  const isSameHub = one.from.hub === other.from.hub;
  const [wire] = one.wires;
  if (!byTrueTime && mayDisagree(world, one.from.hub, other.from.hub)) return false;
  // A will follows the earlier changes at its own hub. Otherwise it is dated by its device's last activity there.
  if (one.delayMs !== undefined) {
    const publishedMs = one.receipts.findLast(({ isStored }) => !isStored)?.atMs ?? NEVER;
    const wires = one.from.wires.filter(({ accepted }) => accepted !== undefined && accepted.writtenMs < publishedMs);
    const activeMs = Math.max(wire!.heardMs, ...wires.map(({ heardMs }) => Math.min(heardMs, publishedMs)));
    return (isSameHub ? publishedMs : activeMs) + DATING_MS < other.sentMs;
  }
  if (one.wires.length === 1 && other.wires.length === 1 && wire === other.wires[0] && other.delayMs === undefined)
    return one.serial < other.serial;
  const seenMs = one.wires.length === 1 ? (one.receipts[0]?.atMs ?? NEVER) : NEVER;
  const takenMs = Math.min(one.acknowledgedMs, seenMs, Math.max(...one.wires.map(({ finishedMs }) => finishedMs)));
  return takenMs + DATING_MS < other.sentMs;
}

/**
 * Whether a change at another hub may have replaced this retained message, so that clients need not get it. With "or
 * replace", the message may also be the one that has replaced the other hub's change.
 */
export function mayBeReplaced(world: HubWorld, ledger: Ledger, message: Message, also?: "or replace"): boolean {
  const isRival = (other: Message) =>
    other.from.hub !== message.from.hub && (also !== undefined || !isEarlier(world, other, message));
  return message.retain && changesOf(ledger, message.topic).some(isRival);
}

/** Returns the changes that may have caused this value. Deletions cannot be told apart. */
export const candidatesFor = (value: Message | undefined, changes: readonly Message[]): Message[] =>
  value === undefined ? changes.filter(({ isDeletion }) => isDeletion) : [value];

/** Whether the hub passes the message on without storing it first. It does so with a will that its disk refuses. */
export const mayLackEvent = ({ qos, delayMs, from, sentMs }: Message): boolean =>
  qos === 0 || (delayMs !== undefined && from.hub.had("full", sentMs, NEVER));

/** Whether the change is certainly on a disk. A message with QoS 0 is on a disk if it has reached another hub. */
export const isStored = ({ acknowledgedMs, receipts, from }: Message): boolean =>
  acknowledgedMs !== NEVER || receipts.some(({ qos, client }) => qos > 0 || client.hub !== from.hub);

export const isBeaten = (world: HubWorld, change: Message, changes: readonly Message[], byTrueTime = false): boolean =>
  changes.some(
    (other) => isStored(other) && !isLostToDamage(world, other) && isEarlier(world, change, other, byTrueTime),
  );
