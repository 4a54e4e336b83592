/**
 * Reads the three parts of a moment: a date, a time of day and a time zone. Each string is in lower case, and has only
 * single spaces. A function returns a string if the part is wrong, and that string says why.
 */
// biome-ignore-all lint/style/noRestrictedGlobals: `Date` only converts here, and reads no clock
import { TimeZone } from "./time-zone.js";

const DAY_MS = 86_400_000;
const MONTHS = "january february march april may june july august september october november december".split(" ");
const DATES = [
  /^(?<year>\d{4})[-/.](?<month>\d\d?|[a-z]{3,9})[-/.](?<day>\d\d?)(?!\d)/,
  /^(?<year>\d{4})-(?<month>\d\d?)(?![\d-])/,
  /^(?<day>\d\d?)\. ?(?<month>\d\d?)\. ?(?<year>\d{4})(?!\d)/,
  /^(?<day>\d\d?)(?<eitherOrder>[-/])(?<month>\d\d?)[-/](?<year>\d{4})(?!\d)/,
  /^(?:[a-z]{3}, )?(?<day>\d\d?)(?:st|nd|rd|th|\.)?[ -](?<month>[a-z]{3,9})[.,]?[ -](?<year>\d{4})(?!\d)/,
  /^(?<month>[a-z]{3,9})\.? (?<day>\d\d?)(?:st|nd|rd|th)?,? (?<year>\d{4})(?!\d)/,
];
const TIME =
  /^(?:t|-|,? (?:at )?)?(\d\d?)(?=:| ?[ap]\.?m)(?::(\d\d?)(?::(\d\d?)(?:[.,](\d+))?)?)?(?: ?([ap])\.?m\b\.?)?/;
/** Some programs print the zone's name after its offset, as in `+0100 CET`. */
const OFFSET = /^(?:utc?|gmt|z)? ?([+-])(\d\d?)(?::?(\d\d))?(?: [a-z]+| \(.*\))?$/;
/** The offsets in hours of the abbreviations that are read. Many others, such as IST, stand for several zones. */
const ABBREVIATIONS = new Map(
  Object.entries({
    ...{ z: 0, ut: 0, utc: 0, gmt: 0, cet: 1, cest: 2 },
    ...{ edt: -4, est: -5, cdt: -5, cst: -6, mdt: -6, mst: -7, pdt: -7, pst: -8 },
  }),
);

/** A day or a month, as wall times. `toMs` is the midnight at which it ends. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  /** The text that follows the date. */
  readonly rest: string;
}

/** Reads the date at the start of the text. Returns undefined if the text does not begin with a date. */
export function dateIn(text: string): Period | string | undefined {
  const match = DATES.map((form) => form.exec(text)).find((each) => each !== null);
  if (match === undefined)
    return /^\d\d?[-/.]\d\d?(?:[-/.]\d{0,2})?(?: \d.*)?$/.test(text) ? "a date needs a year of four digits" : undefined;
  const { year = "", month = "", day, eitherOrder } = match.groups!;
  const monthNumber = Number(month) || (month.length < 3 ? 0 : MONTHS.findIndex((name) => name.startsWith(month)) + 1);
  const readings = [isoDateOf(year, monthNumber, Number(day ?? 1))];
  if (eitherOrder !== undefined) readings.push(isoDateOf(year, Number(day), monthNumber));
  const [date, other] = new Set(readings.filter((each) => each !== undefined));
  if (date === undefined) return `the date ${match[0]} does not exist`;
  if (other !== undefined) return `${match[0]} can mean ${date} or ${other}`;
  const fromMs = Date.parse(date);
  const toMs = day === undefined ? new Date(fromMs).setUTCMonth(monthNumber) : fromMs + DAY_MS;
  return { fromMs, toMs, rest: text.slice(match[0].length) };
}

/** Returns undefined if the date does not exist. `Date.parse` alone would read 31 February as 3 March. */
function isoDateOf(year: string, month: number, day: number): string | undefined {
  const date = `${year}-${twoDigits(month)}-${twoDigits(day)}`;
  return new Date(date).toJSON()?.startsWith(date) ? date : undefined;
}

interface TimeOfDay {
  readonly ms: number;
  /** Whether the time has seconds and no fraction, as in `23:59:59`. */
  readonly namesSecond: boolean;
  /** The text that follows the time. */
  readonly rest: string;
}

/** Reads the time of day at the start of the text. Returns undefined if the text does not begin with such a time. */
export function timeOfDayIn(text: string): TimeOfDay | string | undefined {
  const [typed, hours, minutes = "0", seconds = "", fraction = "", half] = TIME.exec(text) ?? [];
  if (typed === undefined) return undefined;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half === "p" ? 12 : 0);
  const wholeSeconds = 3_600 * hour + 60 * Number(minutes) + Number(seconds);
  const ms = 1_000 * wholeSeconds + Number(fraction.padEnd(3, "0").slice(0, 3));
  if (ms > DAY_MS || Number(minutes) > 59 || Number(seconds) > 59 || (half !== undefined && Number(hours) > 12))
    return "that time of day does not exist";
  return { ms, namesSecond: seconds !== "" && fraction === "" && ms < DAY_MS, rest: text.slice(typed.length) };
}

/** Reads a text that is only a time zone. Returns undefined if the text does not look like a zone. */
export function zoneIn(text: string): TimeZone | string | undefined {
  const name = text.trim().replace(/^\((.*)\)$/, "$1");
  const known = ABBREVIATIONS.get(name);
  const [, sign, hours, minutes = "00"] =
    OFFSET.exec(known === undefined ? name : known < 0 ? `${known}` : `+${known}`) ?? [];
  if (sign !== undefined) return TimeZone.named(`${sign}${twoDigits(Number(hours))}:${minutes}`);
  if (!/^[a-z]{2,20}(?:\/[\w+-]{1,30}){0,2}$/.test(name)) return undefined;
  const zone = name.includes("/") ? TimeZone.named(name) : undefined;
  return zone ?? `${name} is not a known time zone; write a name such as Europe/Berlin, or an offset such as +01:00`;
}

const twoDigits = (value: number): string => String(value).padStart(2, "0");
