/** The functions of this file format numbers with their units. They show an unknown value as this dash, never as 0. */
export const UNKNOWN = "–";

type Maybe = number | null | undefined;

function known(value: Maybe): value is number {
  return typeof value === "number" && Number.isFinite(value);
}

/** Formats a count, such as `12,345`. The grouping is the same in every locale, so that tests can read the page. */
export function countText(value: Maybe): string {
  return known(value) ? Math.round(value).toLocaleString("en-US") : UNKNOWN;
}

/**
 * Formats a rate per minute. Rates of 10 or more are rounded to whole numbers. Lower rates have one decimal, so that
 * 0.4 does not become 0.
 */
export function rateText(value: Maybe): string {
  if (!known(value)) return UNKNOWN;
  if (value === 0) return "0";
  return value >= 9.95 ? countText(value) : Math.max(0.1, value).toFixed(1);
}

/** Like `rateText`, but shortens rates of a thousand or more, as in `1.2k`. */
export function briefRateText(value: Maybe): string {
  return known(value) && value >= 999.5 ? `${trimmed(value / 1_000, value < 9_950 ? 1 : 0)}k` : rateText(value);
}

/** Formats CPU use in cores, such as `0.013` or `1.25`. A very small value is shown as `<0.001`, not as 0. */
export function coresText(value: Maybe): string {
  if (!known(value)) return UNKNOWN;
  if (value === 0) return "0";
  if (value < 0.001) return "<0.001";
  return value < 0.1 ? value.toFixed(3) : value < 10 ? trimmed(value, 2) : trimmed(value, 1);
}

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/**
 * Formats bytes in powers of 1,024, with three significant digits: `512 B`, `73.8 MiB`, `2 GiB`. The nodes' memory
 * budgets are given in the same units.
 */
export function bytesText(value: Maybe): string {
  if (!known(value)) return UNKNOWN;
  let unit = 0;
  let scaled = value;
  // Switch to the next unit at 1023.5, because values from there on would be rounded up to 1024.
  while (scaled >= (unit === 0 ? 1_024 : 1_023.5) && unit < UNITS.length - 1) {
    scaled /= 1_024;
    unit += 1;
  }
  const digits = unit === 0 || scaled >= 99.95 ? 0 : scaled >= 9.995 ? 1 : 2;
  return `${trimmed(scaled, digits)} ${UNITS[unit]}`;
}

/** Formats a duration, such as `0.31 ms`, `12.4 ms` or `1.52 s`. */
export function durationText(ms: Maybe): string {
  if (!known(ms)) return UNKNOWN;
  if (ms < 0.01 && ms > 0) return "<0.01 ms";
  if (ms < 10) return `${trimmed(ms, 2)} ms`;
  if (ms < 1_000) return `${trimmed(ms, 1)} ms`;
  if (ms < 60_000) return `${trimmed(ms / 1_000, 2)} s`;
  return `${trimmed(ms / 60_000, 1)} min`;
}

/**
 * Returns `used` as a fraction of `budget`. The result can exceed 1. It is null if either value is unknown or the
 * budget is 0.
 */
export function shareOf(used: Maybe, budget: Maybe): number | null {
  return known(used) && known(budget) && budget > 0 ? used / budget : null;
}

/**
 * Formats `part` as a percentage of `whole`, such as `12 %` or `0.4 %`. A very small part is shown as `<0.1 %`, not as
 * 0.
 */
export function partText(part: Maybe, whole: Maybe): string {
  const share = shareOf(part, whole);
  if (share === null) return UNKNOWN;
  const percent = share * 100;
  if (percent > 0 && percent < 0.1) return "<0.1 %";
  return `${trimmed(percent, percent < 10 ? 1 : 0)} %`;
}

function trimmed(value: number, digits: number): string {
  const text = value.toFixed(digits);
  return digits === 0 ? text : text.replace(/\.?0+$/, "");
}

