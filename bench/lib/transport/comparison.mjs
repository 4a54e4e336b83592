/**
 * Collects the measurements of several transport implementations, called "peers" here. Compares one implementation with
 * all others, round by round.
 */
import { percentile } from "../stats.mjs";

export class Comparison {
  #own;
  /**
   * The measured values, keyed by metric and then by transport implementation. Each entry has one value for each round
   * of the benchmark.
   */
  #values = {};

  /** `own` names the implementation that is compared with all others. */
  constructor(own) {
    this.#own = own;
  }

  note(peer, figures) {
    for (const [metric, value] of Object.entries(figures)) {
      const byPeer = this.#values[metric] ?? {};
      this.#values[metric] = { ...byPeer, [peer]: [...(byPeer[peer] ?? []), value] };
    }
  }

  /**
   * Returns each implementation's median for each metric. `ratioTo` holds the ratio of `own` to each other
   * implementation, as a median and a range over all rounds.
   */
  figures() {
    const figures = {};
    for (const [metric, byPeer] of Object.entries(this.#values)) {
      const { [this.#own]: own, ...others } = byPeer;
      const ratiosTo = (values) => own.map((value, index) => value / values[index]);
      figures[metric] = {
        ...mapValues(byPeer, (values) => significant(percentile(values, 0.5))),
        ratioTo: mapValues(others, (values) => spread(ratiosTo(values))),
      };
    }
    return figures;
  }
}

const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

function spread(ratios) {
  return {
    median: significant(percentile(ratios, 0.5)),
    least: significant(Math.min(...ratios)),
    most: significant(Math.max(...ratios)),
  };
}

const significant = (value) => Number(value.toPrecision(3));

/**
 * Formats the result of `Comparison.figures()` as the lines of a table. `labels` maps each metric to the title of its
 * row.
 */
export function comparisonTable(figures, own, labels) {
  const rows = Object.entries(figures);
  if (rows.length === 0) return [];
  const peers = [...new Set(rows.flatMap(([, { ratioTo }]) => Object.keys(ratioTo)))];
  const line = (label, width, cells) => label.padEnd(36) + cells.map((cell) => String(cell).padStart(width)).join("");
  const width = Math.max(10, ...peers.map((peer) => peer.length + 2));
  const short = (value) => Number(value.toPrecision(2));
  const ratio = ({ median, least, most }) => `${short(median)} [${short(least)}-${short(most)}]`;
  return [
    line("median of all rounds", width, [own, ...peers]),
    ...rows.map(([metric, values]) => line(labels[metric], width, [values[own], ...peers.map((peer) => values[peer])])),
    line(`${own} ÷ each other: median and range`, 20, peers),
    ...rows.map(([metric, { ratioTo }]) =>
      line(
        labels[metric],
        20,
        peers.map((peer) => ratio(ratioTo[peer])),
      ),
    ),
  ];
}
