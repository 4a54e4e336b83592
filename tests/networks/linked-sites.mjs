/**
 * Scenarios with two linked closed meshes, berlin and lima. Each mesh has a public gateway that runs a relay, and a
 * node behind a NAT. Berlin's node calls lima's node.
 */
import { LinksFile } from "@meshwork/node";
import { parseSeed } from "@meshwork/protocol";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { TWO_MINUTES_MS } from "./faults.mjs";
import { LabMesh } from "./lab-mesh.mjs";

/**
 * Starts and links the meshes berlin and lima, runs `work` with them, and then removes them. Each mesh has one node
 * behind a NAT of the kind `nat`.
 */
export async function withLinkedSites(nat, work) {
  const nats = [2, 3].map((host) => ({ kind: nat, hosts: [host] }));
  const berlin = await LabMesh.up({ hosts: 6, nats });
  const lima = new LabMesh(berlin.lab, "lima");
  try {
    const [berlinHost, limaHost, caller, called, ...spare] = berlin.lab.hosts;
    const [gateway, other] = [await berlin.gateway(berlinHost), await lima.gateway(limaHost)];
    const sites = {
      berlin: { mesh: berlin, gateway, node: await berlin.join(caller, gateway, "desk", { type: "desk" }) },
      lima: { mesh: lima, gateway: other, node: await lima.join(called, other, "broker", { type: "broker" }) },
      spare,
    };
    await Promise.all([berlin.converged(), lima.converged()]);
    await link(sites.berlin, sites.lima, []);
    await link(sites.lima, sites.berlin, ["broker"]);
    return await work(sites);
  } finally {
    await lima.stop();
    await berlin.down();
  }
}

/**
 * Links the mesh `site` to the mesh `other`, and lets `other` call the node types in `offers`. `contacts` are the nodes
 * of `other` that the link lists as seeds. By default, the only seed is the gateway of `other`.
 */
export async function link(site, other, offers, contacts = [other.gateway]) {
  await linkAll(site, [other], offers, contacts);
}

/**
 * Links a mesh to several other meshes at once. Repeated calls of `link` would not work, because each call replaces the
 * one document that lists all links of the mesh.
 */
export async function linkAll({ mesh, gateway }, others, offers, contacts) {
  const links = others.map(async ({ mesh: { name, authority }, gateway: other }) => {
    const known = contacts ?? [other];
    const seeds = await Promise.all(known.map(async (contact) => parseSeed(await contact.call("seed"))));
    return { mesh: name, name, root: authority.root, seeds, offers };
  });
  await gateway.publish(new LinksFile(mesh.authority).change(await Promise.all(links)));
}

const callLima = (node) =>
  node.call("reach", { target: { mesh: "lima", type: "broker" }, options: { timeoutMs: 5_000 } });

/**
 * Calls a broker of the mesh lima until the answer comes over a network path of the given kind (`direct` or `relay`).
 * Returns that path.
 */
export function untilPathKind({ berlin }, kind) {
  return eventually(`lima answers berlin by a ${kind} path`, async () => {
    const { path } = await callLima(berlin.node);
    return path?.kind === kind && path;
  });
}

/**
 * The mesh lima has two gateways. This scenario kills the gateway from which the mesh berlin gets lima's member list.
 * That gateway also runs lima's relay.
 */
export async function contactDies(nat, { watchMs = TWO_MINUTES_MS } = {}) {
  return withLinkedSites(nat, async (sites) => {
    const { berlin, lima, spare } = sites;
    const second = await lima.mesh.gateway(spare[0], { seeds: [await lima.gateway.call("seed")] });
    await lima.mesh.converged();
    await link(berlin, lima, [], [lima.gateway, second]);
    const before = await untilPathKind(sites, nat === "symmetric" ? "relay" : "direct");
    const isFirst = before.kind === "direct" || before.address.includes(lima.gateway.labHost.address);
    await (isFirst ? lima.gateway : second).host.kill();
    const after = await untilPathKind(sites, before.kind);
    let lostCalls = 0;
    for (const untilMs = performance.now() + watchMs; performance.now() < untilMs; await sleep(1_000))
      await callLima(berlin.node).catch(() => lostCalls++);
    return { before: before.kind, after: after.kind, lostCalls };
  });
}

/**
 * Applies `shape` to the network between `host` and each of `others`, in both directions. `{ cut: true }` cuts the
 * network, and `{}` restores it.
 */
const shapeLinks = ({ links }, host, others, shape) =>
  Promise.all(others.flatMap((other) => [links.shape(host, other, shape), links.shape(other, host, shape)]));

/**
 * Makes the mesh berlin revoke a node without the node learning of it. The node is cut off first. Otherwise it would
 * receive the new charter, and reveal its own revocation in its next handshake with the mesh lima.
 */
async function remove({ berlin }, removed) {
  const { lab, authority } = berlin.mesh;
  const others = [berlin.gateway.labHost, ...lab.nats.map(({ router }) => router)];
  await shapeLinks(lab, removed.labHost, others, { cut: true });
  await berlin.gateway.publish(authority.revoke(removed.id));
  // Make another node of berlin call lima, because lima learns berlin's new charter from the next caller.
  await eventually("berlin has dropped the node", () => !berlin.node.listed.has(removed.id));
  await eventually("another guest gets through", () => callLima(berlin.node));
}

