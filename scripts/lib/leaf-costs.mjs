/** Generates the table of traffic costs in the manual's page about leaves, from the results of the benchmark `wire`. */
import { filledIn } from "./measurements.mjs";

const HEAD = "| IP packets in both directions | idle | a reading of 200 B every 10 s | a backlog of 100,000 readings |";
const ROWS = [
  ["| a full member among five | % MB a month | | |", "member.MBPerMonth"],
  ...[
    ["MQTT over TLS with QoS 1", "mqtt"],
    ["a leaf", "leaf"],
  ].map(([name, box]) => [
    `| ${name} | % MB a month | %2 MB a month | %3 MB |`,
    ...["Idle.MBPerMonth", "Readings.MBPerMonth", "Backlog.MB"].map((figure) => box + figure),
  ]),
  ["| a leaf with `--send-every 60s` | | % MB a month | |", "leafGathered.MBPerMonth"],
];

/**
 * @param {string} page
 * @param {object} figures
 * @returns {string[]}
 */
export function withLeafCosts(page, figures) {
  const lines = page.split("\n");
  const start = lines.indexOf(HEAD) + 1;
  if (start === 0) throw new Error("the page about leaves has no table for its costs");
  const rows = ROWS.map(([text, ...paths]) => filledIn(text, paths, figures));
  return [...lines.slice(0, start), "|---|---|---|---|", ...rows, ...lines.slice(lines.indexOf("", start))];
}
