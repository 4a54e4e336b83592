/**
 * The state that sinks store beside the Parquet files, and the rules for files that have disappeared. No I/O.
 *
 * The state guards the days that were written last. If such a day has lost a file, the sink reads the topic again and
 * adds what that day lacks. All other folders belong to the user, and what the user deletes there stays deleted.
 */
import type { Checkpoint } from "@meshwork/events/sink";
import { type Position, positionFromText, positionToText, writerOf } from "@meshwork/log";
import { numberOf, type StoredFile } from "./file-names.js";
import type { IdRanges } from "./id-set.js";

/** A start lists this many folders, however old the directory is. Common retention periods are longer. */
const GUARDED_DAYS = 7;
const DAY_MS = 86_400_000;
/** A writer with a wrong clock can claim a later time, but readers understand only years of four digits. */
const LAST_DAY = Date.UTC(9999, 11, 31) / DAY_MS;

/** The sink's files of one day up to the number `last`: how many they are, and their total size. */
export interface Guard {
  readonly day: string;
  readonly last: number;
  readonly files: number;
  readonly bytes: number;
}

export interface State extends Checkpoint {
  /** The day that was written last comes last. */
  readonly guards: readonly Guard[];
  /**
   * The store's Unix time at which the sink last began without a position, or with an older one. A file from before
   * that time may have events that the position lacks.
   */
  readonly beganAtMs?: number | undefined;
  /**
   * Present while the sink reads the topic again. The events of the position `before` were stored once, so the sink
   * stores them again only into the folders of `days`.
   */
  readonly repair?: { readonly before: string; readonly days: readonly string[] } | undefined;
}

type FilesOf = (day: string) => readonly StoredFile[];

export const EMPTY_STATE: State = { position: "", events: 0, guards: [] };

export const dayNumberOf = (timeMs: number): number => Math.min(LAST_DAY, Math.floor(timeMs / DAY_MS));
export const dayOf = (dayNumber: number): string => new Date(dayNumber * DAY_MS).toISOString().slice(0, 10);

function guardOf(day: string, all: readonly StoredFile[], upTo = Number.POSITIVE_INFINITY): Guard {
  const files = all.filter((file) => numberOf(file) > 0 && numberOf(file) <= upTo);
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  return { day, last: numberOf(files.at(-1) ?? { name: "" }), files: files.length, bytes };
}

export function isIntact(guard: Guard, files: readonly StoredFile[]): boolean {
  const found = guardOf(guard.day, files, guard.last);
  return found.files === guard.files && found.bytes === guard.bytes;
}

/** Returns the state after a batch whose events are now in the folders of `days`. */
export function afterBatch(state: State, to: Checkpoint, days: readonly string[], filesOf: FilesOf): State {
  const others = state.guards.filter(({ day }) => !days.includes(day));
  const guards = [...others, ...days.map((day) => guardOf(day, filesOf(day)))].slice(-GUARDED_DAYS);
  const isRepaired = state.repair && positionFromText(to.position).contains(positionFromText(state.repair.before));
  return { ...state, position: to.position, events: to.events, guards, repair: isRepaired ? undefined : state.repair };
}

/** Compares the guards with the folders. Returns the state to go on with, and the days that have to be repaired. */
export function afterAudit(state: State, filesOf: FilesOf): { state: State; damaged: readonly string[] } {
  const isEmpty = ({ day }: Guard) => filesOf(day).length === 0;
  const isWhole = (guard: Guard) => isIntact(guard, filesOf(guard.day));
  const wasMerged = ({ day }: Guard) => filesOf(day).some((file) => numberOf(file) === 0);
  const hasExpired = ({ day }: Guard) =>
    state.guards.every((other) => other.day > day || isEmpty(other)) &&
    state.guards.some((other) => other.day > day && !isEmpty(other));
  // A merged day keeps a guard, because its files show that the directory has not been emptied.
  const kept = state.guards
    .map((guard) => (!isWhole(guard) && wasMerged(guard) ? guardOf(guard.day, filesOf(guard.day)) : guard))
    .filter((guard) => isWhole(guard) || !hasExpired(guard));
  const damaged = kept.filter((guard) => !isWhole(guard)).map(({ day }) => day);
  if (damaged.length === 0) return { state: { ...state, guards: kept }, damaged };
  // Somebody has deleted all the files, so the older days are wanted again too.
  if (kept.every(isEmpty)) return { state: { ...EMPTY_STATE, beginning: state.beginning }, damaged };
  const before = positionToText(unionOf(state.position, state.repair?.before ?? ""));
  const repair = { before, days: [...new Set([...(state.repair?.days ?? []), ...damaged])] };
  const guards = kept.map(({ day }) => guardOf(day, filesOf(day)));
  return { state: { ...state, ...EMPTY_STATE, guards, repair }, damaged };
}

/**
 * Lets a repair begin with the events that the files still have, which are `held`. Otherwise these events would count
 * as missed if the topic has deleted them.
 */
export function withHeld(state: State, held: IdRanges): State {
  const before = positionFromText(state.repair!.before);
  const lacking = before.copy();
  if (state.beginning) lacking.removeAll(positionFromText(state.beginning));
  const wanted = lacking.distinctCount;
  for (const [prefix, ranges] of Object.entries(held)) {
    const [id = "", incarnation = ""] = prefix.split("/");
    const writer = writerOf(id);
    const [end, fork] = before.endsOf(writer);
    for (const [first, last] of end === undefined ? [] : ranges) {
      // A position names only a writer's last incarnations. Before these, the number alone identifies an event.
      const isOld = !fork && last <= end!.n && !before.incarnations.incarnationAt(writer, end!.incarnation, last);
      lacking.remove(writer, isOld ? end!.incarnation : incarnation, first, last);
    }
  }
  const position = positionToText(before.without(lacking));
  const events = wanted - lacking.distinctCount;
  return { ...state, position, events, repair: lacking.count > 0 ? state.repair : undefined };
}

function unionOf(...texts: readonly string[]): Position {
  const [union, ...others] = texts.filter((text) => text !== "").map((text) => positionFromText(text));
  for (const other of others) union!.merge(other);
  return union!;
}
