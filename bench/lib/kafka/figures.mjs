/**
 * Turns the results of ../../kafka.mjs into its figures, its goals and its printed table. A figure of this checkout has
 * the name of its row, such as "appendAll". A figure of a peer also names the peer, as in "Kafka with TLS, produce".
 */
import { round } from "../stats.mjs";
import { SETUPS } from "./brokers.mjs";
import { ROWS } from "./rows.mjs";

/** The side that stands for this checkout. */
export const OWN = "meshwork";
const [PLAIN, TLS, PAIR] = [SETUPS.kafka.side, SETUPS.tls.side, SETUPS.pair.side];

/** Each goal has a level, a row, a factor, and the peer whose rate the factor multiplies. */
const GOALS = [
  ["must reach", "appendAll", 1, PLAIN],
  ["aim at", "appendAll", 2, PLAIN],
  ["must reach", "appendAll, one copy", 0.75, TLS],
  ["must reach", "appendAll, one copy", 1, PAIR],
  ["aim at", "appendAll, one copy", 1, PLAIN],
  ["must reach", "appendAll, one copy, JSON", 1.5, "release"],
  ["aim at", "appendAll, one copy, JSON", 1, PAIR],
  ["must reach", "appendAll, one copy, keys", 3, "release"],
  ["aim at", "appendAll, one copy, keys", 1, PAIR],
  ["must reach", "read from a keeper", 0.9, TLS],
  ["aim at", "read from a keeper", 1.25, TLS],
];

const nameOf = (side, name) => (side === OWN ? name : `${side}, ${name}`);
const isKafka = (side) => [PLAIN, TLS, PAIR].includes(side);
/** Returns the name of the figure with which a row is compared on one side. */
const counterpartOf = (row, side) => nameOf(side, isKafka(side) ? row.kafkaName : row.name);

/**
 * `ratiosTo` divides the rates of this checkout by the rates of each peer, and `ratios` repeats that for plain Kafka.
 * `rounds` has the rate of each round, and includes the settings that were not a peer's fastest.
 * @param {import("../turns.mjs").Result[]} results
 */
export function figuresOf(results) {
  const [perSecond, cpuUs, ways, compilerShares, rounds, ratiosTo] = [{}, {}, {}, {}, {}, {}];
  for (const result of results) {
    const name = nameOf(result.side, result.name);
    rounds[result.way === undefined ? name : `${name} in ${result.way}`] = result.rates;
    if (perSecond[name] >= result.perSecond) continue;
    [perSecond[name], cpuUs[name], ways[name]] = [result.perSecond, result.cpuUs, result.way];
    compilerShares[name] = result.compilerShare;
  }
  for (const side of new Set(results.map((result) => result.side).filter((each) => each !== OWN))) {
    const compared = ROWS.filter((row) => row.name in perSecond && counterpartOf(row, side) in perSecond)
      // Two brokers store each event twice, so they compare only with a row that has a copy.
      .filter((row) => side !== PAIR || row.work.endsWith("WithCopy"));
    ratiosTo[side] = Object.fromEntries(
      compared.map((row) => [row.name, round(perSecond[row.name] / perSecond[counterpartOf(row, side)], 2)]),
    );
  }
  return { perSecond, cpuUs, ratios: ratiosTo[PLAIN], ratiosTo, ways, compilerShares, rounds };
}

/** A Kafka that is still compiling is too slow, so a goal could be met for the wrong reason. */
export function checksOf({ compilerShares }) {
  const names = GOALS.map(([, name, , side]) =>
    counterpartOf(
      ROWS.find((row) => row.name === name),
      side,
    ),
  );
  return [...new Set(names)]
    .filter((name) => compilerShares[name] !== undefined)
    .map((name) => ({
      id: `${name}: Java's compilers use ≤ 20 % of Kafka's CPU time`,
      ok: compilerShares[name] <= 0.2,
    }));
}

/** Returns the goals whose row and peer were measured. */
export function goalsOf({ perSecond, ratiosTo }) {
  const inFlight = perSecond["append, 5000 in flight"];
  return [
    ...(inFlight === undefined ? [] : [{ id: "append, 5,000 in flight ≥ 150,000/s", ok: inFlight >= 150_000 }]),
    ...GOALS.filter(([, row, , side]) => ratiosTo[side]?.[row] !== undefined).map(([level, row, factor, side]) => ({
      id: `${row} ≥ ${factor} × ${side} (${level})`,
      ok: ratiosTo[side][row] >= factor,
    })),
  ];
}

/** @returns {string[]} */
export function tableOf({ perSecond, cpuUs, ratiosTo, ways, compilerShares, rounds }) {
  const line = (side, ...cells) =>
    `${side.padEnd(24)}${cells.map((cell, at) => `${cell}`.padStart([10, 22, 11, 11, 12][at])).join("")}`;
  const sideLine = (row, side) => {
    const name = counterpartOf(row, side);
    const rates = rounds[ways[name] === undefined ? name : `${name} in ${ways[name]}`];
    const [median, least, most] = [perSecond[name], Math.min(...rates), Math.max(...rates)].map((rate) =>
      rate.toLocaleString("en"),
    );
    const [client, server] = [cpuUs[name].client.toFixed(2), cpuUs[name].server.toFixed(2)];
    const ratio = ratiosTo[side]?.[row.name].toFixed(2) ?? "";
    const note = isKafka(side) ? `  ${ways[name]}, ${Math.round(100 * compilerShares[name])} % compiling` : "";
    return `${line(`  ${side}`, median, `${least}–${most}`, client, server, ratio)}${note}`.trimEnd();
  };
  return [
    line("", "events/s", "range of the rounds", "client µs", "server µs", "ours ÷ this"),
    ...ROWS.filter(({ name }) => name in perSecond).flatMap((row) => [
      `${row.name} (${row.id})`,
      ...[OWN, ...Object.keys(ratiosTo).filter((side) => row.name in ratiosTo[side])].map((side) =>
        sideLine(row, side),
      ),
    ]),
  ];
}