/** Formats an age, such as `3 min 12 s`. */
export function ageText(ms: number | null | undefined): string {
  if (ms === null || ms === undefined || !Number.isFinite(ms)) return UNKNOWN;
  if (ms < 1_000) return "<1 s";
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 10) return `${minutes} min ${seconds % 60} s`;
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} d`;
}

/** Like `ageText`, but shows only the largest unit, as in `3 min`. */
export function briefAgeText(ms: number | null | undefined): string {
  const text = ageText(ms);
  return text.split(" ").slice(0, 2).join(" ");
}

/**
 * Returns the current age of a value: the age that the console reported, plus the time since the page received that
 * report.
 */
export function ageNow(ageMs: number | null | undefined, receivedAtMs: number, nowMs: number): number | null {
  return ageMs === null || ageMs === undefined ? null : ageMs + Math.max(0, nowMs - receivedAtMs);
}

/**
 * Formats a time as `14:03:22.481` in the user's time zone. Use the result only for display, because the time comes
 * from another machine's clock.
 */
export function clockText(atMs: number): string {
  const at = new Date(atMs);
  const two = (value: number) => String(value).padStart(2, "0");
  return `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}.${String(at.getMilliseconds()).padStart(3, "0")}`;
}

/**
 * Formats a time as `2026-01-31 14:03` in the user's time zone. Use the result only for display, because the time comes
 * from another machine's clock.
 */
export function minuteText(atMs: number): string {
  const at = new Date(atMs);
  const two = (value: number) => String(value).padStart(2, "0");
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  return `${day} ${two(at.getHours())}:${two(at.getMinutes())}`;
}

/** Returns the time at which the day of `atMs` began, in the user's time zone. */
export const dayStartMs = (atMs: number): number => new Date(atMs).setHours(0, 0, 0, 0);

/** Formats a past time as briefly as `nowMs` allows: `14:03`, `yesterday 14:03` or `2026-01-31 14:03`. */
export function whenText(atMs: number, nowMs: number): string {
  const todayMs = dayStartMs(nowMs);
  if (atMs < dayStartMs(todayMs - 1)) return minuteText(atMs);
  return `${atMs < todayMs ? "yesterday " : ""}${clockText(atMs).slice(0, 5)}`;
}

/** A time that is at most this old is shown with its seconds, so that the user sees it advance. */
const RECENT_MS = 600_000;

/** Like `whenText`, for a time that advances, such as the time up to which a topic is complete. */
export const untilText = (untilMs: number, nowMs: number): string =>
  nowMs - untilMs < RECENT_MS ? clockText(untilMs).slice(0, 8) : whenText(untilMs, nowMs);

/** Formats a count with its noun, such as `1 site` or `1,200 events`. */
export const countedText = (count: number, noun: string): string =>
  `${countText(count)} ${noun}${count === 1 ? "" : "s"}`;

/**
 * The demo's node types, in the order in which a request passes through them. They are sorted first, and other types
 * follow alphabetically.
 */
const TYPE_ORDER = ["gateway", "console", "compute", "broker", "registry"];

export function byType(a: string, b: string): number {
  const [left, right] = [TYPE_ORDER.indexOf(a), TYPE_ORDER.indexOf(b)];
  if (left >= 0 && right >= 0) return left - right;
  if (left >= 0 || right >= 0) return left >= 0 ? -1 : 1;
  return compareText(a, b);
}

/**
 * Compares strings by character code, which is enough because names and ids are ASCII. `localeCompare` would need a
 * whole animation frame to sort a thousand names.
 */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Returns the CSS class that colours a mesh. The meshes take four colours in turn, in alphabetical order. */
export function meshClass(mesh: string, meshes: readonly string[]): string {
  const at = meshes.indexOf(mesh);
  return at < 0 ? "mesh-none" : `mesh-${at % 4}`;
}

/** The node's name, or a substitute while the name is unknown. */
export function displayName(node: {
  readonly name: string | null;
  readonly mesh: string;
  readonly type: string;
  readonly key: string;
}): string {
  return node.name ?? `${node.mesh}.${node.type}.? (${node.key.slice(0, 12)})`;
}

/** `mesh1.broker.239dc9` becomes `broker 239dc9`. Names of another form stay as they are. */
export function shortName(name: string): string {
  const [, type, id, ...rest] = name.split(".");
  return type === undefined || id === undefined || rest.length > 0 ? name : `${type} ${id}`;
}

/** The text with a capital first letter, unless it begins with a node's name. */
export function capitalized(text: string): string {
  if (/^[\w-]+\.\w/.test(text)) return text;
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

export function idPrefix(id: string): string {
  return id.slice(0, 6);
}

/** `mesh.boot.gossip_started` becomes `gossip started`. */
export function stepName(span: string): string {
  return span.replace(/^mesh\.boot\./, "").replaceAll("_", " ");
}

/** Formats a time for an input of the type `datetime-local`, in the user's time zone. */
export function localTime(atMs: number): string {
  const zoneMs = new Date(atMs).getTimezoneOffset() * 60_000;
  return new Date(atMs - zoneMs).toISOString().slice(0, 19);
}

/** Says how many of a topic's writers have delivered all their events. */
export function deliveredText(complete: number, writers: number): string {
  if (writers === 1) return `The only writer has ${complete === 1 ? "" : "not "}delivered everything`;
  return `${countText(complete)} of ${countedText(writers, "writer")} ${complete === 1 ? "has" : "have"} delivered everything`;
}
