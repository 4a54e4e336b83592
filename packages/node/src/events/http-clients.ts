/**
 * A program can stream a topic to a browser with `pipeline(Readable.from(node.read(…)), response)`. This module ends
 * the read when the browser disconnects.
 *
 * The `pipeline` function of Node.js notices a closed response only when the next chunk arrives. On a quiet topic, each
 * disconnected browser would therefore leak a reader, until the node reaches its limit of readers. This module
 * remembers which HTTP response was being handled when each read began. If that response closes early, the reader stops
 * waiting for the next event and throws.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ServerResponse } from "node:http";

/**
 * The response of the current HTTP request. Timers and promises that are created during the request inherit this value,
 * and can outlive the request. The reference is weak, so that they do not keep the response's buffers in memory.
 */
const responses = new AsyncLocalStorage<WeakRef<ServerResponse>>();
/**
 * The callbacks that wait for each response to close. They share one `close` listener, even if the response streams
 * many topics.
 */
const waiting = new WeakMap<ServerResponse, Set<() => void>>();
/**
 * The HTTP servers that belong to meshwork itself. Their route handlers end a topic read themselves when the client
 * disconnects. This module therefore need not track their responses, which would slow each request.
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
