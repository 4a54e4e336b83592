/**
 * Lets the programs of a comparison take turns, and measures the rate and the CPU time of each turn.
 *
 * @typedef {object} Entrant One measurement of one program.
 * @property {string} [side] The name of the program's setup.
 * @property {string} name The name of the work.
 * @property {string} [way] The settings, if the side tries several.
 * @property {number} clientPid The process that writes or reads.
 * @property {number[]} serverPids The keeper or the brokers.
 * @property {(count: number) => Promise<void>} [prepare] Runs before each turn, and is not measured.
 * @property {(count: number) => Promise<{ events: number, ms: number }>} run
 * @property {() => void} [rest] Runs after each turn.
 * @property {boolean} [isJava] The entrant warms up until its compilers are nearly idle, and not for a number of rounds.
 *
 * @typedef {object} Result
 * @property {string} [side]
 * @property {string} name
 * @property {string} [way]
 * @property {number[]} rates The events a second in each round.
 * @property {number} perSecond The median of the rates.
 * @property {{ client: number, server: number }} cpuUs The CPU time for each event, over all rounds.
 * @property {{ client: number, server: number }[]} cpuUsOfRounds
 * @property {number} [compilerShare] The share of the CPU time that Java's compilers have used.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { cpuSeconds, threadSeconds } from "./proc.mjs";
import { percentile, round } from "./stats.mjs";

/** An entrant's first turn has this many events. Each later turn has as many as fit into it at the previous rate. */
const FIRST_COUNT = 100;
/** The turns that find the rate end when one of them lasts this share of a full turn. */
const FOUND_SHARE = 0.25;
/** Processes count as idle once they use less than `IDLE_CPU_S` in `IDLE_MS`. The kernel counts in steps of 0.01 s. */
const [IDLE_MS, IDLE_CPU_S, MAX_SETTLE_MS] = [40, 0.015, 3_000];
/** An entrant counts as warm once Java's compilers have used less than this share of its CPU time in two turns. */
const WARM_COMPILER_SHARE = 0.1;
const JAVA_COMPILERS = /^C[12] Compiler/;

const sum = (values) => values.reduce((total, value) => total + value, 0);
const pidsOf = ({ clientPid, serverPids }) => [clientPid, ...serverPids];
const cpuOf = (pids) => sum(pids.map(cpuSeconds));
const totalOf = (turns, field) => sum(turns.map((each) => each[field]));
const compilerShareOf = (turns) =>
  totalOf(turns, "compilerS") / (totalOf(turns, "clientS") + totalOf(turns, "serverS"));

/**
 * @param {Entrant[]} entrants
 * @param {{ warmups: number, rounds: number, turnMs: number, javaWarmups?: number }} plan
 * @returns {Promise<Result[]>}
 */
export async function takeTurns(entrants, { warmups, rounds, turnMs, javaWarmups = 0 }) {
  const turns = new Map();
  const play = async (players, isMeasured) => {
    for (const entrant of players) {
      const { events, ms } = turns.get(entrant).at(-1);
      turns.get(entrant).push(await turn(entrant, Math.ceil((events * turnMs) / ms), isMeasured));
    }
  };
  for (const entrant of entrants) turns.set(entrant, [await firstTurn(entrant, turnMs)]);
  const [java, others] = [entrants.filter(({ isJava }) => isJava), entrants.filter(({ isJava }) => !isJava)];
  const isCold = (entrant) => {
    const warmupTurns = turns.get(entrant).slice(1);
    return warmupTurns.length < 2 || compilerShareOf(warmupTurns.slice(-2)) >= WARM_COMPILER_SHARE;
  };
  for (let number = 0; number < javaWarmups; number++) await play(java.filter(isCold), false);
  for (let number = 0; number < warmups; number++) await play(others, false);
  await settle(others.flatMap(pidsOf));
  // The order changes with each round, so that no entrant always runs right after another entrant's writes.
  for (let number = 0; number < rounds; number++) await play(number % 2 === 0 ? entrants : entrants.toReversed(), true);
  return entrants.map((entrant) => resultOf(entrant, turns.get(entrant).slice(-rounds)));
}

/** Runs ever larger turns, until a turn is long enough to tell the entrant's rate. */
async function firstTurn(entrant, turnMs) {
  for (let count = FIRST_COUNT; ; count *= 8) {
    await entrant.prepare?.(count);
    const outcome = await entrant.run(count);
    // The very first call also opens files and connections, so its duration says nothing about the rate.
    if (count > FIRST_COUNT && outcome.ms >= FOUND_SHARE * turnMs) {
      entrant.rest?.();
      return outcome;
    }
  }
}

async function turn(entrant, count, isMeasured) {
  const pids = pidsOf(entrant);
  const usedSeconds = () => [
    cpuSeconds(entrant.clientPid),
    cpuOf(entrant.serverPids),
    entrant.isJava ? sum(pids.map((pid) => threadSeconds(pid, JAVA_COMPILERS))) : 0,
  ];
  await entrant.prepare?.(count);
  if (isMeasured) await settle(pids);
  const before = usedSeconds();
  const { events, ms } = await entrant.run(count);
  // Work that follows a turn, such as collecting garbage, counts as this entrant's, and must not slow the next one.
  if (isMeasured) await settle(pids);
  const [clientS, serverS, compilerS] = usedSeconds().map((seconds, at) => seconds - before[at]);
  entrant.rest?.();
  return { events, ms, clientS, serverS, compilerS };
}

async function settle(pids) {
  for (let waitedMs = 0; waitedMs < MAX_SETTLE_MS; waitedMs += IDLE_MS) {
    const before = cpuOf(pids);
    await sleep(IDLE_MS);
    if (cpuOf(pids) - before < IDLE_CPU_S) return;
  }
}

/** @returns {Result} */
function resultOf({ side, name, way, isJava }, turns) {
  const perEvent = (some, field) => round((totalOf(some, field) * 1e6) / totalOf(some, "events"), 2);
  const cpuUsOf = (some) => ({ client: perEvent(some, "clientS"), server: perEvent(some, "serverS") });
  const rates = turns.map(({ events, ms }) => Math.round((events * 1_000) / ms));
  const [cpuUs, cpuUsOfRounds] = [cpuUsOf(turns), turns.map((each) => cpuUsOf([each]))];
  const compilerShare = isJava ? round(compilerShareOf(turns), 2) : undefined;
  return { side, name, way, rates, perSecond: percentile(rates, 0.5), cpuUs, cpuUsOfRounds, compilerShare };
}
