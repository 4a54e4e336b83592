/**
 * Measures programs that use a node over HTTP, and compares the node with a plain `node:http` server and with JetStream
 * and its Python client. All three servers sync each event to disk. Python uses the node in several ways, and the CPU
 * time of client and server is shown apart, so the cost of a client library can be told from the cost of the node.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { Agent, request } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { addClient } from "@meshwork/clients";
import { freePort } from "../tests/kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { PYTHON_LIBRARIES, pythonAppender, pythonLibraries } from "./lib/clients/python.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { NATS_URL, startQueues } from "./lib/queues.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { takeTurns } from "./lib/turns.mjs";

export const title = "Programs that use a node over HTTP (each event is on disk before the answer)";
/** `rounds` is how often each compared setup is measured. `slow` is the number of stalled or idle clients. */
export const options = { rounds: 7, slow: 1_000 };

const BODY = Buffer.alloc(200, "x");
const READ = 500_000;
const IN_ONE_REQUEST = 10_000;
const CALLS = 3_000;
const TURN_MS = 500;
/** Maps the ways of append.py to the names of their figures. A name has no dot, because dots separate a figure's path. */
const FROM_PYTHON = {
  requests: "POST /topics, from Python",
  "http.client": "POST /topics, from Python's standard library",
  socket: "POST /topics, from a bare socket",
  lines: "POST /topics, 1000 lines at once",
};
const JETSTREAM = "JetStream, from Python";

export async function run({ log, options: { rounds, slow } }) {
  const hosts = new Hosts();
  const dataDir = temporaryDirectory();
  const http = `127.0.0.1:${await freePort()}`;
  const node = await hosts.node({ mesh: "bench", type: "desk", dataDir, http, keep: ["*"] });
  const caller = await hosts.node({ mesh: "bench", type: "caller", seeds: [node.seed] });
  const token = addClient(dataDir, "bench", { append: ["*"], read: ["*"] });
  const queues = await startQueues(temporaryDirectory(), log);
  const skipped = [...queues.skipped];
  const children = [];
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const headers = { authorization: `Bearer ${token}` };
  try {
    const plain = await startPlainServer();
    children.push(plain.child);
    const url = `http://${http}/topics/sales`;
    const entrants = [
      entrant("POST /topics", process.pid, node.host.pid, oneByOne(agent, url, headers)),
      entrant("node:http with a sync", process.pid, plain.child.pid, oneByOne(agent, plain.url, {})),
    ];
    const libraries = pythonLibraries();
    if (libraries === undefined) skipped.push({ id: "Python", reason: "its libraries cannot be installed" });
    else {
      const addPython = (name, serverPid, way, address) => {
        const { child, append } = pythonAppender(libraries, way, address, token);
        children.push(child);
        entrants.push(entrant(name, child.pid, serverPid, append));
      };
      for (const [way, name] of Object.entries(FROM_PYTHON)) addPython(name, node.host.pid, way, http);
      if (queues.pids.JetStream !== undefined) addPython(JETSTREAM, queues.pids.JetStream, "nats-py", NATS_URL);
    }
    const results = await takeTurns(entrants, { warmups: 2, rounds, turnMs: TURN_MS });
    const byName = (field) => Object.fromEntries(results.map((result) => [result.name, result[field]]));
    const rates = byName("rates");
    const ratio = (one, other) => rates[other] && medianRatio(rates[one], rates[other]);
    const figures = {
      rates: byName("perSecond"),
      cpuUs: byName("cpuUs"),
      ofPlain: ratio("POST /topics", "node:http with a sync"),
      ofJetStream: ratio(FROM_PYTHON.requests, JETSTREAM),
      httpClientOfJetStream: ratio(FROM_PYTHON["http.client"], JETSTREAM),
      socketOfJetStream: ratio(FROM_PYTHON.socket, JETSTREAM),
      readPerSecond: await readAll(`http://${http}/topics/history`, headers),
      slowClients: await beside(slow, http, token, node.host.pid, () => callTimes(caller, node)),
    };
    const peers = { JetStream: queues.peers.JetStream, ...(libraries && PYTHON_LIBRARIES) };
    return { figures, peers, checks: [], skipped, goals: goalsOf(figures) };
  } finally {
    for (const child of children) child.kill();
    agent.destroy();
    await queues.close();
    await hosts.stop();
  }
}

