/**
 * Compares appending and reading with Kafka and with the last release: bare bytes, JSON, keys, and JSON with keys. One
 * program writes events of 200 bytes to a keeper or broker on the same machine, which syncs each write to disk.
 *
 * `--rows` and `--peers` select a part. For example, `--rows copy-keys --peers release` takes seconds and needs no
 * Java. A peer may also be the absolute path of another built checkout.
 */
import { isAbsolute } from "node:path";
import { fileURLToPath } from "node:url";
import { hasCommit, packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { hasJava, SETUPS, startKafka } from "./lib/kafka/brokers.mjs";
import { checksOf, figuresOf, goalsOf, OWN } from "./lib/kafka/figures.mjs";
import { startNodes } from "./lib/kafka/nodes.mjs";
import { ROWS, STAGES } from "./lib/kafka/rows.mjs";
import { takeTurns } from "./lib/turns.mjs";

export { tableOf } from "./lib/kafka/figures.mjs";

const RELEASE = { version: "0.5.0", commit: "2699efa6" };
const ROW_IDS = ROWS.map(({ id }) => id);
const PEERS = ["release", ...Object.keys(SETUPS)];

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
  try {
    programs.push(await startNodes(OWN, fileURLToPath(new URL("..", import.meta.url))));
    for (const checkout of peerIds.filter(isAbsolute)) programs.push(await startNodes(checkout, checkout));
    if (peerIds.includes("release") && hasCommit(RELEASE.commit)) {
      programs.push(await startNodes("release", await packageOfCommit(RELEASE.commit)));
      peers.meshwork = RELEASE.version;
    } else if (peerIds.includes("release")) skipped.push({ id: "release", reason: "needs the history of git" });
    const setups = peerIds.filter((id) => id in SETUPS);
    if (setups.length > 0 && hasJava()) {
      log("starting Kafka; the first time, it is downloaded");
      programs.push(await startKafka(setups));
      peers.Kafka = programs.at(-1).version;
    } else if (setups.length > 0) skipped.push({ id: "Kafka", reason: "needs Java 17 and Maven" });

    for (const { kind, rows: all } of STAGES) {
      const rows = all.filter(({ id }) => rowIds.includes(id));
      if (rows.length === 0) continue;
      log(`${Math.round(process.uptime())} s: measuring ${rows.map(({ id }) => id).join(", ")}`);
      const entrants = [];
      for (const program of programs) entrants.push(...(await program.beginStage({ kind, rows })));
      results.push(...(await takeTurns(entrants, plan)));
      for (const program of programs) await program.endStage(results);
    }
  } finally {
    await Promise.all(programs.map((program) => program.close()));
  }
  const figures = figuresOf(results);
  return { figures, peers, checks: checksOf(figures), skipped, goals: goalsOf(figures) };
}
