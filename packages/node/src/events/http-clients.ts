/**
 * Ends the reader in `pipeline(Readable.from(node.read(…)), response)` when the browser disconnects.
 *
 * Node's `pipeline` notices a closed response only with the next chunk. On a quiet topic, each browser would therefore
 * leak a reader, until the limit of readers is reached. This module remembers the HTTP response during which a stream
 * began to read. When that response closes early, the wait for the next event fails.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ServerResponse } from "node:http";

/**
 * The response of the current HTTP request. The reference is weak, because timers and promises inherit the store and
 * must not keep the response's buffers alive.
 */
const responses = new AsyncLocalStorage<WeakRef<ServerResponse>>();
/** The callbacks of each response, so that it needs only one `close` listener however many topics it streams. */
const waiting = new WeakMap<ServerResponse, Set<() => void>>();
/**
 * meshwork's own HTTP servers. Their responses are not tracked, because their routes end their reads themselves, and
 * tracking slows each request.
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
 * Call this when a read begins. If a stream reads for an HTTP response, `callback` runs when the client disconnects
 * before the response is complete.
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
