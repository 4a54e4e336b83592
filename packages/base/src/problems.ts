/**
 * The list of open problems, which also decides when a problem is logged. A problem has a kind and a subject, such as a
 * topic. Code raises a problem whenever it meets the fault, and needs no memory of its own.
 *
 * 1. A problem is logged when it begins, also if it has ended before.
 * 2. A condition or an incident that lasts is logged again once a day.
 * 3. An incident is also logged when it happens for the 10th time, the 100th time and so on.
 * 4. Each kind has a number of lines for each hour, so that it cannot flood the log. Beyond them, only its 10th line,
 *    its 100th line and so on are written. A condition that got no line is logged in a later hour, if it still lasts.
 *
 * A node or a process owns this object, and closes it. Each kind holds at most `MAX_SUBJECTS` problems.
 */
import { dropOldest } from "./drop-oldest.js";
import { MESH_ERRORS, type MeshError } from "./errors.js";
import type { ProblemKind } from "./problem-kinds.js";
import { withoutTokens } from "./tokens.js";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const CHECK_MS = 10_000;
const LINES_PER_HOUR = 100;
/** Clients can make up any number of subjects. A kind that has more forgets its oldest problem. */
const MAX_SUBJECTS = 1_000;
const MAX_SUBJECT_CHARS = 500;
const MAX_MESSAGE_CHARS = 2_000;

/** Something that is wrong at a node. [Problems](problems.md) lists the kinds. */
export interface OpenProblem {
  /** The name of the problem's kind, such as `archive-fails`. */
  readonly kind: string;
  /** Names what has the problem, such as a topic or a file. It is empty if the whole node has the problem. */
  readonly subject: string;
  readonly severity: "error" | "warning";
  /** A `condition` lasts until its cause is gone, a `mistake` until a restart, and an `incident` for an hour. */
  readonly policy: "condition" | "mistake" | "incident";
  readonly code: string;
  /** Says what has happened most recently. */
  readonly message: string;
  /** Says what problems of this kind mean. */
  readonly meaning: string;
  /** Says what to do about problems of this kind. */
  readonly advice: string;
  /** The Unix time at which the problem began, by the node's clock. */
  readonly sinceMs: number;
  /** The alert with which the console reports the same fault. */
  readonly alert?: string;
}

export interface ProblemLine {
  readonly kind: ProblemKind;
  readonly subject: string;
  readonly code: string;
  readonly text: string;
  /** True if the line says that a condition has ended. */
  readonly hasEnded: boolean;
  /** The exception whose stack belongs below the line. */
  readonly thrown?: unknown;
}

export interface ProblemClock {
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  /** Sets a timer that does not keep the process alive, and returns a function that cancels it. */
  readonly inBackground: (ms: number, run: () => void) => () => void;
}

export interface RaiseOptions {
  /** The exception whose stack is shown below the message. */
  readonly thrown?: unknown;
  /** The size of the harm, such as a number of lost events. A problem that has grown is logged again. */
  readonly extent?: number | undefined;
  /** Logs the problem even if it is open already, for example because its cause has changed. */
  readonly isNews?: boolean;
  /** Ends a condition without a call of `clear`. It is asked every ten seconds, and before the problem is listed. */
  readonly lasts?: (() => boolean) | undefined;
}

interface Entry {
  readonly sinceMs: number;
  readonly sinceWallMs: number;
  readonly raisedAtMs: number;
  readonly count: number;
  readonly extent: number;
  readonly code: string;
  readonly message: string;
  readonly lasts: RaiseOptions["lasts"];
  loggedAtMs: number | undefined;
}

interface KindState {
  readonly kind: ProblemKind;
  readonly open: Map<string, Entry>;
  hour: { readonly sinceMs: number; lines: number };
}

export class Problems {
  readonly #clock: ProblemClock;
  readonly #write: (line: ProblemLine) => void;
  readonly #kinds = new Map<string, KindState>();
  /** The included lists, each with the name of its owner. The owner removes its list when it ends. */
  readonly #parts = new Map<Problems, string>();
  #cancelReview: (() => void) | undefined;
  #cancelCheck: (() => void) | undefined;
  #isClosed = false;

