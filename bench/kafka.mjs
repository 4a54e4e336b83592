/**
 * Compares appending and reading with Kafka and with the last release: bare bytes, JSON, keys, and JSON with keys. One
 * program writes events of 200 bytes to a keeper or broker on the same machine, which syncs each write to disk.
 *
 * `--rows` and `--peers` select a part. For example, `--rows copy-keys --peers release` takes seconds and needs no
 * Java. A peer may also be the absolute path of another built checkout.
 *
 * In the rows that begin with `port-`, Kafka's Java client also works with a node's Kafka port. These rows need Java
 * even with `--peers none`. Kafka does not run the rows of irregular JSON, which therefore need no Java.
 */
import { isAbsolute } from "node:path";
import { fileURLToPath } from "node:url";
import { hasCommit, packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { hasJava, SETUPS, startKafka } from "./lib/kafka/brokers.mjs";
import { checksOf, figuresOf, goalsOf, hasGoalAgainstBase, OWN, PORT } from "./lib/kafka/figures.mjs";
import { startNodes } from "./lib/kafka/nodes.mjs";
import { portOf } from "./lib/kafka/port.mjs";
import { ROWS, STAGES } from "./lib/kafka/rows.mjs";
import { takeTurns } from "./lib/turns.mjs";
import { GOAL_BASE, RELEASE } from "./lib/versions.mjs";

export { tableOf } from "./lib/kafka/figures.mjs";

const CHECKOUT = fileURLToPath(new URL("..", import.meta.url));
const ROW_IDS = ROWS.map(({ id }) => id);
const PEERS = ["release", GOAL_BASE.version, ...Object.keys(SETUPS)];

export const title = "Many events at once, beside Kafka (each write is on disk before it is confirmed)";
/**
 * In a round, each program has a turn of about `turnMs` for each row. Before the measured `rounds`, meshwork warms up
 * for `warmups` rounds. Kafka warms up until its compilers are nearly idle, but for at most `javaWarmups` rounds.
 */
export const options = { warmups: 4, javaWarmups: 24, rounds: 5, turnMs: 500, rows: ROW_IDS, peers: PEERS };
export const optionTypes = {
  rows: listOf(ROW_IDS.join(", "), (word) => ROW_IDS.includes(word)),
  peers: listOf(
    `${PEERS.join(", ")}, none, and absolute paths of built checkouts`,
    (word) => [...PEERS, "none"].includes(word) || isAbsolute(word),
  ),
};

function listOf(choices, isValid) {
  return {
    expected: `a list with commas; there are ${choices}`,
    parse: (list) => (list.split(",").every(isValid) ? list.split(",") : undefined),
  };
}

export async function run({ log, options: { rows: rowIds, peers: peerIds, ...plan } }) {
  const [programs, results, skipped, peers] = [[], [], [], {}];
  const stages = STAGES.map((stage) => ({ ...stage, rows: stage.rows.filter(({ id }) => rowIds.includes(id)) })).filter(
    ({ rows }) => rows.length > 0,
  );
  /** The programs that take part in the stage of the port, and those that take part in the other stages. */
  const [ofPort, ofLibrary] = [[], []];
  const join = (program, ...lists) => {
    for (const list of [programs, ...lists]) list.push(program);
  };
  const checkoutOf = async (id, { commit }) => {
    if (!peerIds.includes(id)) return undefined;
    if (hasCommit(commit)) return packageOfCommit(commit);
    skipped.push({ id, reason: "needs the history of git" });
  };
  try {
    const release = await checkoutOf("release", RELEASE);
    if (release) peers.meshwork = RELEASE.version;
    if (stages.some(({ isOfPort }) => !isOfPort)) {
      join(await startNodes(OWN, CHECKOUT), ofLibrary);
      for (const checkout of peerIds.filter(isAbsolute)) join(await startNodes(checkout, checkout), ofLibrary);
      if (release) join(await startNodes("release", release), ofLibrary);
      const needsBase = stages.some(({ rows }) => rows.some(hasGoalAgainstBase));
      const base = needsBase && (await checkoutOf(GOAL_BASE.version, GOAL_BASE));
      if (base) join(await startNodes(GOAL_BASE.version, base, hasGoalAgainstBase), ofLibrary);
    }
    if (stages.some(({ isOfPort }) => isOfPort)) {
      if (hasJava()) join(portOf(CHECKOUT, release), ofPort);
      else skipped.push({ id: PORT, reason: "needs Java 17 and Maven" });
    }
    const setups = peerIds.filter((id) => id in SETUPS);
    if (setups.length > 0 && hasJava()) {
      log("starting Kafka; the first time, it is downloaded");
      join(await startKafka(setups), ofPort, ofLibrary);
      peers.Kafka = programs.at(-1).version;
    } else if (setups.length > 0) skipped.push({ id: "Kafka", reason: "needs Java 17 and Maven" });

    for (const stage of stages) {
      const players = stage.isOfPort ? ofPort : ofLibrary;
      log(`${Math.round(process.uptime())} s: measuring ${stage.rows.map(({ id }) => id).join(", ")}`);
      const entrants = [];
      for (const program of players) entrants.push(...(await program.beginStage(stage)));
      results.push(...(await takeTurns(entrants, plan)));
      for (const program of players) await program.endStage(results);
    }
  } finally {
    await Promise.all(programs.map((program) => program.close()));
  }
  const figures = figuresOf(results);
  return { figures, peers, checks: checksOf(figures), skipped, goals: goalsOf(figures) };
}
