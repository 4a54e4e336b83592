/**
 * `fuzz wire`: three hostile peers send random and mutated frames to a node, on every kind of stream and over real iroh
 * connections. The node runs in a separate process. Meanwhile an honest member sends echo requests to the node.
 *
 * The run fails in these situations:
 * - The node's process ends, writes to standard error, or leaks memory or handles (vitals.mjs).
 * - The node accepts no connections.
 * - The honest member gets no answer, or is missing in the node's directory at the end.
 * - The node keeps connections or streams of peers that have left.
 */

import { Random } from "../../packages/protocol/dist/testing/index.js";
import { eventually, HANG_LIMIT_MS, sleep } from "../../tests/kit/wait.mjs";
import { Attacker } from "./attacker.mjs";
import { Run } from "./runner.mjs";
import { VitalSigns } from "./vitals.mjs";
import { wireCaseOf } from "./wire-cases.mjs";

const ATTACKERS = 3;
const ECHO_EVERY_MS = 500;
const LEFT_OVER = 2;
/**
 * Matches the names of a node's internal collections that must shrink when connections close. Bounded caches about
 * peers (addresses, tombstones, candidate neighbours) may keep their entries.
 */
const OF_CONNECTIONS = /connection|stream|lane|inbound|handler|pending|waiting|subscriber|buffer|channel/i;

/**
 * `victim` and `honest` are nodes of one mesh that know each other (tests/kit/node-hosts.mjs). `isLong` says whether
 * the run is long enough to check the victim for leaks of memory or handles.
 */
export async function fuzzWire({ victim, honest }, report, { isLong, ...order }) {
  const { host } = victim;
  const before = await connectionSizes(victim);
  const random = new Random(order.seed, -1);
  const keys = Array.from({ length: ATTACKERS }, () => random.bytes(32));
  const attackers = await Promise.all(keys.map((key) => Attacker.bind(key, victim)));
  const run = new Run({ suite: "wire", ...order });
  const vitals = new VitalSigns(host.pid, async () => ({ heapBytes: await victim.call("heapBytes") }));
  if (isLong) vitals.start();
  let isSending = true;
  const echoes = sendEchoes(honest, victim, () => isSending && host.isAlive);
  await run.each(
    ATTACKERS,
    (seed, index) => {
      const attacker = attackers[index % ATTACKERS];
      return { ...wireCaseOf(attacker.corpus, seed, index), attacker };
    },
    (one, note) => one.attacker.do(one, note),
  );
  isSending = false;
  const { count, failures } = await echoes;
  for (const attacker of attackers) await attacker.close();
  run.summarise(report, describe);
  report.log(`closed connections: ${JSON.stringify(attackers.map(({ closes }) => closes))}`);
  const check = (id, complaint, detail) =>
    complaint === undefined ? report.pass(id, detail) : report.fail(id, complaint, detail);

  const { errors } = host;
  check("nothing on standard error", errors[0], { lines: errors.slice(0, 20) });
  check(
    "the process keeps running",
    host.isAlive ? undefined : `it ended: ${errors.slice(-12).join(" | ").slice(0, 1_000)}`,
  );
  if (!host.isAlive) return;
  await vitals.judge(report);
  check("an honest member gets answers", failures[0], { requests: count, failures: failures.slice(0, 10) });
  const recovery = eventually("the node drops the attackers' state and lists the honest member", async () => {
    const left = Object.entries(await connectionSizes(victim)).filter(
      ([name, size]) => size > (before[name] ?? 0) + LEFT_OVER,
    );
    if (left.length > 0) throw new Error(left.join("; "));
    return (await victim.directory()).some(({ id }) => id === honest.id);
  });
  check(
    "the node recovers afterwards",
    await recovery.then(
      () => undefined,
      (error) => error.message,
    ),
  );
}

/**
 * Returns the number of connections of the fuzzed node (`victim`), and the sizes of its internal collections that hold
 * data for these connections.
 */
async function connectionSizes(victim) {
  const { connections, sizes } = await victim.stats();
  return { connections, ...Object.fromEntries(Object.entries(sizes).filter(([name]) => OF_CONNECTIONS.test(name))) };
}

/** Sends the honest member's requests one after the other. */
async function sendEchoes(honest, victim, isRunning) {
  const failures = [];
  let count = 0;
  for (; isRunning(); await sleep(ECHO_EVERY_MS)) {
    count += 1;
    const reply = await honest
      .request(victim.id, "hello", { timeoutMs: HANG_LIMIT_MS })
      .catch(({ message }) => message);
    if (reply !== "hello" && isRunning()) failures.push(`answered ${reply}`);
  }
  return { count, failures };
}

function describe({ how, bi, chunks, bytes, ending }) {
  const all = chunks === undefined ? bytes : Buffer.concat(chunks);
  const ways = bi === undefined ? "" : bi ? ", both ways" : ", one way";
  return [`${how}${ways}, ${ending ?? ""}, ${all.length} bytes: ${Buffer.from(all).toString("hex")}`];
}
