/** Writes the nodes' OTLP reports into their statuses, and adds their counters to the totals of their meshes. */
import type { IntakePoint } from "@meshwork/telemetry/intake";
import type { NodeStatuses } from "../status/node-statuses.js";
import { type NodeReport, reportsOf } from "../status/report.js";
import { MeshTotals } from "./mesh-totals.js";

export class ReportIntake {
  readonly totals = new MeshTotals();
  readonly counts = { taken: 0, refused: 0 };
  readonly #statuses: NodeStatuses;

  constructor(statuses: NodeStatuses) {
    this.#statuses = statuses;
  }

  /**
   * Combines metric data points into one report per node, and returns the reports that it has stored. Also counts the
   * points that belong to no node.
   */
  take(
    points: readonly IntakePoint[],
    nowMs: number,
  ): { readonly reports: readonly NodeReport[]; readonly refusedPoints: number } {
    const { reports: all, refused, refusedPoints } = reportsOf(points);
    const reports: NodeReport[] = [];
    for (const report of all) {
      const before = this.#statuses.get(report.id)?.report?.value;
      if (!this.#statuses.takeReport(report, nowMs)) continue;
      this.totals.add(report, before);
      reports.push(report);
    }
    this.counts.refused += refused;
    this.counts.taken += reports.length;
    return { reports, refusedPoints };
  }
}
