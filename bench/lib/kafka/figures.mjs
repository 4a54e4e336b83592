/**
 * Turns the results of ../../kafka.mjs into its figures, its goals and its printed table. A figure of this checkout has
 * the name of its row, such as "appendAll". A figure of a peer also names the peer, as in "Kafka with TLS, produce".
 */
import { rangeOfRatios, roundsOf } from "../../../scripts/lib/kafka-labels.mjs";
import { round } from "../stats.mjs";
import { GOAL_BASE } from "../versions.mjs";
import { SETUPS } from "./brokers.mjs";
import { ROWS } from "./rows.mjs";

/** The side that stands for this checkout. */
export const OWN = "meshwork";
/** The side on which Kafka's client works with the Kafka port of this checkout. */
export const PORT = "Kafka port";
export const RELEASE_PORT = "release's Kafka port";
const [PLAIN, TLS, PAIR] = [SETUPS.kafka.side, SETUPS.tls.side, SETUPS.pair.side];

/** Each goal has a level, a row, a factor, and the peer whose rate the factor multiplies. */
const GOALS = [
  ["must reach", "appendAll", 1, PLAIN],
  ["aim at", "appendAll", 2, PLAIN],
  ["must reach", "appendAll, one copy", 0.75, TLS],
  ["must reach", "appendAll, one copy", 1, PAIR],
  ["aim at", "appendAll, one copy", 1, PLAIN],
  ["must reach", "appendAll, one copy, JSON", 1.5, GOAL_BASE.version],
  ["aim at", "appendAll, one copy, JSON", 1, PAIR],
  ["must reach", "appendAll, one copy, keys", 1.1, PAIR],
  ["aim at", "appendAll, one copy, keys", 1.5, PAIR],
  ["must reach", "appendAll, one copy, JSON and keys", 0.85, PAIR],
  ["aim at", "appendAll, one copy, JSON and keys", 1.25, PAIR],
  ["must reach", "read from a keeper", 0.9, TLS],
  ["aim at", "read from a keeper", 1.25, TLS],
  ["must reach", "read from a keeper, keys", 0.55, TLS],
  ["aim at", "read from a keeper, keys", 0.9, TLS],
  ["must reach", "read from a keeper, JSON and keys", 0.9, TLS],
  ["aim at", "read from a keeper, JSON and keys", 1.25, TLS],
  ["must reach", "appendAll, one copy, irregular JSON", 1, "release"],
  ["must reach", "read from a keeper, irregular JSON", 1, "release"],
  ["must reach", "appendAll, one copy, JSON with unique names", 1, "release"],
  ["must reach", "read from a keeper, JSON with unique names", 1, "release"],
];

export const hasGoalAgainstBase = (row) =>
  GOALS.some(([, name, , side]) => name === row.name && side === GOAL_BASE.version);

/** Each goal has a level, a row, and the factor that multiplies the CPU time of the release's port. */
const RELEASE_CPU_GOALS = [
  ["must reach", "port-produce", 0.75],
  ["aim at", "port-produce", 0.45],
  ["must reach", "port-fetch", 0.55],
  ["aim at", "port-fetch", 0.3],
];

/** Each goal has a row, and the factor by which the port's CPU time may exceed that of the same work in the library. */
const CPU_GOALS = [
  ["port-produce", 1.5],
  ["port-fetch", 2],
];

const nameOf = (side, name) => (side === OWN ? name : `${side}, ${name}`);
const isKafka = (side) => [PLAIN, TLS, PAIR, PORT, RELEASE_PORT].includes(side);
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
  return {
    perSecond,
    cpuUs,
    ratios: ratiosTo[PLAIN],
    ratiosTo,
    port: portRatios(results, ways),
    ways,
    compilerShares,
    rounds,
  };
}

/**
 * For each measured row of the port, divides the port's figures by those of the library or of HTTP. `releaseCpu` divides
 * by the CPU time of the release's port, with the same settings of the client.
 */