const reach = (node, id) => node.call("reach", { target: id, options: { timeoutMs: 1_000 } });

/**
 * Makes `node` call `id` every 100 ms. Returns a function that stops the calls and returns the number of calls and
 * answers.
 */
function callAllTheTime(node, id) {
  const counts = { attempts: 0, answers: 0 };
  let isOver = false;
  const work = async () => {
    for (; !isOver; await sleep(100)) {
      counts.attempts++;
      await reach(node, id).then(
        () => counts.answers++,
        () => {},
      );
    }
    return counts;
  };
  const done = work();
  return () => {
    isOver = true;
    return done;
  };
}

/**
 * The mesh berlin revokes a node while a broker of the mesh lima is down. The revoked node keeps calling that broker
 * during and after the broker's restart.
 */
export async function removedWhileOff({ watchMs = TWO_MINUTES_MS } = {}) {
  return withLinkedSites("port-restricted", async (sites) => {
    const { berlin, lima } = sites;
    const [limaHost, berlinHost] = sites.spare;
    const broker = { type: "broker", bind: "0.0.0.0:4712", dataDir: temporaryDirectory() };
    const off = await lima.mesh.join(limaHost, lima.gateway, "broker", broker);
    const contacts = { target: [off.seed] };
    const removed = await berlin.mesh.join(berlinHost, berlin.gateway, "desk", { type: "desk", contacts });
    await eventually("the node gets through", () => reach(removed, off.id));
    await off.host.kill();
    await remove(sites, removed);
    const calls = [removed, berlin.node].map((node) => callAllTheTime(node, off.id));
    await lima.mesh.start(limaHost, broker);
    await sleep(watchMs);
    const [ofRemoved, ofOthers] = await Promise.all(calls.map((end) => end()));
    return { ofRemoved, ofOthers };
  });
}

/**
 * The meshes berlin and lima are linked. Berlin revokes a node while a broker of lima is cut off from lima's other
 * nodes. That broker cannot learn of the revocation, and admits the node until the partition ends. Returns how long the
 * broker then takes to refuse the node. Also counts the answers that the revoked node should not get: any answer from
 * lima's gateway, and any answer from the broker after its first refusal.
 */
export async function removedDuringSplit({ watchMs = TWO_MINUTES_MS } = {}) {
  return withLinkedSites("port-restricted", async (sites) => {
    const { berlin, lima } = sites;
    const [limaHost, berlinHost] = sites.spare;
    await link(lima, berlin, ["broker", "gateway"]);
    const far = await lima.mesh.join(limaHost, lima.gateway, "broker", { type: "broker", bind: "0.0.0.0:4712" });
    const contacts = { far: [far.seed], near: [lima.gateway.seed] };
    const removed = await berlin.mesh.join(berlinHost, berlin.gateway, "desk", { type: "desk", contacts });
    for (const { id } of [far, lima.gateway]) await eventually("the node gets through", () => reach(removed, id));
    const { lab } = lima.mesh;
    const rest = [lima.gateway.labHost, ...lab.nats.map(({ router }) => router)];
    await shapeLinks(lab, limaHost, rest, { cut: true });
    await eventually("lima is split", () => !lima.gateway.listed.has(far.id));
    await remove(sites, removed);
    const endNear = callAllTheTime(removed, lima.gateway.id);
    await eventually("the far broker still answers", () => reach(removed, far.id));
    await shapeLinks(lab, limaHost, rest, {});
    const healedMs = performance.now();
    const isRefused = () =>
      reach(removed, far.id).then(
        () => false,
        ({ code }) => code === "MESH_E_NOT_ADMITTED",
      );
    await eventually("the far broker refuses the node", isRefused);
    const outMs = performance.now() - healedMs;
    const endFar = callAllTheTime(removed, far.id);
    await sleep(watchMs);
    return { outMs, near: await endNear(), far: await endFar() };
  });
}

/**
 * Tests that a node of an earlier version passes on a mesh's list of links. The mesh lima has a gateway, an old broker
 * that runs the earlier version, and a new broker that runs the current version. The new broker can get the list from
 * the gateway only through the old broker. Waits until the new broker knows the links, and returns which broker answers
 * a guest.
 */
export async function throughEarlierVersion(program) {
  const berlin = await LabMesh.up({ hosts: 4 });
  const lima = new LabMesh(berlin.lab, "lima");
  try {
    const [first, second, third, outside] = lima.lab.hosts;
    const gateway = await lima.gateway(first);
    const old = await lima.join(second, gateway, "broker", { type: "broker" }, {}, program);
    const far = await lima.join(third, gateway, "broker", { type: "broker" });
    await lima.converged();
    const caller = await berlin.gateway(outside);
    const { links } = lima.lab;
    await Promise.all([links.shape(first, third, { cut: true }), links.shape(third, first, { cut: true })]);
    const sites = [
      { mesh: lima, gateway },
      { mesh: berlin, gateway: caller },
    ];
    await link(...sites, ["broker"]);
    await link(sites[1], sites[0], []);
    const serialOf = async (node) => (await node.admission()).linksSerial;
    await eventually("the far node knows the links", async () => (await serialOf(far)) === 1);
    const answered = await eventually("a broker answers", () => callLima(caller));
    return { answeredBy: { [old.id]: "old", [far.id]: "new" }[answered.from] };
  } finally {
    await lima.stop();
    await berlin.down();
  }
}
