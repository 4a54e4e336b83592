/**
 * Derives the state of the page's connection to the console. The state depends on the live stream's phase, such as
 * `open` or `waiting`, and on the age of the page's data. The code has no side effects.
 */

/**
 * Data counts as stale after this time without a message. Even an idle console sends a ping every 2 s, so a longer
 * silence means that the connection is broken.
 */
export const STALE_AFTER_MS = 5_000;

export type StreamPhase =
  | { readonly phase: "connecting"; readonly attempt: number }
  | { readonly phase: "open" }
  | { readonly phase: "waiting"; readonly attempt: number; readonly retryAtMs: number; readonly reason: string }
  | { readonly phase: "refused"; readonly status: number; readonly message: string };

/**
 * The state of the page's live stream from the console.
 * - `connecting`: no data has arrived yet.
 * - `live`: the stream is open.
 * - `reconnecting`: the stream broke, but the page's data is younger than `STALE_AFTER_MS`.
 * - `stale`: the page's data is older than that, even if the stream is open.
 * - `refused`: the console does not accept the page's token.
 */
export type ConnectionState = "connecting" | "live" | "reconnecting" | "stale" | "refused";

export function connectionState(phase: StreamPhase, lastEventAtMs: number | null, nowMs: number): ConnectionState {
  if (phase.phase === "refused") return "refused";
  if (lastEventAtMs === null) return "connecting";
  if (nowMs - lastEventAtMs > STALE_AFTER_MS) return "stale";
  return phase.phase === "open" ? "live" : "reconnecting";
}
