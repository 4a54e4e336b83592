/**
 * Lets TCP connections survive a slow handshake. If a name has several addresses, Node.js gives up on each address but
 * the last after 250 or 500 ms. On a satellite uplink without IPv6, no attempt would ever succeed.
 */
import { getDefaultAutoSelectFamilyAttemptTimeout, setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";

/**
 * TCP repeats a lost SYN after 1 s and 3 s. The time is not longer, because an address that drops all packets delays
 * each new connection by this much.
 */
const ATTEMPT_MS = 4_000;

/** Returns the option for an agent, a request or a socket. A longer default of the process stays in force. */
export const slowHandshakes = (): { readonly autoSelectFamilyAttemptTimeout: number } => ({
  autoSelectFamilyAttemptTimeout: Math.max(ATTEMPT_MS, getDefaultAutoSelectFamilyAttemptTimeout()),
});

/**
 * Changes the default of the whole process, for clients that take no such option, such as `fetch` and `pg`. Only
 * commands call this function, because a library must not change the connections of its program.
 */
export const allowSlowHandshakes = (): void =>
  setDefaultAutoSelectFamilyAttemptTimeout(slowHandshakes().autoSelectFamilyAttemptTimeout);
