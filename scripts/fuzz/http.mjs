/**
 * `fuzz http`: sends generated requests to a running console over real HTTP. A case fails in these situations:
 * - The OpenAPI document does not declare the answer: its status, its type, or one of its fields.
 * - The answer is a 5xx status, except for a declared 502, 503 or 504. (The run itself kills and freezes nodes, which then do not answer.)
 * - There is no answer.
 */
import { HttpCases } from "./http-cases.mjs";
import { Run } from "./runner.mjs";

const LANES = 6;
const MAX_SLOW = 2;
const MAINTENANCE_INTERVAL_MS = 2_000;
const MIN_NODES = 3;

export async function fuzzHttp(session, report, order) {
  const cases = new HttpCases(session);
  await maintainNodes(session, cases);
  const run = new Run({ suite: "http", ...order });
  const maintenance = setInterval(() => void maintainNodes(session, cases).catch(() => {}), MAINTENANCE_INTERVAL_MS);
  let slow = 0;
  await run.each(
    LANES,
    (seed, index) => cases.caseOf(seed, index),
    async (one, note) => {
      if (one.kind === "raw") {
        const statuses = await session.client.sendRaw(one);
        for (const status of statuses) note(status);
        return statuses.filter((status) => status >= 500 && status !== 503).map((status) => `answered ${status}`);
      }
      if (!one.slow) return session.judge(one, note);
      // A slow request is one for which the console has to wait for the launcher or other nodes. If two slow requests
      // are already running, the fuzzer disconnects each further one after 200 ms.
      const timeoutMs = slow >= MAX_SLOW ? 200 : one.timeoutMs;
      slow += 1;
      const complaints = await session.judge({ ...one, timeoutMs }, note);
      slow -= 1;
      return complaints;
    },
  );
  clearInterval(maintenance);
  run.summarise(report, describe);
}

/** Replaces killed nodes and thaws frozen ones, so that requests can name live nodes. */
async function maintainNodes(session, cases) {
  const nodes = (await session.json("/api/nodes")).nodes.filter(({ name }) => name !== null);
  cases.setNames(nodes.sort((a, b) => a.name.localeCompare(b.name)));
  const live = nodes.filter(({ state, type }) => type === "broker" && ["alive", "suspected"].includes(state));
  const spawn = { headers: { "content-type": "application/json" }, body: '{"mesh":"mesh1","type":"broker"}' };
  if (live.length < MIN_NODES) await session.ask("/api/nodes", { method: "POST", ...spawn });
  for (const { name } of live) await session.ask(`/api/nodes/${name}/thaw`, { method: "POST" });
}

function describe({ method, target, headers, body, text }) {
  if (text !== undefined) return [JSON.stringify(text.toString("latin1"))];
  const { authorization, ...odd } = headers;
  return [`${method} ${target}`, `headers: ${JSON.stringify(odd)}`, `body: ${JSON.stringify(body?.toString())}`];
}
