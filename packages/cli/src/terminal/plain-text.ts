/**
 * Makes text safe for a terminal. Every control character is replaced, including line breaks and colour codes, unless
 * `ownLines` or `ownCodes` has marked it as trusted. Text from other nodes is thus printed safely, on one line, even if
 * a command forgets to sanitise it.
 *
 * The marker for trusted characters contains a random number that is never printed, so untrusted text cannot imitate
 * the marker. The marker has the form of a colour code, and therefore takes no width in a table.
 */
import { randomInt } from "node:crypto";

/**
 * Matches the characters that could control the terminal, or change the layout or direction of the text. Zero-width
 * joiners do not match, because emojis and some scripts need them.
 */
const CONTROL = /\r\n|[\p{Cc}\u061C\u200E\u200F\u2028-\u202E\u2066-\u2069]/gu;
/** `JSON.stringify` leaves these control characters as they are. */
const CONTROL_IN_JSON = /[\u007F-\u009F\u061C\u200E\u200F\u2028-\u202E\u2066-\u2069]/gu;
const SHOWN: Readonly<Record<string, string>> = { "\n": "\\n", "\r\n": "\\n", "\t": "\\t" };

const CSI = "\u001b[";
const SECRET = Array.from({ length: 4 }, () => randomInt(10_000)).join(";");
const MARK = `${CSI}${SECRET};`;
const MARK_PATTERN = `\u001b\\[${SECRET};`;
/** Matches the sequences that are marked as trusted: a colour code, a line break, a tab, or the erase-line code. */
const MARKED = new RegExp(`(${MARK_PATTERN}(?:\\d+m|m[\\n\\t]?|K))`);
const LAYOUT = new RegExp(`(?:${MARK_PATTERN}m)?([\\n\\t])`, "g");
/**
 * Matches the style codes that meshwork uses: bold, dim and the eight text colours. None of these codes can hide text.
 */
const COLOUR = new RegExp(`${CSI.replace("[", "\\[")}([012]|22|3[0-79])m`, "g");
const ERASE = `\r${CSI}2K`;

/** The code that erases the terminal's current line. */
export const ERASE_LINE = `${MARK}K`;

/**
 * Marks the line breaks and tabs of a string as trusted, so that they are printed unchanged. Pass untrusted values
 * through `plainText` before putting them into the string.
 */
export const ownLines = (text: string): string => text.replace(LAYOUT, `${MARK}m$1`);

/** Marks the colour codes and the erase-line code in a string as trusted, so that they are printed unchanged. */
export const ownCodes = (text: string): string => text.replace(COLOUR, `${MARK}$1m`).replaceAll(ERASE, ERASE_LINE);

/**
 * Applies `ofMarked` to the sequences in `text` that are marked as trusted, and `ofOthers` to the text between them.
 */
function mapParts(text: string, ofMarked: (part: string) => string, ofOthers: (part: string) => string): string {
  if (!text.includes(MARK)) return ofOthers(text);
  return text
    .split(MARKED)
    .map((part, at) => (at % 2 === 1 ? ofMarked(part) : ofOthers(part)))
    .join("");
}

const same = (text: string): string => text;
const replaced = (text: string): string => text.replace(CONTROL, (found) => SHOWN[found] ?? "\uFFFD");

function codeOf(marked: string): string {
  const code = marked.slice(MARK.length);
  if (code === "K") return ERASE;
  return code.startsWith("m") ? code.slice(1) : `${CSI}${code}`;
}

/**
 * Returns the text on one line and without control characters, except those that `ownLines` or `ownCodes` has marked as
 * trusted.
 */
export const plainText = (text: string): string => mapParts(text, same, replaced);

/**
 * Like `plainText`, for a table cell in any column except the last. It also replaces runs of spaces, which would look
 * like the end of the column.
 */
export const plainColumn = (text: string): string =>
  plainText(text).replace(/\p{Zs}{2,}/gu, (gap, at: number, all: string) =>
    at === 0 || at + gap.length === all.length ? gap : "␣".repeat(gap.length),
  );

/** Like `plainText`, but each frame of an error's stack stays on its line. */
export const plainStack = (stack: string): string =>
  stack
    .split(/\n(?= {4}at )/)
    .map(plainText)
    .join("\n");

/** Returns JSON with the same value, and without control characters in its strings. */
export const plainJson = (json: string): string =>
  json.replace(CONTROL_IN_JSON, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);

/**
 * Removes the markers that `ownLines` and `ownCodes` put into a string to flag line breaks and colour codes as safe to
 * print. All other text stays unchanged. Use this function for text that goes into a file or a JSON value.
 */
export const unmarked = (text: string): string => mapParts(text, codeOf, same);

/** Sanitises a string that a command prints to stdout or stderr. One leading and one trailing line break are kept. */
export function printable(text: string, isJson = false): string {
  const before = text.startsWith("\n") ? "\n" : "";
  const after = text.length > before.length && text.endsWith("\n") ? "\n" : "";
  const inner = text.slice(before.length, text.length - after.length);
  return before + mapParts(inner, codeOf, isJson ? (part) => replaced(plainJson(part)) : replaced) + after;
}

/** Returns the same JSON value, with `plainText` applied to all its strings. */
export function withPlainTexts<T>(value: T): T {
  if (typeof value === "string") return plainText(value) as T;
  if (Array.isArray(value)) return value.map(withPlainTexts) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [plainText(key), withPlainTexts(each)])) as T;
}
