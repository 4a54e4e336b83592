/**
 * Ends the reader in `pipeline(Readable.from(node.read(…)), response)` when the browser disconnects.
 *
 * Node's `pipeline` notices a closed response only when the next chunk arrives. On a quiet topic, each disconnected
 * browser would therefore leak a reader, until the limit of readers is reached. This module remembers which HTTP
 * response was being handled when a stream began to read. If that response closes early, the reader's pending wait for
 * an event rejects.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ServerResponse } from "node:http";

/**
 * The response of the current HTTP request. The reference is weak, because timers and promises inherit the store and
 * must not keep the response's buffers alive.
 */
const responses = new AsyncLocalStorage<WeakRef<ServerResponse>>();
/**
 * The callbacks that wait for each response to close. They share one `close` listener, even if the response streams
 * many topics.
 */
const waiting = new WeakMap<ServerResponse, Set<() => void>>();
/**
 * The HTTP servers that belong to meshwork itself. Their responses are not tracked, because tracking slows each
 * request. The route handlers of these servers end a read themselves when the client disconnects.
 */
export const ownServers = new WeakSet<object>();
let isWatching = false;

/** Starts tracking the requests of all HTTP servers in this process. Call this when a node starts. */
export function watchHttpRequests(): void {
  if (isWatching) return;
  isWatching = true;
  subscribe("http.server.request.start", (message) => {
    const { server, response } = message as { readonly server: object; readonly response: ServerResponse };
    if (!ownServers.has(server)) responses.enterWith(new WeakRef(response));
  });
}

/**
 * Calls `callback` if the HTTP client disconnects before its response is complete. Call this function when a read
 * begins. It does nothing unless `Readable.from` began the read while an HTTP request was being handled.
 */
export function onBrowserGone(callback: () => void): void {
  const response = responses.getStore()?.deref();
  if (response === undefined || !isBegunByStream()) return;
  const known = waiting.get(response);
  if (known !== undefined) return void known.add(callback);
  const callbacks = new Set([callback]);
  waiting.set(response, callbacks);
  response.once("close", () => {
    if (!response.writableFinished) for (const each of callbacks) each();
  });
}

/** Whether the caller is `Readable.from`. */
function isBegunByStream(): boolean {
  return new Error().stack?.includes("node:internal/streams/from") === true;
}
