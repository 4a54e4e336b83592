/**
 * Runs one node of the soak test for topics. Depending on its options, the node keeps, appends to or reads the test's
 * topic. This process logs each event that it appends or reads to a file, so that the information survives if the
 * process is killed. kit/node-hosts.mjs controls this process.
 */
import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  truncateSync,
} from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString, writeHeapSnapshot } from "node:v8";
import { runInNewContext } from "node:vm";
import { startNode } from "meshwork";

const TOPIC = "events";
const COPIES_MS = 20_000;
/** The pause between two reads of a reader that is not live. */
const PAUSE_MS = 3_000;
/**
 * A reader writes its events and positions to a file. To resume, it looks for its last position in this many bytes at
 * the end of the file. The file's last line is always shorter than this.
 */
const TAIL_BYTES = 4 * 1024 ** 2;

let node;
let isClosing = false;
let isSettling = false;
let appending = Promise.resolve();

const ORDERS = {
  async start({ options: { appends, reads, ...options } }) {
    node = await startNode(options);
    void node.closed.then(() => {
      if (isClosing) return;
      console.error("the node has closed by itself:", node.failure);
      process.exit(1);
    });
    if (appends !== undefined) appending = append(appends);
    if (reads !== undefined) void read(reads);
    return { seed: node.seed };
  },
  /** Ends the appending, and waits until the outcome of each event is known. */
  async settle() {
    isSettling = true;
    await appending;
  },
  async close() {
    isClosing = true;
    await ORDERS.settle();
    await node.close();
  },
  /** Returns the names of all events that a read on this node yields now. `options` are passed to `read`. */
  async readAll({ options }) {
    const names = [];
    for await (const event of node.read(TOPIC, { live: false, ...options })) names.push(nameOf(event));
    return names;
  },
  figures() {
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
    const { heapUsed, external } = process.memoryUsage();
    const handles = existsSync("/proc/self/fd") ? readdirSync("/proc/self/fd").length : 0;
    return { memoryBytes: heapUsed + external, handles };
  },
  heapSnapshot: ({ file }) => writeHeapSnapshot(file),
};

process.on("message", async ({ call, kind, ...input }) => {
  let answer;
  try {
    answer = { value: await ORDERS[kind](input) };
  } catch (error) {
    answer = { error: { code: error.code, message: error.message } };
  }
  process.send({ kind: "answer", call, ...answer });
});
process.on("disconnect", () => process.exit(0));
process.send({ kind: "up" });

async function append({ life, copies, everyMs, maxBytes, file }) {
  const outcomes = new Set();
  for (let n = 1; !isSettling; n++) {
    const name = `${life}/${n}`;
    const text = `${name} ${".".repeat(Math.random() * maxBytes)} ${name}`;
    const askedAtMs = Date.now();
    const note = (outcome) => {
      appendFileSync(file, `${JSON.stringify({ life, n, askedAtMs, atMs: Date.now(), ...outcome })}\n`);
      outcomes.delete(stored);
    };
    const stored = node.append(TOPIC, text, { copies, timeoutMs: COPIES_MS }).then(
      () => note({ copies }),
      // The append times out if too few keepers confirm the event. Record that as a success with 0 copies, because the
      // event is still stored on this node's disk.
      ({ code, message }) => note(code === "MESH_E_TIMEOUT" ? { copies: 0 } : { error: message }),
    );
    outcomes.add(stored);
    await sleep(2 * Math.random() * everyMs);
  }
  await Promise.all(outcomes);
}

/**
 * Reads the topic into a file. Each line holds some events and the position after them. Even if the process is killed,
 * the file therefore never has events without their position.
 */
async function read({ live, file }) {
  let after = positionIn(file);
  do {
    let names = [];
    try {
      for await (const event of node.read(TOPIC, { after, live })) {
        names.push(nameOf(event));
        if (event.more) continue;
        after = event.position;
        appendFileSync(file, `${JSON.stringify({ names, after })}\n`);
        names = [];
      }
    } catch (error) {
      if (live && !isClosing) throw error;
      // A read that is not live may fail while keepers are down, so log the error and try again.
      console.error(error);
    }
    await sleep(PAUSE_MS);
  } while (!live && !isClosing);
}

/** Returns the last position in the file, and removes a line that a kill has left incomplete. */
function positionIn(file) {
  if (!existsSync(file)) return "";
  const descriptor = openSync(file, "r");
  const { size } = fstatSync(descriptor);
  const from = Math.max(0, size - TAIL_BYTES);
  const bytes = Buffer.alloc(size - from);
  readSync(descriptor, bytes, 0, bytes.length, from);
  closeSync(descriptor);
  const end = bytes.lastIndexOf("\n") + 1;
  if (end < bytes.length) truncateSync(file, from + end);
  const last = bytes.toString("utf8", 0, end).trimEnd().split("\n").at(-1);
  return last ? JSON.parse(last).after : "";
}

/**
 * Returns the name with which an event's body begins and ends. If the body is damaged, this process exits, and the soak
 * test notices the exit.
 */
function nameOf(event) {
  const [, name] = /^(\S+) \.* \1$/.exec(event.text()) ?? [];
  if (name !== undefined) return name;
  console.error(`an event is damaged: ${event.text()}`);
  process.exit(1);
}