  constructor(clock: ProblemClock, write: (line: ProblemLine) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** Returns the time by which the problems are dated. On a node, this is the mesh's time. */
  wallMs(): number {
    return this.#clock.wallMs();
  }

  get size(): number {
    const own = [...this.#kinds.values()].map(({ open }) => open);
    return [...own, ...this.#parts.keys()].reduce((sum, { size }) => sum + size, 0);
  }

  /**
   * Also lists the problems of a part that writes its own lines, such as a sink. Their subjects then begin with `owner`.
   * Returns a function that removes them.
   */
  include(part: Problems, owner = ""): () => void {
    this.#parts.set(part, owner);
    return () => void this.#parts.delete(part);
  }

  sizeOf(kind: ProblemKind): number {
    return this.#kinds.get(kind.name)?.open.size ?? 0;
  }

  /** Begins a problem, or updates its message. A string as `error` gets the code of the kind. */
  raise(kind: ProblemKind, subject: string, error: MeshError | string, options: RaiseOptions = {}): void {
    const nowMs = this.#clock.nowMs();
    const state = this.#kinds.get(kind.name) ?? { kind, open: new Map(), hour: { sinceMs: nowMs, lines: 0 } };
    this.#kinds.set(kind.name, state);
    const key = printable(subject, MAX_SUBJECT_CHARS);
    this.#check(state, key);
    const found: Entry | undefined = state.open.get(key);
    const before = found && !isOver(kind, found, nowMs) ? found : undefined;
    const entry: Entry = {
      ...(before ?? { sinceMs: nowMs, sinceWallMs: this.#clock.wallMs(), loggedAtMs: undefined }),
      raisedAtMs: nowMs,
      count: (before?.count ?? 0) + 1,
      extent: options.extent ?? 0,
      lasts: options.lasts,
      code: typeof error === "string" ? kind.code : error.code,
      message: printable(typeof error === "string" ? error : warningTextOf(error), MAX_MESSAGE_CHARS),
    };
    dropOldest(state.open.set(key, entry), MAX_SUBJECTS);
    if (before === undefined || options.isNews || entry.extent > before.extent)
      this.#log(state, key, entry, options.thrown);
    else if (kind.policy === "incident" && isPowerOfTen(entry.count)) this.#log(state, key, entry);
    if (kind.policy !== "mistake") this.#planReview();
    if (entry.lasts !== undefined) this.#planCheck();
  }

  /** Ends a problem, so that its next beginning is logged. While the kind has no problem, this costs one lookup. */
  clear(kind: ProblemKind, subject: string): void {
    const state = this.#kinds.get(kind.name);
    if (state?.open.size) this.#end(state, printable(subject, MAX_SUBJECT_CHARS));
  }

  /** Ends the conditions whose subject no longer exists, for example because its topic is deleted. */
  clearWhere(isGone: (kind: ProblemKind, subject: string) => boolean): void {
    for (const state of this.#kinds.values()) {
      if (state.kind.policy !== "condition") continue;
      for (const subject of state.open.keys()) if (isGone(state.kind, subject)) this.#end(state, subject);
    }
  }

  /** Returns the open problems that were last raised at or after `fromMs` of the monotonic clock. */
  list(fromMs = Number.NEGATIVE_INFINITY): OpenProblem[] {
    const nowMs = this.#clock.nowMs();
    this.#checkAll();
    const listed: OpenProblem[] = [];
    for (const { kind, open } of this.#kinds.values()) {
      const { name, severity, policy, meaning, advice, alert } = kind;
      if (severity === "note") continue;
      for (const [subject, entry] of open) {
        if (entry.raisedAtMs < fromMs || isOver(kind, entry, nowMs)) continue;
        const { code, message, sinceWallMs: sinceMs } = entry;
        listed.push({
          kind: name,
          subject,
          severity,
          policy,
          code,
          message,
          meaning,
          advice,
          sinceMs,
          ...(alert && { alert }),
        });
      }
    }
    for (const [part, owner] of this.#parts)
      for (const problem of part.list(fromMs))
        listed.push({ ...problem, subject: `${owner} ${problem.subject}`.trim() });
    return listed.sort(byUrgency);
  }

  /** Forgets all problems without a line, as a restart does. */
  forget(): void {
    this.#cancelTimers();
    this.#kinds.clear();
  }

  /**
   * Call this when the owner begins to stop. Problems are still logged after that, but none is said to have ended,
   * because stopping does not remove a cause.
   */
  close(): void {
    this.#isClosed = true;
    this.#parts.clear();
    this.#cancelTimers();
  }

  #cancelTimers(): void {
    this.#cancelReview?.();
    this.#cancelCheck?.();
    this.#cancelReview = this.#cancelCheck = undefined;
  }

  #planCheck(): void {
    if (this.#isClosed) return;
    this.#cancelCheck ??= this.#clock.inBackground(CHECK_MS, () => {
      this.#cancelCheck = undefined;
      this.#checkAll();
    });
  }

  #checkAll(): void {
    for (const state of this.#kinds.values()) for (const subject of state.open.keys()) this.#check(state, subject);
  }

  #check(state: KindState, subject: string): void {
    const lasts = state.open.get(subject)?.lasts;
    if (lasts === undefined || this.#isClosed) return;
    if (lasts()) this.#planCheck();
    else this.#end(state, subject);
  }

  #end({ kind, open }: KindState, subject: string): void {
    const entry = open.get(subject);
    open.delete(subject);
    if (entry?.loggedAtMs === undefined || kind.policy !== "condition" || this.#isClosed) return;
    const text = `the problem ${kind.name}${subject && ` of ${subject}`} has ended`;
    this.#write({ kind, subject, code: entry.code, text, hasEnded: true });
  }

  #log(state: KindState, subject: string, entry: Entry, thrown?: unknown): void {
    const { kind } = state;
    const nowMs = this.#clock.nowMs();
    if (nowMs - state.hour.sinceMs >= HOUR_MS) state.hour = { sinceMs: nowMs, lines: 0 };
    const lines = ++state.hour.lines;
    const isFlood = lines > (kind.linesPerHour ?? LINES_PER_HOUR);
    if (isFlood && !isPowerOfTen(lines)) return;
    entry.loggedAtMs = nowMs;
    const remark = isFlood
      ? ` (${lines.toLocaleString("en")} warnings like this within an hour)`
      : ageOf(kind, entry, nowMs);
    this.#write({ kind, subject, code: entry.code, text: entry.message + remark, hasEnded: false, thrown });
  }

  #planReview(): void {
    if (!this.#isClosed) this.#cancelReview ??= this.#clock.inBackground(HOUR_MS, () => this.#review());
  }

  /** Removes the incidents that are over, and logs the problems whose line is due. */
  #review(): void {
    const nowMs = this.#clock.nowMs();
    this.#cancelReview = undefined;
    for (const state of this.#kinds.values()) {
      if (state.kind.policy === "mistake") continue;
      for (const [subject, entry] of state.open) {
        if (isOver(state.kind, entry, nowMs)) state.open.delete(subject);
        else if (entry.loggedAtMs === undefined || nowMs - entry.loggedAtMs >= DAY_MS) this.#log(state, subject, entry);
      }
      if (state.open.size > 0) this.#planReview();
    }
  }
}

/** Orders problems: errors come first, and then the older problems. */
export const byUrgency = (one: OpenProblem, other: OpenProblem): number =>
  Number(other.severity === "error") - Number(one.severity === "error") || one.sinceMs - other.sinceMs;

/**
 * Returns the error's message, followed by the hint that was written for this error. The general hint of the error's code
 * is left out, because it is meant for a call that has failed: "raise timeoutMs" does not help with a warning.
 */
export function warningTextOf({ code, message, hint }: MeshError): string {
  if (!hint || hint === MESH_ERRORS[code]?.hint || message.includes(hint)) return message;
  return `${message}${/^[A-Z]/.test(hint) ? "." : ";"} ${hint}`;
}

const isOver = (kind: ProblemKind, entry: Entry, nowMs: number): boolean =>
  kind.policy === "incident" && nowMs - entry.raisedAtMs >= HOUR_MS;

const isPowerOfTen = (count: number): boolean => /^10+$/.test(String(count));

/** Returns the remark that tells a repeated line from the first line of its problem. */
function ageOf(kind: ProblemKind, { count, sinceMs }: Entry, nowMs: number): string {
  if (kind.policy === "incident") return count > 1 ? ` (${count.toLocaleString("en")} times so far)` : "";
  const days = Math.floor((nowMs - sinceMs) / DAY_MS);
  return days === 0 ? "" : ` (this has lasted for ${days === 1 ? "a day" : `${days} days`})`;
}

/** Peers and clients supply parts of these strings, which must neither forge lines of the log nor fill the memory. */
function printable(text: string, maxChars: number): string {
  const line = withoutTokens(text).replaceAll(/\p{Cc}+/gu, " ");
  // A slice would keep the whole string alive, so the characters are copied.
  return line.length <= maxChars ? line : [...line.slice(0, maxChars), "…"].join("");
}
