/** The labels of the benchmark `service` in docs/reference/measurements.md. */

/** @returns {import("./measurement-labels.mjs").Row} */
const rangeRow = (label, unit, path) => [label, `%${unit} (%2 to %3)`, `${path}.p50`, `${path}.min`, `${path}.max`];

/** @type {import("./measurement-labels.mjs").Table} */
export const SERVICE = {
  title: "A shop's service",
  setup:
    "The service is `mesh node` in a closed mesh. It has an HTTP port and keeps no topics. This version and 0.6.0 (commit `82638226`) take turns in nine starts each. Then three shops of each version append ten sales a second for 30 s. Each figure is a median, with the range in brackets.",
  rows: [
    rangeRow("CPU time of a start", " ms", "startCpuMs.now"),
    rangeRow("CPU time of a start, divided by that of 0.6.0", "", "startCpuMs.ratio"),
    rangeRow("peak RSS", " MB", "peakRssMB.now"),
    rangeRow("peak RSS of 0.6.0", " MB", "peakRssMB.earlier"),
  ],
};
