import { AsyncResource } from "node:async_hooks";

/**
 * Calls a program's handler or listener in a copy of the current async context. Without the copy, a value that one
 * handler sets with `AsyncLocalStorage.enterWith` would leak to the next handler.
 */
export const inOwnScope = <T>(call: () => T): T => new AsyncResource("meshwork").runInAsyncScope(call);