function portRatios(results, ways) {
  const find = (side, name, way) =>
    results.find((each) => each.side === side && each.name === name && each.way === way);
  // The library runs in the node's own process, which counts as the client.
  const ofNode = ({ client, server }) => server || client;
  const ratios = {};
  for (const row of ROWS) {
    const way = ways[counterpartOf(row, PORT)];
    const [port, release] = [PORT, RELEASE_PORT].map((side) => find(side, row.kafkaName, way));
    if (port === undefined) continue;
    const cpuRatioTo = (other) => round(ofNode(port.cpuUs) / ofNode(other.cpuUs), 2);
    const cpuRangeTo = (other) => rangeOfRatios(port.cpuUsOfRounds.map(ofNode), other.cpuUsOfRounds.map(ofNode));
    const own = find(OWN, row.name);
    ratios[row.id] = {
      cpu: cpuRatioTo(own),
      cpuRange: cpuRangeTo(own),
      rate: round(port.perSecond / own.perSecond, 2),
      rateRange: rangeOfRatios(port.rates, own.rates),
      ...(release && { releaseCpu: cpuRatioTo(release), releaseCpuRange: cpuRangeTo(release) }),
    };
  }
  return ratios;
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
export function goalsOf({ perSecond, ratiosTo, port }) {
  const inFlight = perSecond["append, 5000 in flight"];
  return [
    ...(inFlight === undefined ? [] : [{ id: "append, 5,000 in flight ≥ 150,000/s", ok: inFlight >= 150_000 }]),
    ...GOALS.filter(([, row, , side]) => ratiosTo[side]?.[row] !== undefined).map(([level, row, factor, side]) => ({
      id: `${row} ≥ ${factor} × ${side} (${level})`,
      ok: ratiosTo[side][row] >= factor,
    })),
    ...CPU_GOALS.filter(([id]) => id in port).map(([id, factor]) => ({
      id: `${id}: the node's CPU time ≤ ${factor} × the library's`,
      ok: port[id].cpu <= factor,
    })),
    ...RELEASE_CPU_GOALS.filter(([, id]) => port[id]?.releaseCpu !== undefined).map(([level, id, factor]) => ({
      id: `${id}: the node's CPU time ≤ ${factor} × the release's (${level})`,
      ok: port[id].releaseCpu <= factor,
    })),
    ...("port-one" in port ? [{ id: "port-one: the rate ≥ that over HTTP", ok: port["port-one"].rate >= 1 }] : []),
  ];
}

/** @returns {string[]} */
export function tableOf(figures) {
  const { perSecond, cpuUs, ratiosTo, port, ways, compilerShares } = figures;
  const withRange = (ratio, range) => `${ratio.toFixed(2)} (${range.map((end) => end.toFixed(2)).join("–")})`;
  const line = (side, ...cells) =>
    `${side.padEnd(24)}${cells.map((cell, at) => `${cell}`.padStart([10, 22, 11, 11, 22][at])).join("")}`;
  const sideLine = (row, side) => {
    const name = counterpartOf(row, side);
    const rates = roundsOf(figures, name);
    const [median, least, most] = [perSecond[name], Math.min(...rates), Math.max(...rates)].map((rate) =>
      rate.toLocaleString("en"),
    );
    const [client, server] = [cpuUs[name].client.toFixed(2), cpuUs[name].server.toFixed(2)];
    const ratio =
      side === OWN ? "" : withRange(ratiosTo[side][row.name], rangeOfRatios(roundsOf(figures, row.name), rates));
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
    ...Object.entries(port)
      .filter(([, ratios]) => "releaseCpu" in ratios)
      .map(
        ([id, ratios]) => `${id}, CPU time ÷ the release's: ${withRange(ratios.releaseCpu, ratios.releaseCpuRange)}`,
      ),
  ];
}
