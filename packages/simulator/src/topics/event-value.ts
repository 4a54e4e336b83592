import { decodeEvent } from "@meshwork/protocol";

/** Returns the unique string with which each simulated event begins. The checks identify an event by this value. */
export const valueIn = (event: Uint8Array): string =>
  Buffer.from(decodeEvent(event).body!).toString("latin1").split(" ", 1)[0]!;

/** In a schedule with keys, one reader wants only the events with this key. */
export const WANTED_KEY = "wanted";
/** The value of an event with another key begins with this prefix. */
export const UNWANTED = "u";
