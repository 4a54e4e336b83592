/**
 * Measures how fast a guest loses access when the called mesh withdraws its offer, or when the guest is revoked by its
 * own mesh. This benchmark also measures the resources that a speaker uses in a backbone of many meshes. The first call
 * to another mesh is measured in request.mjs.
 */
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { linkBackbone } from "../tests/kit/backbone-link.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { GONE, Hosts, nowMs } from "../tests/kit/node-hosts.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { linkAll } from "../tests/networks/linked-sites.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { mean, ownBytes, percentile, round } from "./lib/stats.mjs";

/** The benchmark fills the backbone with many speakers, and spreads them over this many processes. */
const PROCESSES = 4;
const SETTLE_MS = 20_000;
/** How long to wait for unused connections to close. They close after 30 s without use. */
const UNUSED_MS = 60_000;
/** The maximum number of links that a mesh may have without a backbone. */
const LINKS = 16;
const TARGET = { mesh: "lima", type: "broker" };

export const title = "Backbone: guests that have to go, and speakers";
/** `seconds` is how long the idle speakers are measured. */
export const options = { meshes: 100, guests: 10, kills: 5, seconds: 60 };

export async function run({ log, options: { meshes, guests, kills, seconds } }) {
  const hosts = new Hosts();
  try {
    const backbone = await closedMesh(hosts, "backbone");
    const out = await measureGuests(hosts, backbone, guests, log);
    const idleLinks = await measureIdleLinks(hosts, seconds);
    log(`${LINKS} idle links: ${idleLinks.bytesPerSecond} B/s, ${idleLinks.connections} connections`);
    const speakers = await startSpeakers(hosts, backbone, meshes);
    log(`${meshes} meshes have a speaker; settling ${SETTLE_MS / 1_000} s`);
    await sleep(SETTLE_MS);
    const speaker = await measureSpeaker(hosts, backbone, seconds);
    const dead = await measureKills(hosts, backbone, speakers, kills, log);
    return {
      figures: { ...out, idleLinks, speaker, dead },
      checks: [],
      goals: [
        { id: "an unlinked guest is out ≤ 1,000 ms (p99)", ok: out.unlinked.p99Ms <= 1_000 },
        { id: "a guest that its mesh removes is out ≤ 1,000 ms (p99)", ok: out.removed.p99Ms <= 1_000 },
        { id: "idle links cause no traffic", ok: idleLinks.bytesPerSecond + idleLinks.connections === 0 },
        { id: `a speaker's traffic with ${meshes} meshes ≤ 700 B/s`, ok: speaker.bytesPerSecond <= 700 },
        { id: `a speaker's CPU with ${meshes} meshes ≤ 0.003 core`, ok: speaker.cores <= 0.003 },
        { id: "a killed speaker is out of all directories ≤ 5,000 ms (slowest)", ok: dead.maxMs <= 5_000 },
      ],
    };
  } finally {
    await hosts.stop();
  }
}

/** Creates a closed mesh, and starts its gateway in a separate process. */
async function closedMesh(hosts, name, options = {}) {
  const { path } = Authority.create(join(temporaryDirectory(), `${name}.authority`), name, "closed");
  const gateway = await hosts.node({ mesh: name, type: "gateway", authority: path, ...options });
  // Open the authority's file on each use, because each node that is started with the file changes it.
  return { gateway, authority: () => Authority.open(path) };
}

/** Creates a mesh with a speaker in the backbone. All other meshes may call the new mesh's brokers. */
async function homeMesh(hosts, name, backbone) {
  const ticket = await backbone.gateway.call("invite", { options: { type: name } });
  const mesh = await closedMesh(hosts, name, { backbone: ticket });
  await mesh.gateway.publish(linkBackbone(mesh.authority(), backbone.authority(), backbone.gateway.seed, ["broker"]));
  return mesh;
}

async function member(hosts, { gateway }, type, options = {}) {
  const ticket = await gateway.call("invite", { options: { type } });
  const node = await (options.host ?? (await hosts.spawn())).start({ ticket, type, ...options.node });
  await gateway.untilListed(node);
  return node;
}

/** Measures how fast guests lose access while they continuously call a broker of another mesh. */
async function measureGuests(hosts, backbone, rounds, log) {
  const [berlin, lima] = [await homeMesh(hosts, "berlin", backbone), await homeMesh(hosts, "lima", backbone)];
  await member(hosts, lima, "broker");
  const publishLinks = (offers) =>
    lima.gateway.publish(linkBackbone(lima.authority(), backbone.authority(), backbone.gateway.seed, offers));
  const times = { unlinked: [], removed: [] };
  for (let i = 0; i < rounds; i++) {
    const guest = await member(hosts, berlin, "desk");
    for (const [how, end] of [
      ["unlinked", () => publishLinks([])],
      ["removed", () => berlin.gateway.publish(berlin.authority().revoke(guest.id))],
    ]) {
      await eventually("the guest gets in", () => guest.call("request", { target: TARGET, body: "in" }));
      const refused = guest.call("untilRefused", { target: TARGET });
      const { atMs } = await end();
      times[how].push((await refused).atMs - atMs);
      if (how === "unlinked") await publishLinks(["broker"]);
    }
    log(
      `guest ${i + 1}: out ${times.unlinked.at(-1).toFixed(0)} ms after the link, ${times.removed.at(-1).toFixed(0)} ms after its removal`,
    );
    await guest.host.kill();
  }
  const summary = (all) => ({ p50Ms: round(percentile(all, 0.5), 0), p99Ms: round(percentile(all, 0.99), 0) });
  return { unlinked: summary(times.unlinked), removed: summary(times.removed) };
}

