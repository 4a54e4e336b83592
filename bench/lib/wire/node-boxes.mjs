/**
 * The `wire` benchmark measures the traffic of edge devices ("boxes"). This file simulates the boxes that run a node.
 * Each box has its own closed mesh, whose other nodes run on a virtual host that stands for the cloud.
 */
import { homeOf, memoryDirectory, newFleet, spawnFleetHost } from "../../../tests/kit/fleet-hosts.mjs";
import { eventually, sleep } from "../../../tests/kit/wait.mjs";
import { blockUdp, RELAY_PORT } from "../../../tests/networks/lab-mesh.mjs";

const OTHER_MEMBERS = 4;
const BACKLOG_LIMIT_MS = 300_000;

/**
 * Measures the traffic of a leaf that has a table open. If `everyMs` is set, the leaf also appends an event at that
 * interval. The other options are those of `startFleet`.
 */
export async function steadyLeaf(stage, uplink, { everyMs = 0, sendEveryMs = 0, ...more } = {}) {
  const { keeper, leaf, arrived } = await startFleet(stage, uplink, { sendEveryMs, ...more });
  const changeTable = async (key) => {
    await keeper.call("set", { key });
    await eventually("the leaf's table follows a change", () => leaf.call("has", { key }));
  };
  for (const node of [keeper, leaf]) await node.call("followSettings");
  await changeTable("before");
  if (everyMs > 0) await leaf.call("drive", { everyMs });
  await sleep(stage.settleMs);
  const figures = await uplink.rate(stage.seconds, { cycleMs: Math.max(everyMs, sendEveryMs), arrived });
  // Check that the leaf is still connected, because a leaf that has lost its home would also show little traffic.
  await changeTable("after");
  return figures;
}

/**
 * Measures the traffic with which a leaf reconnects and delivers its backlog after an outage. The leaf is restarted
 * when the outage ends, because its reconnection back-off could otherwise last for minutes.
 */
export async function leafBacklog(stage, uplink) {
  const { leaf, options, arrived } = await startFleet(stage, uplink, {});
  await uplink.pull();
  await leaf.call("appendReadings", { count: stage.backlog });
  await leaf.host.kill();
  await uplink.plug();
  return uplink.total(async () => {
    await (await spawnFleetHost(stage.hosts, uplink.box.namespace)).start(options);
    await eventually("the backlog arrives", async () => (await arrived()) === stage.backlog, BACKLOG_LIMIT_MS);
  });
}

/**
 * Measures the traffic of an idle full member behind a NAT. The other members cannot dial it through the NAT. It
 * therefore gets all of them as seeds, and dials them itself. Otherwise it would have too few neighbours.
 */
export async function idleMember({ hosts, cloud, settleMs, seconds }, uplink) {
  const office = await spawnFleetHost(hosts, cloud.namespace);
  const inCloud = { bind: `${cloud.address}:0`, sharedProcess: true };
  const others = [await office.start({ ...inCloud, ...newFleet() })];
  const ticket = await others[0].invite({ uses: OTHER_MEMBERS });
  while (others.length < OTHER_MEMBERS) others.push(await office.start({ ...inCloud, ticket }));
  const box = await spawnFleetHost(hosts, uplink.box.namespace);
  const member = await box.start({ ticket, bind: `${uplink.box.address}:0`, seeds: others.map(({ seed }) => seed) });
  await sleep(settleMs);
  return { ...(await uplink.rate(seconds)), neighbors: (await member.neighbors()).length };
}

/**
 * Starts a leaf and two keepers. A leaf should talk only to its home, and any traffic to the second keeper would show
 * up in the measurement. `env` has the leaf's variables. With `isRelayed`, the leaf's router blocks UDP, and the first
 * keeper serves a relay.
 */
async function startFleet({ hosts, cloud }, { box }, { env, isRelayed = false, ...more }) {
  if (isRelayed) blockUdp(box.router);
  const office = await spawnFleetHost(hosts, cloud.namespace);
  const keeping = { type: "office", keep: ["readings", "settings"], bind: `${cloud.address}:0`, sharedProcess: true };
  const first = await office.start({
    ...keeping,
    ...newFleet(),
    ...(isRelayed && { relay: `${cloud.address}:${RELAY_PORT}` }),
  });
  const second = await office.start({ ...keeping, ticket: await first.invite({ type: "office" }) });
  const ticket = await first.invite({ type: "truck" });
  const options = { ticket, type: "truck", leaf: true, bind: `${box.address}:0`, dataDir: memoryDirectory(), ...more };
  const leaf = await (await spawnFleetHost(hosts, box.namespace, env)).start(options);
  const keeper = (await homeOf(leaf)) === first.name ? first : second;
  await keeper.call("countReadings");
  return { keeper, leaf, options, arrived: async () => (await keeper.call("counts"))[leaf.id] ?? 0 };
}
