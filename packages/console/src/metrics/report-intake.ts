/**
 * Stores the newest metrics report of each node, with its time of arrival. `ConsoleMetrics` owns this store. A report
 * is replaced by its node's next report, or removed after ten minutes if the node is not live. Above `MAX_REPORTS`, the
 * oldest reports are dropped.
 */
import { dropOldest } from "@meshwork/protocol";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import { MeshTotals } from "./mesh-totals.js";
import { type NodeReport, reportsOf } from "../status/report.js";

/** The console stores at most this many node reports. Each takes about 5 kB. */
const MAX_REPORTS = 2_048;
const KEPT_MS = 600_000;
/**
 * For this long after a node's report arrives, the console ignores that node's reports with older timestamps, because
 * they were delayed. After this time it accepts an older timestamp, and assumes that the node's clock was set back.
 */
const LATE_MS = 90_000;

export interface AgedReport {
  readonly report: NodeReport;
  readonly atMs: number;
}

export class NodeReports {
  readonly totals = new MeshTotals();
  readonly counts = { taken: 0, refused: 0 };
  readonly #byId = new Map<string, AgedReport>();
  /** The reports by node id, in order of arrival. */
  readonly byId: ReadonlyMap<string, AgedReport> = this.#byId;

  /**
   * Combines metric data points into one report per node, stores the reports, and returns them. Also counts the points
   * that belong to no node.
   */
  take(
    points: readonly IntakePoint[],
    nowMs: number,
  ): { readonly reports: readonly NodeReport[]; readonly refusedPoints: number } {
    const { reports: all, refused, refusedPoints } = reportsOf(points);
    const reports = all.filter((report) => !this.#isLate(report, nowMs));
    this.counts.refused += refused;
    for (const report of reports) {
      this.totals.add(report, this.#byId.get(report.id)?.report);
      this.#byId.delete(report.id);
      this.#byId.set(report.id, { report, atMs: nowMs });
      this.counts.taken += 1;
    }
    dropOldest(this.#byId, MAX_REPORTS);
    return { reports, refusedPoints };
  }

  /**
   * Whether a report is older than the stored one. A report that was delayed in the mesh may arrive after a newer one.
   */
  #isLate({ id, startedAtMs, madeAtMs }: NodeReport, nowMs: number): boolean {
    const last = this.#byId.get(id);
    if (last === undefined || nowMs - last.atMs >= LATE_MS) return false;
    return last.report.startedAtMs === startedAtMs && madeAtMs < last.report.madeAtMs;
  }

  /** Removes old reports of nodes that are not live. */
  sweep(isLive: (id: string) => boolean, nowMs: number): void {
    for (const [id, { atMs }] of this.#byId) if (nowMs - atMs > KEPT_MS && !isLive(id)) this.#byId.delete(id);
  }
}
