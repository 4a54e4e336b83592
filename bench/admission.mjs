/**
 * Measures what a closed mesh costs, and how fast it removes a node. A closed and an open mesh of the same size run side by side, so that
 * the load of the machine affects both.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Authority, createSecretKeyFile } from "@meshwork/node";
import { blake3 } from "hash-wasm";
import { killOnExit, temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { listEachOther } from "../tests/kit/listing.mjs";
import { CHILD_ENV, GONE, Hosts, nowMs } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { mean, ownBytes, percentile, round } from "./lib/stats.mjs";

const NODES = 18;
const SETTLE_MS = 20_000;
const STRANGERS_PER_SECOND = 1_000;
const STRANGER_PROCESSES = 2;
const STRANGERS_FOR_S = 10;
const LOSS_NOTICED_MS = 10_000;

export const title = `Admission: a closed and an open mesh of ${NODES} nodes each`;
/** `seconds` is how long the idle meshes are measured. */
export const options = { revocations: 10, starts: 10, seconds: 60 };

export async function run({ log, options: { revocations, starts, seconds } }) {
  const meshes = new TwoMeshes();
  try {
    await meshes.start();
    log(`both meshes are complete; settling ${SETTLE_MS / 1_000} s`);
    await sleep(SETTLE_MS);
    const idle = await measureIdle(meshes, seconds);
    log(`idle for ${seconds} s: traffic × ${idle.bytesRatio}, CPU × ${idle.coresRatio}`);
    const start = await measureStarts(meshes, starts, log);
    const revoked = await measureRevocations(meshes, revocations, log);
    const strangers = await measureStrangers(meshes, log);
    return {
      figures: { revoked, start, idle, strangers },
      checks: [
        { id: "a revoked node is disconnected and in no directory ≤ 1,000 ms (p99)", ok: revoked.p99Ms <= 1_000 },
        { id: "a start with a ticket takes ≤ 1,000 ms more than without (p50)", ok: start.differenceMs <= 1_000 },
        { id: "idle traffic of a closed mesh ≤ 1.15 × that of an open one", ok: idle.bytesRatio <= 1.15 },
        // The limit allows for noise: the measured CPU use of two identical meshes differs by up to 5 %.
        { id: "idle CPU of a closed mesh ≤ 1.05 × that of an open one", ok: idle.coresRatio <= 1.05 },
        {
          id: "a member connects ≤ 1,000 ms during the strangers (slowest)",
          ok: strangers.memberDials > 0 && strangers.memberDialsFailed === 0 && strangers.memberDialMaxMs <= 1_000,
        },
        { id: "no member is lost during the strangers", ok: strangers.membersLost === 0 },
      ],
      // The rate of connection attempts is listed under `goals`, and not under `checks`, because a slow machine cannot
      // start 1,000 handshakes a second. Unlike a failed check, a missed goal does not fail the run.
      goals: [{ id: "1,000 strangers a second", ok: strangers.perSecond >= 0.95 * STRANGERS_PER_SECOND }],
    };
  } finally {
    await meshes.stop();
  }
}

class TwoMeshes {
  closed = [];
  open = [];
  #hosts = new Hosts();
  #authority = join(temporaryDirectory(), "closed.authority");

