import { AsyncResource } from "node:async_hooks";

/**
 * Calls a handler or listener of the program in a copy of the current context. What it sets with `AsyncLocalStorage.enterWith`, such as its user, would
 * otherwise stay with the loop that calls it, and reach the next one.
 */
export const inOwnScope = <T>(call: () => T): T => new AsyncResource("meshwork").runInAsyncScope(call);
