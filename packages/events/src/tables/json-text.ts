/**
 * A table stores each value as a JSON string, because parsed values can take 25 times as much memory. Parsing would
 * also round long numbers and turn `1.0` into `1`. Programs in other languages must get back exactly the numbers that
 * they stored.
 */
import { isJson } from "./is-json.js";

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;
const decoder = new TextDecoder();

/** Returns an event's body as one line of JSON. A body that is not JSON becomes a JSON string. */
export function jsonTextOf(body: Uint8Array): string {
  const given = decoder.decode(body);
  return isJson(given) ? withoutSpaces(given) : JSON.stringify(given);
}

/** Takes valid JSON, and removes the white space outside its strings. */
export const withoutSpaces = (json: string): string => (hasSpaces(json) ? json.replace(STRING_OR_SPACE, "$1") : json);

const [SPACE, QUOTE, BACKSLASH] = [0x20, 0x22, 0x5c] as const;

/** Whether valid JSON has white space outside its strings. Unlike `String.replace`, this loop allocates nothing. */
function hasSpaces(json: string): boolean {
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (code === BACKSLASH) at++;
    else if (code <= SPACE && !isInString) return true;
  }
  return false;
}

/** Parses a stored value. Each call returns a new copy, so that a program cannot change the table's value. */
export const parsed = <T>(text: string | undefined): T | undefined =>
  text === undefined ? undefined : JSON.parse(text);

/** Returns a string's size in memory. Every character takes two bytes if any character is beyond Latin-1. */
export const memoryOfText = (text: string): number => (/[^\0-\xff]/.test(text) ? 2 : 1) * text.length;