const goalsOf = ({ ofPlain, httpClientOfJetStream, readPerSecond, slowClients }) => [
  { id: "append one by one ≥ 0.5 × a plain server with the same sync", ok: ofPlain >= 0.5 },
  ...(httpClientOfJetStream === undefined
    ? []
    : [{ id: "append one by one with http.client ≥ 0.6 × JetStream", ok: httpClientOfJetStream >= 0.6 }]),
  { id: "read ≥ 100,000/s", ok: readPerSecond >= 100_000 },
  { id: "calls beside 1,000 slow or idle clients ≤ 1.2 × as long (p99)", ok: slowClients <= 1.2 },
];

async function startPlainServer() {
  const program = fileURLToPath(new URL("./lib/clients/plain-server.mjs", import.meta.url));
  const child = fork(program, [join(temporaryDirectory(), "events")]);
  killOnExit(child);
  const [port] = await once(child, "message");
  return { child, url: `http://127.0.0.1:${port}/` };
}

/**
 * @param {(count: number) => Promise<number>} append
 * @returns {import("./lib/turns.mjs").Entrant}
 */
function entrant(name, clientPid, serverPid, append) {
  const run = async (count) => {
    const startMs = performance.now();
    return { events: await append(count), ms: performance.now() - startMs };
  };
  return { name, clientPid, serverPids: [serverPid], run };
}

const oneByOne = (agent, url, headers) => async (count) => {
  for (let sent = 0; sent < count; sent++) await post(agent, url, headers);
  return count;
};

function medianRatio(rates, otherRates) {
  const ratios = rates.map((rate, turn) => rate / otherRates[turn]);
  return round(percentile(ratios, 0.5), 2);
}

function post(agent, url, headers, body = BODY) {
  return new Promise((resolve, reject) => {
    const sent = request(url, { agent, method: "POST", headers: { ...headers, "content-length": body.length } });
    sent.on("error", reject).on("response", (response) => {
      if (response.statusCode !== 201) reject(new Error(`the answer is ${response.statusCode}`));
      response.resume().on("end", resolve);
    });
    sent.end(body);
  });
}

/** Returns how many events a client reads per second. Each event is one line of the response. */
async function readAll(url, headers) {
  const lines = Buffer.from(`${BODY}\n`.repeat(IN_ONE_REQUEST));
  for (let sent = 0; sent < READ; sent += IN_ONE_REQUEST)
    await post(undefined, url, { ...headers, "content-type": "application/x-ndjson" }, lines);
  const times = [];
  for (let turn = 0; turn < 3; turn++) {
    const startMs = performance.now();
    const [response] = await once(request(`${url}?live=0`, { headers }).end(), "response");
    let events = 0;
    for await (const chunk of response) for (const byte of chunk) if (byte === 10) events++;
    if (events < READ) throw new Error(`${events} events of ${READ}`);
    times.push(performance.now() - startMs);
  }
  return Math.round((READ * 1_000) / Math.min(...times));
}

/**
 * Runs `measure` while `count` slow clients are connected. Half of them wait for live events that never come. The other
 * half request all events and then stop reading. The node first fills their socket buffers, which takes a while.
 */
async function beside(count, address, token, pid, measure) {
  const [host, port] = address.split(":");
  const open = async (_, index) => {
    const socket = connect(Number(port), host);
    socket.on("error", () => {});
    await once(socket, "connect");
    const path = index % 2 === 0 ? "/topics/quiet?last=0" : "/topics/history";
    socket.write(`GET ${path} HTTP/1.1\r\nHost: ${address}\r\nAuthorization: Bearer ${token}\r\n\r\n`);
    await once(socket, "readable");
    return socket;
  };
  const measureOften = async () => {
    const times = [];
    for (let turn = 0; turn < 5; turn++) times.push(await measure());
    return times;
  };
  const before = await measureOften();
  const sockets = await Promise.all(Array.from({ length: count }, open));
  for (let usedS = 1; usedS > 0.2; ) {
    const beforeS = cpuSeconds(pid);
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    usedS = cpuSeconds(pid) - beforeS;
  }
  const during = await measureOften();
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  const alone = [...before, ...(await measureOften())];
  return round(percentile(during, 0.5) / percentile(alone, 0.5), 2);
}

const callTimes = async (caller, node) =>
  percentile(await caller.call("timeCalls", { to: node.id, count: CALLS }), 0.99);
