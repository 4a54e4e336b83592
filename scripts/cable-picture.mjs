/**
 * Draws docs/images/cable.svg from a real run, in which a till appends sales while the cable to its office is pulled
 * for a while. Needs Linux, root and iproute2. Build first, and then run `node scripts/cable-picture.mjs`.
 */
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const [PULLED_S, PLUGGED_S, END_S] = [8, 28, 40];
const EVERY_MS = 250;
const NETWORK = "10.98.7";
const ENDS = ["office", "till"];

/**
 * Runs the till or the office in its network namespace. The till prints the time of each sale, and the office prints
 * the time at which each sale arrives.
 */
async function run(end, seed) {
  const { startNode } = await import("meshwork");
  const address = `${NETWORK}.${ENDS.indexOf(end) + 1}`;
  const dataDir = mkdtempSync(join(tmpdir(), "cable-"));
  const node = await startNode({
    mesh: "shop",
    type: end,
    dataDir,
    bind: `${address}:4711`,
    seeds: seed ? [seed] : [],
    keep: seed ? [] : ["sales"],
  });
  console.log(node.seed);
  if (end === "office") for await (const _ of node.read("sales")) console.log(Date.now());
  await node.joined({ type: "office" });
  for (;;) {
    await node.append("sales", "tea");
    console.log(Date.now());
    await sleep(EVERY_MS);
  }
}

const ip = (...args) => execFileSync("ip", args, { stdio: "pipe" });
const networkOf = (end) => `cable-${end}`;

function layCable() {
  for (const end of ENDS) ip("netns", "add", networkOf(end));
  ip(
    "link",
    "add",
    "cable0",
    "netns",
    networkOf("office"),
    "type",
    "veth",
    "peer",
    "cable1",
    "netns",
    networkOf("till"),
  );
  for (const [number, end] of ENDS.entries()) {
    ip("-n", networkOf(end), "link", "set", "lo", "up");
    ip("-n", networkOf(end), "addr", "add", `${NETWORK}.${number + 1}/24`, "dev", `cable${number}`);
    ip("-n", networkOf(end), "link", "set", `cable${number}`, "up");
  }
}

/**
 * Starts the till or the office in its network namespace. Returns the new node's seed (`first`), a growing list of the
 * times at which it appended or received sales, and a function that stops it.
 */
async function start(end, seed = "") {
  const program = [process.execPath, fileURLToPath(import.meta.url), end, seed];
  const child = spawn("ip", ["netns", "exec", networkOf(end), ...program], { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout });
  const first = await new Promise((resolve) => lines.once("line", resolve));
  const times = [];
  lines.on("line", (line) => times.push(Number(line)));
  return { first, times, stop: () => child.kill("SIGKILL") };
}

async function measure() {
  const programs = [];
  try {
    layCable();
    const office = await start("office");
    programs.push(office);
    const till = await start("till", office.first);
    programs.push(till);
    while (office.times.length === 0) await sleep(10);
    const startMs = Date.now();
    await sleep(PULLED_S * 1_000);
    ip("-n", networkOf("office"), "link", "set", "cable0", "down");
    await sleep((PLUGGED_S - PULLED_S) * 1_000);
    ip("-n", networkOf("office"), "link", "set", "cable0", "up");
    await sleep((END_S - PLUGGED_S) * 1_000);
    return [till, office].map(({ times }) => times.map((ms) => (ms - startMs) / 1_000).filter((s) => s <= END_S));
  } finally {
    for (const { stop } of programs) stop();
    for (const end of ENDS) ip("netns", "del", networkOf(end));
  }
}

const [WIDTH, HEIGHT, LEFT, TOP, BOTTOM] = [760, 250, 20, 44, 30];

function draw([sold, known]) {
  const most = Math.max(sold.length, known.length);
  const x = (seconds) => (LEFT + (Math.max(0, seconds) / END_S) * (WIDTH - 2 * LEFT)).toFixed(1);
  const y = (count) => (HEIGHT - BOTTOM - (count / most) * (HEIGHT - TOP - BOTTOM)).toFixed(1);
  const line = (times) =>
    times.map((seconds, index) => `${x(seconds)},${y(index)} ${x(seconds)},${y(index + 1)}`).join(" ");
  const [from, to] = [x(PULLED_S), x(PLUGGED_S)];
  const text = (at, up, words, style = "") => `<text x="${at}" y="${up}" ${style}>${words}</text>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="system-ui, sans-serif" font-size="14">
<title>A till sells for ${END_S} seconds. While the cable is pulled, the office hears nothing. Then all sales arrive at once.</title>
<rect width="${WIDTH}" height="${HEIGHT}" rx="8" fill="#0f172a"/>
<rect x="${from}" y="${TOP}" width="${to - from}" height="${HEIGHT - TOP - BOTTOM}" fill="#334155" opacity="0.6"/>
<polyline points="${line(sold)} ${x(END_S)},${y(sold.length)}" fill="none" stroke="#38bdf8" stroke-width="3"/>
<polyline points="${line(known)} ${x(END_S)},${y(known.length)}" fill="none" stroke="#fbbf24" stroke-width="3"/>
${text(LEFT, 28, "sold at the till", 'fill="#38bdf8"')}
${text(LEFT + 130, 28, "known at the office", 'fill="#fbbf24"')}
${text((Number(from) + Number(to)) / 2, TOP + 20, "the cable is pulled", 'fill="#e2e8f0" text-anchor="middle"')}
${[0, 10, 20, 30, 40].map((s) => text(x(s), HEIGHT - 10, `${s} s`, `fill="#94a3b8" text-anchor="${s === 0 ? "start" : s === END_S ? "end" : "middle"}"`)).join("\n")}
</svg>
`;
}

const [end, seed] = process.argv.slice(2);
if (end !== undefined) await run(end, seed);
else {
  const [sold, known] = await measure();
  writeFileSync(fileURLToPath(new URL("../docs/images/cable.svg", import.meta.url)), draw([sold, known]));
  console.log(`${sold.length} sold, ${known.length} known at the office`);
}
