/** Returns the unique string with which each simulated event begins. The checks identify an event by this value. */
export const valueIn = (event: Uint8Array): string => Buffer.from(event).toString("latin1").split(" ", 1)[0]!;
