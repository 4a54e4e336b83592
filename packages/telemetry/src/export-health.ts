/**
 * Notifies the operator when a collector stops accepting a node's telemetry, and when it recovers. A counter would not
 * be enough, because an operator who gets no traces would not think to check it.
 *
 * - A refusal is reported at once, because its batch is lost.
 * - A collector that is silent or busy is reported only after half a minute, because it may just be restarting. Spans
 *   are queued meanwhile.
 * - Only changes are reported: the first failure, a failure with another cause, and the recovery.
 *
 * Each `CollectorRoute` owns one `ExportHealth`, so a collector has one for traces and one for metrics.
 */

import type { OtlpOutcome } from "./otlp-client.js";
import { publicUrl } from "./public-url.js";
import type { ExportReport } from "./types.js";

const MAX_WHY_CHARS = 200;
const PATIENCE_MS = 30_000;

/** How many spans or metric points a collector rejected from a request that it otherwise accepted, and why. */
export interface Rejected {
  readonly count: number;
  readonly why: string;
}

export const NONE_REJECTED: Rejected = { count: 0, why: "" };

export type PartialSuccess = Partial<Record<"rejectedSpans" | "rejectedDataPoints", number>> & {
  readonly errorMessage?: string;
};

/**
 * Returns how many spans or points the collector rejected from a request that it otherwise accepted. If `read` throws
 * because the answer has no OTLP body, nothing counts as rejected.
 */
export function rejectedOf(read: () => { readonly partialSuccess?: PartialSuccess }): Rejected {
  try {
    const { rejectedSpans = 0, rejectedDataPoints = 0, errorMessage = "" } = read().partialSuccess ?? {};
    return { count: Math.max(0, rejectedSpans, rejectedDataPoints), why: errorMessage };
  } catch {
    return NONE_REJECTED;
  }
}

export interface ExportHealthOptions extends Pick<ExportReport, "sink" | "signal"> {
  readonly url: string;
  readonly onReport: ((report: ExportReport) => void) | undefined;
}

export class ExportHealth {
  readonly #options: ExportHealthOptions;
  #failsSinceMs: number | undefined;

  /**
   * The cause of the failure that was last reported to the operator. Undefined if no failure has been reported since
   * the last recovery.
   */
  #knownCause: string | undefined;

  constructor(options: ExportHealthOptions) {
    this.#options = options;
  }

  judge(outcome: OtlpOutcome, rejected: Rejected): void {
    if (outcome.kind === "accepted") {
      if (rejected.count === 0) this.#accepted();
      else this.#failed("partly rejected", `the collector rejected a part: ${rejected.why.slice(0, MAX_WHY_CHARS)}`);
      return;
    }
    const { error, kind, status } = outcome;
    // Fall back to the error's code, because Node.js provides no message if a connection fails on both IPv4 and IPv6.
    const why = error.message || String((error as { readonly code?: unknown }).code);
    if (kind === "refused") this.#failed(`refused ${status}`, why, status);
    else this.#failed(kind, why, status, PATIENCE_MS);
  }

  #accepted(): void {
    this.#failsSinceMs = undefined;
    if (this.#knownCause !== undefined) this.#report({ works: true, why: "", status: undefined });
    this.#knownCause = undefined;
  }

  #failed(cause: string, why: string, status?: number, patienceMs = 0): void {
    const nowMs = performance.now();
    this.#failsSinceMs ??= nowMs;
    if (cause === this.#knownCause || nowMs - this.#failsSinceMs < patienceMs) return;
    this.#knownCause = cause;
    this.#report({ works: false, why, status });
  }

  #report(what: Pick<ExportReport, "works" | "why" | "status">): void {
    const { sink, signal, url, onReport } = this.#options;
    onReport?.({ sink, signal, url: publicUrl(url), ...what });
  }
}
