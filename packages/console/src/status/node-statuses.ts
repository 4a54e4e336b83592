/**
 * Holds one `NodeStatus` for each node. Every source of figures writes into this store, and the alerts, `GET /metrics`,
 * the API and the charts read from it.
 *
 * `ConsoleModel` owns the store. A node has a status while it has a row in the `NodeTable`, or a report. A report is
 * removed after ten minutes if its node is not live. Above `MAX_REPORTS`, the oldest reports are dropped.
 */
import { NodeStatus, REPORT_CURRENT_MS } from "./node-status.js";
import type { NodeReport } from "./report.js";

/** The console stores at most this many reports. Each takes about 5 kB. */
const MAX_REPORTS = 2_048;
const REPORT_KEPT_MS = 600_000;
/**
 * For this long after a node's report arrives, the console ignores that node's reports with older timestamps, because
 * they were delayed. After this time it accepts an older timestamp, and assumes that the node's clock was set back.
 */
const LATE_MS = 90_000;

export class NodeStatuses {
  readonly #ofRows = new Map<string, NodeStatus>();
  readonly #reporting = new Map<string, NodeStatus>();
  /** The statuses that have a report, by node id, in the order in which the reports arrived. */
  readonly reporting: ReadonlyMap<string, NodeStatus> = this.#reporting;

  get(id: string): NodeStatus | undefined {
    return this.#ofRows.get(id) ?? this.#reporting.get(id);
  }

  /** Returns the status for a new row of the `NodeTable`, and keeps that status until `release`. */
  hold(key: string): NodeStatus {
    const status = this.get(key) ?? new NodeStatus();
    this.#ofRows.set(key, status);
    return status;
  }

  release(key: string): void {
    this.#ofRows.get(key)?.dropStats();
    this.#ofRows.delete(key);
  }

  /**
   * Stores a report in its node's status. Returns false if the report is older than the stored one, which happens if it
   * was delayed in the mesh.
   */
  takeReport(report: NodeReport, nowMs: number): boolean {
    const status = this.get(report.id) ?? new NodeStatus();
    const last = status.report && nowMs - status.report.atMs < LATE_MS ? status.report.value : undefined;
    if (last?.startedAtMs === report.startedAtMs && report.madeAtMs < last.madeAtMs) return false;
    status.report = { value: report, atMs: nowMs, currentMs: REPORT_CURRENT_MS };
    this.#reporting.delete(report.id);
    this.#reporting.set(report.id, status);
    if (this.#reporting.size > MAX_REPORTS) this.#dropReport(this.#reporting.keys().next().value!);
    return true;
  }

  /** Removes old answers, and the old reports of nodes that are not live. */
  sweep(isLive: (id: string) => boolean, nowMs: number): void {
    for (const status of this.#ofRows.values()) status.dropOldAnswers(nowMs);
    for (const [id, status] of this.#reporting) {
      if (!this.#ofRows.has(id)) status.dropOldAnswers(nowMs);
      if (nowMs - status.report!.atMs > REPORT_KEPT_MS && !isLive(id)) this.#dropReport(id);
    }
  }

  #dropReport(id: string): void {
    this.#reporting.get(id)!.report = undefined;
    this.#reporting.delete(id);
  }
}
