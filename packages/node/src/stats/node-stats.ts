/**
 * Collects a node's statistics directly from its counters. The console, `mesh describe` and the benchmarks all get
 * their figures from here. The event-loop delay is measured twice: for peers that subscribe to the statistics, and for
 * the OpenTelemetry metrics. The two need their own measurements, because they are reported at different intervals.
 * Each measurement runs only while its results are used.
 */
import type { Telemetry } from "@meshwork/telemetry";
import type { Transport, TransportCounters } from "@meshwork/transport";
import type { MeshNode, NodeStats } from "../api/types.js";
import type { ResolvedOptions } from "../config/options.js";
import { DiskWatch } from "./disk-watch.js";
import { LoadSampler, type ProcessLoad } from "./load-sampler.js";
import { LoopDelay, type LoopFigures } from "./loop-delay.js";
import { RateWindow } from "./rate-window.js";

/** How long the node keeps measuring its event loop's delay after the last subscriber to its statistics has gone. */
const UNWATCHED_MS = 30_000;

/** The figures that the node's other components contribute to its stats. */
export interface PartFigures extends Pick<NodeStats, "kafka" | "problems"> {
  readonly activeViews: NodeStats["activeViews"];
  readonly relayedLinks: NonNullable<NodeStats["relayedLinks"]>;
  readonly relay: NodeStats["relay"];
  /** Statistics of the topics that the node subscribes or publishes to, and of its open byte streams. */
  readonly topics: NonNullable<NodeStats["topics"]>;
  readonly streams: NonNullable<NodeStats["streams"]>;
  readonly directorySize: number;
  readonly leaf?: NonNullable<NodeStats["leaf"]>;
  readonly sizes: NodeStats["sizes"];
  readonly overflows: NonNullable<NodeStats["overflows"]>;
}

export interface NodeStatsOptions {
  readonly node: MeshNode;
  readonly options: ResolvedOptions;
  readonly transport: Transport;
  readonly telemetry: Telemetry;
  readonly figures: () => PartFigures;
}

export class NodeStatsSource {
  readonly #options: NodeStatsOptions;
  readonly #startedAtMs = performance.now();
  readonly #load = new LoadSampler();
  readonly #disk: DiskWatch;
  readonly #sentRate = new RateWindow(this.#startedAtMs);
  readonly #receivedRate = new RateWindow(this.#startedAtMs);
  #watchedDelay: LoopDelay | undefined;
  #unwatched: NodeJS.Timeout | undefined;
  #reportedDelay: LoopDelay | undefined;

  constructor(options: NodeStatsOptions) {
    this.#options = options;
    this.#disk = new DiskWatch(options.options.dataDir);
  }

  /** CPU and memory of the whole process. */
  load(): ProcessLoad {
    return this.#load.sample();
  }

  lookAtDisk(): Promise<NodeStats["disk"]> {
    return this.#disk.look();
  }

  diskFailed(): void {
    this.#disk.failed();
  }

  /**
   * Starts or stops measuring the event loop's delay for the peers that subscribe to this node's statistics. The
   * measurement continues for `UNWATCHED_MS` after the last subscriber has gone. The reason is that a long stall of the
   * event loop disconnects the subscribers, who should still learn of that stall when they return.
   */
  watched(watched: boolean): void {
    clearTimeout(this.#unwatched);
    if (watched) this.#watchedDelay ??= new LoopDelay();
    else
      this.#unwatched = setTimeout(() => {
        this.#watchedDelay?.stop();
        this.#watchedDelay = undefined;
      }, UNWATCHED_MS).unref();
  }

  /** Returns the event-loop delay for the metrics. The first call starts the measurement and returns undefined. */
  reportedLoopDelay(): LoopFigures | undefined {
    this.#reportedDelay ??= new LoopDelay();
    return this.#reportedDelay.take();
  }

  stop(): void {
    this.#disk.stop();
    clearTimeout(this.#unwatched);
    this.#watchedDelay?.stop();
    this.#reportedDelay?.stop();
  }

  read(): NodeStats {
    const { node, options, transport, telemetry, figures } = this.#options;
    const { cpuBudgetCores, ramBudgetBytes, sharedProcess } = options;
    const { binding, counters } = transport;
    const nowMs = performance.now();
    const { cpuUsedCores, rssBytes } = this.#load.sample();
    const { sent, received, frames } = totals(counters);
    const { inbound, outbound } = counters.connectionsOpened;
    const disk = this.#disk.read();
    const { topics, streams, relay, ...counted } = figures();
    const delay = this.#watchedDelay?.take();
    return {
      id: node.id,
      name: node.name,
      mesh: node.mesh,
      type: node.type,
      uptimeMs: nowMs - this.#startedAtMs,
      ...(binding === undefined ? {} : { binding }),
      ...(sharedProcess ? {} : { cpuUsedCores, ramUsedBytes: rssBytes }),
      process: {
        pid: process.pid,
        shared: sharedProcess,
        cpuUsedCores,
        rssBytes,
        handles: process.getActiveResourcesInfo().length,
      },
      cpuBudgetCores,
      ramBudgetBytes,
      framesSent: sent,
      framesReceived: received,
      frames,
      framesSentPerMinute: this.#sentRate.sample(nowMs, sent),
      framesReceivedPerMinute: this.#receivedRate.sample(nowMs, received),
      ...counted,
      ...(relay && { relay }),
      ...(Object.keys(topics).length > 0 && { topics }),
      ...(Object.keys(streams).length > 0 && { streams }),
      connections: transport.peers().reduce((sum, peer) => sum + peer.connections, 0),
      connectionsOpened: inbound + outbound,
      ...(delay && { eventLoopDelayP99Ms: delay.p99Ms }),
      ...(delay?.because && { eventLoopLateBecause: delay.because }),
      telemetryDropped: telemetry.stats().reduce((sum, sink) => sum + sink.droppedSpans, 0),
      ...(disk && { disk }),
    };
  }
}

export function totals(counters: TransportCounters) {
  let sent = 0;
  let received = 0;
  const frames: Record<string, { sent: number; received: number; sentBytes: number; receivedBytes: number }> = {};
  for (const [kind, out] of Object.entries(counters.sent)) {
    const into = counters.received[kind as keyof TransportCounters["received"]];
    sent += out.frames;
    received += into.frames;
    frames[kind] = { sent: out.frames, received: into.frames, sentBytes: out.bytes, receivedBytes: into.bytes };
  }
  return { sent, received, frames };
}
