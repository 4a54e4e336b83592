/**
 * Counts the packets of an idle node on its network interface, as the operator of a metered connection would. The node
 * is a member of a closed mesh, and has a network namespace of its own. The other members are at the far end of its cable.
 */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { listEachOther } from "../tests/kit/listing.mjs";
import { cable, namespaceProblem } from "../tests/kit/namespaces.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { round } from "./lib/stats.mjs";

export const title = "Idle on the wire: IP packets of one node in both directions";
/** `seconds` is the time in which packets are counted. It covers a renewal of every record, and four syncs. */
export const options = { seconds: 180 };

const MESH_SIZES = [6, 18];
/** Connections that were opened only for joining close after 30 s. */
const SETTLE_MS = 45_000;
const SECONDS_A_MONTH = 30 * 86_400;

export async function run({ log, options: { seconds } }) {
  const problem = namespaceProblem();
  if (problem !== undefined) return { figures: {}, checks: [], skipped: [{ id: "all", reason: problem }] };
  const hosts = new Hosts();
  const cables = new Map();
  try {
    for (const size of MESH_SIZES) {
      cables.set(size, cable(`mww${size}`, `10.96.${size}`));
      await startMesh(hosts, cables.get(size), size);
    }
    log(`settling ${SETTLE_MS / 1_000} s, then counting ${seconds} s`);
    await sleep(SETTLE_MS);
    const measured = await Promise.all([...cables].map(async ([size, each]) => [size, await count(each, seconds)]));
    const goals = measured.map(([size, { bytesPerSecond }]) => ({
      id: `mesh of ${size}: idle traffic per node ≤ 1,000 B/s`,
      ok: bytesPerSecond <= 1_000,
    }));
    return { figures: Object.fromEntries(measured), checks: [], goals };
  } finally {
    await hosts.stop();
    for (const each of cables.values()) each.remove();
  }
}

/** The measured node joins in the middle, because the first and the last node have unusual numbers of neighbours. */
async function startMesh(hosts, { names, addresses }, size) {
  const ends = [await hosts.spawn({}, names[0]), await hosts.spawn({}, names[1])];
  const start = (end, more) => ends[end].startAndJoin({ bind: `${addresses[end]}:0`, sharedProcess: true, ...more });
  const authority = join(temporaryDirectory(), "fleet.authority");
  Authority.create(authority, "fleet", "closed");
  const nodes = [await ends[0].start({ mesh: "fleet", authority, bind: `${addresses[0]}:0`, sharedProcess: true })];
  const ticket = await nodes[0].invite({ uses: size });
  while (nodes.length < size) nodes.push(await start(nodes.length === size / 2 ? 1 : 0, { ticket }));
  await listEachOther(nodes);
}

async function count({ traffic }, seconds) {
  const [before, startMs] = [traffic(), performance.now()];
  await sleep(seconds * 1_000);
  const [after, passedSeconds] = [traffic(), (performance.now() - startMs) / 1_000];
  const bytesPerSecond = (after.bytes - before.bytes) / passedSeconds;
  return {
    bytesPerSecond: Math.round(bytesPerSecond),
    packetsPerSecond: round((after.packets - before.packets) / passedSeconds, 1),
    GBPerMonth: round((bytesPerSecond * SECONDS_A_MONTH) / 1e9, 1),
  };
}