/**
 * Measures the traffic that unused links to other meshes cause. The measured mesh has only one node, so it has no
 * gossip traffic. The benchmark makes no call over the links, because a call would keep its connection open for up to
 * five minutes.
 */
async function measureIdleLinks(hosts, seconds) {
  const linkable = async (name, type, host) => {
    const { path } = Authority.create(join(temporaryDirectory(), `${name}.authority`), name, "closed");
    const gateway = await host.start({ mesh: name, type, authority: path, sharedProcess: true });
    return { mesh: { name, authority: Authority.open(path) }, gateway };
  };
  const [hubHost, otherHost] = [await hosts.spawn(), await hosts.spawn()];
  const hub = await linkable("hub", "desk", hubHost);
  const others = [];
  for (let i = 0; i < LINKS; i++) others.push(await linkable(`linked${i}`, "broker", otherHost));
  await linkAll(hub, others, []);
  for (const other of others) await linkAll(other, [hub], ["broker"]);
  await sleep(UNUSED_MS);
  const bytes = async () => {
    const { frames } = await hub.gateway.call("stats");
    return Object.values(frames).reduce((sum, { sentBytes, receivedBytes }) => sum + sentBytes + receivedBytes, 0);
  };
  const before = await bytes();
  await sleep(seconds * 1_000);
  const figures = { bytesPerSecond: round(((await bytes()) - before) / seconds, 1) };
  const { connections } = await hub.gateway.call("stats");
  await Promise.all([hubHost.kill(), otherHost.kill()]);
  return { ...figures, connections };
}

/**
 * Starts a speaker's node in the backbone. The node is an ordinary member of the backbone, and its type is the name of
 * the mesh that it represents.
 */
const speakerOf = (hosts, backbone, index, host) =>
  member(hosts, backbone, `mesh${index}`, {
    host,
    node: {
      tags: { "home-id": backbone.gateway.id, home: backbone.gateway.addresses[0] },
      sharedProcess: host !== undefined,
    },
  });

async function startSpeakers(hosts, backbone, count) {
  const shared = await Promise.all(Array.from({ length: PROCESSES }, () => hosts.spawn()));
  const speakers = [];
  while (speakers.length < count)
    speakers.push(
      ...(await Promise.all(shared.map((host, i) => speakerOf(hosts, backbone, speakers.length + i, host)))),
    );
  return speakers;
}

/**
 * Measures the traffic and CPU use of an idle speaker. For the traffic, an ordinary member of the backbone stands in
 * for the speaker. The CPU use is the difference between a process with a speaker and a process without one.
 */
async function measureSpeaker(hosts, backbone, seconds) {
  const { gateway, ...home } = await homeMesh(hosts, "oslo", backbone);
  const plain = await member(hosts, { gateway, ...home }, "desk");
  const speaker = await speakerOf(hosts, backbone, "x");
  await sleep(SETTLE_MS);
  const read = async () => ({
    atMs: nowMs(),
    bytes: ownBytes(await speaker.call("stats")),
    cpuSeconds: cpuSeconds(gateway.host.pid) - cpuSeconds(plain.host.pid),
  });
  const before = await read();
  await sleep(seconds * 1_000);
  const after = await read();
  const passedS = (after.atMs - before.atMs) / 1_000;
  return {
    bytesPerSecond: round((after.bytes - before.bytes) / passedS, 0),
    cores: round((after.cpuSeconds - before.cpuSeconds) / passedS, 4),
  };
}

async function measureKills(hosts, backbone, watchers, kills, log) {
  const timesMs = [];
  for (let i = 0; i < kills; i++) {
    const victim = await speakerOf(hosts, backbone, `killed${i}`);
    await Promise.all(watchers.map((watcher) => watcher.untilListed(victim)));
    await sleep(SETTLE_MS / 4);
    const killedAtMs = await victim.host.kill();
    const isGone = ({ kind, id }) => GONE.includes(kind) && id === victim.id;
    const gone = await Promise.all(watchers.map((watcher) => watcher.until("the speaker is gone", isGone)));
    timesMs.push(...gone.map(({ atMs }) => atMs - killedAtMs));
    log(`speaker ${i + 1}: out of all directories after ${Math.max(...timesMs.slice(-watchers.length)).toFixed(0)} ms`);
  }
  return { meanMs: round(mean(timesMs), 0), maxMs: round(Math.max(...timesMs), 0) };
}
