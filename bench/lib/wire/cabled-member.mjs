/**
 * Measures the traffic of an idle member of a closed mesh. The member has its own network namespace, which a virtual
 * cable connects to the other members.
 */
import { newFleet } from "../../../tests/kit/fleet-hosts.mjs";
import { listEachOther } from "../../../tests/kit/listing.mjs";
import { cable } from "../../../tests/kit/namespaces.mjs";
import { sleep } from "../../../tests/kit/wait.mjs";
import { round } from "../stats.mjs";
import { SECONDS_A_MONTH } from "./uplink.mjs";

export async function cabledMember({ hosts, settleMs, seconds }, size) {
  const link = cable(`mww${size}`, `10.96.${size}`);
  try {
    await startMesh(hosts, link, size);
    await sleep(settleMs);
    return await count(link, seconds);
  } finally {
    link.remove();
  }
}

/**
 * The measured node joins after half of the nodes, because the first and the last node to join have unusual numbers of
 * neighbours.
 */
async function startMesh(hosts, { names, addresses }, size) {
  const ends = [await hosts.spawn({}, names[0]), await hosts.spawn({}, names[1])];
  const start = (end, more) => ends[end].startAndJoin({ bind: `${addresses[end]}:0`, sharedProcess: true, ...more });
  const nodes = [await ends[0].start({ ...newFleet(), bind: `${addresses[0]}:0`, sharedProcess: true })];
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
