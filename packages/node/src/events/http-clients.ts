/**
 * Ends a reader whose browser has left: `pipeline(Readable.from(node.read(…)), response)`.
 *
 * Node's `pipeline` notices a closed response only with the next chunk. On a quiet topic, each browser would leave a reader behind, until nobody is served any
 * more. So the wait for the next event fails if a stream pulls it, and the response that the program was writing at the time of the call has closed.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { ServerResponse } from "node:http";

/** Timers and promises inherit the store, and must not keep a response with all that its connection has queued. */
const responses = new AsyncLocalStorage<WeakRef<ServerResponse>>();
/** By response, so that each gets one listener, however many topics it streams. */
const waiting = new WeakMap<ServerResponse, Set<() => void>>();
/** The routes of these servers end their reads by themselves. Watching them would take time from each request. */
export const ownServers = new WeakSet<object>();
let isWatching = false;

/** To be called once a node is there. Node.js tells of each request that any server of this process gets. */
export function watchHttpRequests(): void {
  if (isWatching) return;
  isWatching = true;
  subscribe("http.server.request.start", (message) => {
    const { server, response } = message as { readonly server: object; readonly response: ServerResponse };
    if (!ownServers.has(server)) responses.enterWith(new WeakRef(response));
  });
}

/** To be called when somebody begins to read. Calls back if that is a stream for a response whose client leaves before it is complete. */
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
