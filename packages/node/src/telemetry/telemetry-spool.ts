/**
 * Lets the telemetry exporter send batches over the mesh instead of HTTP. This class makes one attempt per batch. The
 * exporter keeps batches that no console has accepted, and retries them.
 *
 * The node owns this object until the node closes. The object is created before the network endpoint, because the
 * exporter already needs it for the boot trace.
 */
import { MAX_TELEMETRY_BATCH_BYTES, type TelemetryAnswer, type TelemetryKind } from "@meshwork/protocol";
import type { BatchRoute, RouteAnswer, TelemetrySink } from "@meshwork/telemetry";
import type { ResolvedOptions } from "../config/options.js";

/** The name that options.ts gives the console in the list of telemetry destinations. */
const CONSOLE_SINK = "console";

export type Deliver = (kind: TelemetryKind, body: Uint8Array) => Promise<TelemetryAnswer>;

export class TelemetrySpool implements BatchRoute {
  #deliver: Deliver | undefined;
  #retry = () => {};
  #closed = false;
  #batches = 0;
  #bytes = 0;
  #delivered = 0;
  #givenUp = 0;
  /** True if the node has sent telemetry over the mesh, or tried to. */
  isUsed = false;

  onReady(retry: () => void): void {
    this.#retry = retry;
  }

  async offer(kind: TelemetryKind, body: Uint8Array): Promise<RouteAnswer> {
    this.isUsed = true;
    this.#batches++;
    this.#bytes += body.length;
    const answer = await this.#attempt(kind, body);
    this.#batches--;
    this.#bytes -= body.length;
    if (answer === "taken") {
      this.#delivered++;
      return "taken";
    }
    if (answer !== "refused" && !this.#closed) return "later";
    this.#givenUp++;
    return "lost";
  }

  /** Starts sending telemetry batches through `deliver`. Call this when the node is ready. */
  attach(deliver: Deliver): void {
    this.#deliver = deliver;
    this.#retry();
  }

  /**
   * Retries the undelivered telemetry batches at once. Call this when a peer connects, because that peer may know how
   * to reach a console.
   */
  retryNow(): void {
    this.#retry();
  }

  sizes(): Record<string, number> {
    return {
      telemetrySpoolBatches: this.#batches,
      telemetrySpoolBytes: this.#bytes,
      telemetryBatchesOverMesh: this.#delivered,
      telemetryBatchesGivenUp: this.#givenUp,
    };
  }

  /** Refuses all further telemetry batches, which are then lost. */
  close(): void {
    this.#closed = true;
  }

  async #attempt(kind: TelemetryKind, body: Uint8Array): Promise<TelemetryAnswer> {
    if (this.#closed || body.length === 0 || body.length > MAX_TELEMETRY_BATCH_BYTES) return "refused";
    return this.#deliver?.(kind, body).catch(() => "later" as const) ?? "later";
  }
}

/**
 * Returns the telemetry destinations. Depending on `telemetryMesh`, the console is reached over HTTP, over the mesh, or
 * both ways.
 */
export function sinksOverMesh({ sinks, telemetryMesh }: ResolvedOptions, route: BatchRoute): readonly TelemetrySink[] {
  if (telemetryMesh === "off") return sinks;
  const others = sinks.filter(({ name }) => name !== CONSOLE_SINK);
  if (telemetryMesh === "always") return [{ name: CONSOLE_SINK, url: "mesh:", route, routeOnly: true }, ...others];
  return sinks.map((sink) => (sink.name === CONSOLE_SINK ? { ...sink, route } : sink));
}
