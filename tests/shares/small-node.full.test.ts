/**
 * Tests that a node survives floods from twenty greedy peers and clients, while the kernel limits it to 512 MB.
 *
 * `SHARES_CAP_MB` sets the limit, `SHARES_SECONDS` sets the duration, and `SHARES_ONLY` is a pattern that selects the
 * kinds of senders.
 */
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import type { Row } from "./checks.js";
import { FLOODS } from "./floods.js";
import { HTTP_ROWS } from "./http-rows.js";
import { KAFKA_ROWS } from "./kafka-rows.js";
import { MQTT_ROWS } from "./mqtt-rows.js";
import { startOrdinaryProcess } from "./ordinary-process.js";
import { PEER_ROWS } from "./peer-rows.js";
import { RECORD_ROWS } from "./record-rows.js";
import { DATA, Stand } from "./stand.js";

const CAP_BYTES = Number(process.env.SHARES_CAP_MB ?? 512) * 1e6;
const USERS_OF_A_KIND = 5;
const RUN_MS = Number(process.env.SHARES_SECONDS ?? 300) * 1_000;
const EFFORT = { bytes: 64 * 2 ** 20, connections: 600, units: Number.POSITIVE_INFINITY, until: () => sleep(3_000) };

const KINDS: Readonly<Record<string, readonly Row[]>> = {
  peer: [...PEER_ROWS, ...RECORD_ROWS],
  guest: PEER_ROWS.filter(({ right }) => right === "guest"),
  HTTP: HTTP_ROWS,
  MQTT: MQTT_ROWS,
  Kafka: KAFKA_ROWS,
};

/** Returns undefined if this user may not create a control group. */
function cappedGroup(): string | undefined {
  const versions = [
    ["/sys/fs/cgroup/memory", "memory.limit_in_bytes"],
    ["/sys/fs/cgroup", "memory.max"],
  ] as const;
  for (const [root, limit] of versions) {
    const path = join(root, `meshwork-shares-${process.pid}`);
    try {
      mkdirSync(path);
    } catch {
      continue;
    }
    try {
      writeFileSync(join(path, limit), `${CAP_BYTES}`, { flag: "r+" });
      return path;
    } catch {
      rmdirSync(path);
    }
  }
  return undefined;
}

const group = cappedGroup();
afterAll(() => group && rmdirSync(group));

test("a node with 512 MB serves an ordinary user while greedy users of all kinds do their worst", async ({ skip }) => {
  if (group === undefined) return skip("a control group with a memory cap needs root");
  const stand = await Stand.start({ wrapper: ["sh", "-c", `echo $$ > ${group}/cgroup.procs && exec "$@"`, "sh"] });
  let isOver = false;
  const tracing = setInterval(
    () => process.env.SHARES_TRACE && stand.call("memory").then(console.log, () => {}),
    2_000,
  );
  try {
    for (const data of DATA) await stand.prepare(data);
    const ordinary = await startOrdinaryProcess(stand.ordinary.doors);
    const users = Object.entries(KINDS).flatMap(([kind, rows]) =>
      Array.from({ length: USERS_OF_A_KIND }, async (_, n) => {
        const user = kind === "peer" || kind === "guest" ? await stand.peer(kind === "guest") : stand.client();
        if (!kind.match(process.env.SHARES_ONLY ?? "")) return;
        const inputs = rows.flatMap((row) => row.inputs(user as never, stand));
        const floods = inputs.flatMap((input) =>
          Object.values(FLOODS)
            .slice(1)
            .map((flood) => () => flood(input, EFFORT)),
        );
        // Each flooding peer or client starts at a different index of `floods`, so that together they try every kind of
        // flood.
        for (let at = Math.floor((n * floods.length) / USERS_OF_A_KIND); !isOver; at++) {
          for (const wire of await floods[at % floods.length]!()) wire.close();
          await sleep(10);
        }
        if ("close" in user) await user.close();
      }),
    );
    const { refusals, roundsMs } = await ordinary.run(RUN_MS);
    expect(stand.child.connected, "the node still runs").toBe(true);
    const rssKb = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${stand.child.pid}/status`, "utf8"))?.[1]);
    isOver = true;
    roundsMs.sort((a, b) => a - b);
    console.log(
      `${roundsMs.length} rounds, median ${roundsMs[roundsMs.length >> 1]} ms, longest ${roundsMs.at(-1)} ms; at most ${Math.round(rssKb / 1_024)} MiB`,
    );
    await stand.call("sizes");
    await Promise.all(users);
    expect([...new Set(refusals)]).toEqual([]);
  } finally {
    isOver = true;
    clearInterval(tracing);
    await stand.stop();
  }
});