  async start() {
    Authority.create(this.#authority, "closed", "closed");
    this.closed.push(await this.#hosts.node({ mesh: "closed", authority: this.#authority }));
    this.open.push(await this.#hosts.node({ mesh: "open" }));
    while (this.open.length < NODES) await Promise.all([this.add("closed"), this.add("open")]);
    await Promise.all([listEachOther(this.closed), listEachOther(this.open)]);
  }

  /** The authority, read again from its file on each access. */
  get authority() {
    return Authority.open(this.#authority);
  }

  /** Starts a node. Resolves with the time from its start until all other nodes of its mesh list it. */
  async add(mesh) {
    const others = [...this[mesh]];
    const host = await this.#hosts.spawn();
    const options = mesh === "closed" ? { ticket: await others[0].invite({}) } : { mesh, seeds: [others[0].seed] };
    const startMs = nowMs();
    const node = await host.start(options);
    const joins = ({ kind, id }) => kind === "joined" && id === node.id;
    const listed = await Promise.all(others.map((other) => other.until(`lists ${node.name}`, joins)));
    this[mesh].push(node);
    return Math.max(...listed.map(({ atMs }) => atMs)) - startMs;
  }

  async removeLast(mesh) {
    const node = this[mesh].pop();
    await node.close();
    await node.host.kill();
    await Promise.all(this[mesh].map((other) => other.until(`${node.name} is gone`, isGone(node))));
  }

  stop() {
    return this.#hosts.stop();
  }
}

const isGone =
  (node) =>
  ({ kind, id }) =>
    GONE.includes(kind) && id === node.id;

async function measureIdle({ closed, open }, seconds) {
  const startMs = nowMs();
  const before = [await costs(closed), await costs(open)];
  await sleep(seconds * 1_000);
  const after = [await costs(closed), await costs(open)];
  const passedS = (nowMs() - startMs) / 1_000;
  const rates = (figure) => after.map((costs, mesh) => (costs[figure] - before[mesh][figure]) / passedS);
  const [closedBytes, openBytes] = rates("bytes");
  const [closedCores, openCores] = rates("cpuSeconds");
  return {
    closedBytesPerSecond: round(closedBytes, 1),
    openBytesPerSecond: round(openBytes, 1),
    bytesRatio: round(closedBytes / openBytes),
    closedCores: round(closedCores, 5),
    openCores: round(openCores, 5),
    coresRatio: round(closedCores / openCores),
  };
}

/** Returns the mean traffic (sent and received) and the mean CPU time of these nodes since their start. */
async function costs(nodes) {
  const stats = await Promise.all(nodes.map((node) => node.stats()));
  return { bytes: mean(stats.map(ownBytes)), cpuSeconds: mean(nodes.map(({ host }) => cpuSeconds(host.pid))) };
}

async function measureStarts(meshes, rounds, log) {
  const times = { closed: [], open: [] };
  for (let i = 0; i < rounds; i++) {
    for (const mesh of ["open", "closed"]) {
      times[mesh].push(await meshes.add(mesh));
      await meshes.removeLast(mesh);
    }
    log(
      `start ${i + 1}: ${times.closed.at(-1).toFixed(0)} ms with a ticket, ${times.open.at(-1).toFixed(0)} ms without`,
    );
  }
  const [ticketP50Ms, openP50Ms] = [times.closed, times.open].map((all) => round(percentile(all, 0.5), 0));
  return { ticketP50Ms, openP50Ms, differenceMs: ticketP50Ms - openP50Ms };
}

async function measureRevocations(meshes, rounds, log) {
  const timesMs = [];
  for (let i = 0; i < rounds; i++) {
    const node = meshes.closed.pop();
    const alone = node.untilAlone();
    const { atMs } = await meshes.closed[0].publish(meshes.authority.revoke(node.id));
    const gone = meshes.closed.map((other) => other.until(`${node.name} is gone`, isGone(node), { sinceMs: atMs }));
    const ends = await Promise.all([alone, ...gone]);
    timesMs.push(Math.max(...ends.map((end) => end.atMs)) - atMs);
    log(
      `revocation ${i + 1}: ${timesMs.at(-1).toFixed(0)} ms, disconnected after ${(ends[0].atMs - atMs).toFixed(0)} ms`,
    );
    await node.host.kill();
    await meshes.add("closed");
  }
  return { p50Ms: round(percentile(timesMs, 0.5), 0), p99Ms: round(percentile(timesMs, 0.99), 0) };
}

/**
 * Measures how long a member needs to connect to a node of the closed mesh, while peers without a pass ("strangers")
 * flood that node with connections. The member and the strangers are local processes of this benchmark.
 */
async function measureStrangers({ closed, authority }, log) {
  const [, target] = closed;
  const keyFile = join(temporaryDirectory(), "key");
  const id = createSecretKeyFile(keyFile);
  const member = {
    kind: "member",
    secretKey: readFileSync(keyFile, "utf8").trim(),
    pass: Buffer.from(authority.issuePass(id, "member", [])).toString("base64"),
    hello: {
      protocolVersion: 1,
      mesh: "closed",
      role: "member",
      name: `closed.node.${id.slice(0, 6)}`,
      topics: [await blake3("closed")],
    },
  };
  const strangers = { kind: "strangers", perSecond: STRANGERS_PER_SECOND / STRANGER_PROCESSES };
  const startMs = nowMs();
  const [dials, ...floods] = await Promise.all(
    [member, ...Array(STRANGER_PROCESSES).fill(strangers)].map((order) =>
      dialInChild({ ...order, id: target.id, addresses: target.addresses, seconds: STRANGERS_FOR_S }),
    ),
  );
  // Wait a few seconds, so that any member that has died is noticed.
  await sleep(LOSS_NOTICED_MS);
  const isLoss = ({ atMs, kind }) => atMs >= startMs && GONE.includes(kind);
  const lost = closed.flatMap(({ changes }) => changes.filter(isLoss).map((change) => change.id));
  for (const failure of new Set(dials.failures)) log(`a member could not connect: ${failure}`);
  const perSecond = (figure) =>
    round(
      floods.reduce((sum, flood) => sum + flood[figure] / flood.seconds, 0),
      0,
    );
  return {
    perSecond: perSecond("begun"),
    connectedPerSecond: perSecond("connected"),
    memberDials: dials.dialsMs.length,
    memberDialsFailed: dials.failures.length,
    memberDialP50Ms: round(percentile(dials.dialsMs, 0.5), 0),
    memberDialMaxMs: round(Math.max(0, ...dials.dialsMs), 0),
    membersLost: new Set(lost).size,
  };
}

/** Runs `dial-child.mjs` with these instructions, and resolves with its report. */
async function dialInChild(order) {
  const child = fork(new URL("./lib/dial-child.mjs", import.meta.url), { env: { ...process.env, ...CHILD_ENV } });
  killOnExit(child);
  child.send(order);
  const [report] = await Promise.race([
    once(child, "message"),
    once(child, "exit").then(([code]) => {
      throw new Error(`${order.kind}: the process ended with ${code}`);
    }),
  ]);
  return report;
}
