import { AsyncResource } from "node:async_hooks";

/**
 * Calls a program's handler or listener in a copy of the current async context. A value that it sets with
 * `AsyncLocalStorage.enterWith` would otherwise leak to the next handler.
 */
export const inOwnScope = <T>(call: () => T): T => new AsyncResource("meshwork").runInAsyncScope(call);
