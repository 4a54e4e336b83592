/** Each event of a schedule begins with a value that no other event has. The verdicts know the event by that value. */
export const valueIn = (event: Uint8Array): string => Buffer.from(event).toString("latin1").split(" ", 1)[0]!;
