/**
 * Counts the IP packets of edge devices ("boxes"), as the provider of a metered connection would. Each box runs a leaf,
 * a full member or a client of the MQTT broker Mosquitto. Each box has an uplink with a NAT and a round trip of 60 ms.
 * The benchmark also measures two full members that are connected to their meshes directly, by a virtual cable. All
 * boxes run at the same time.
 */
import { detectAbilities, Lab } from "@meshwork/chaos";
import { namespaceProblem } from "../tests/kit/namespaces.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { cabledMember } from "./lib/wire/cabled-member.mjs";
import { findMqttTools, MqttBoxes } from "./lib/wire/mqtt-boxes.mjs";
import { idleMember, leafBacklog, steadyLeaf } from "./lib/wire/node-boxes.mjs";
import { Uplink } from "./lib/wire/uplink.mjs";

export const title = "On the wire: IP packets of one box in both directions";
/**
 * `seconds` is how long packets are counted. In the default time, every member renews its record twice, and compares
 * its directory with a neighbour's six times. `backlog` is the number of sensor readings that a device delivers after
 * an outage. A run with smaller values only shows that the benchmark works, and does not check the traffic against its
 * limits.
 */
export const options = { seconds: 240, backlog: 100_000 };

const MESH_SIZES = [6, 18];
/**
 * How long the benchmark waits before it counts packets. Connections that were opened only for joining the mesh close
 * after 30 s, and must not be counted.
 */
const SETTLE_MS = 45_000;
const READINGS = { everyMs: 10_000 };
/**
 * Each entry has a description, the name of the measured device, the name of the option that sets the length of the
 * measurement, and a check. If the user sets that option below its default, the run is too short and the check is
 * skipped.
 */
const LIMITS = [
  ["an idle leaf ≤ 20 MB a month", "leafIdle", "seconds", (box) => box.MBPerMonth <= 20],
  // A leaf that keeps losing its connection needs several times as much.
  ["an idle leaf behind a relay ≤ 500 MB a month", "leafRelayed", "seconds", (box) => box.MBPerMonth <= 500],
  ["a leaf with a reading every 10 s ≤ 120 MB a month", "leafReadings", "seconds", (box) => box.MBPerMonth <= 120],
  ["a leaf that sends every 60 s ≤ 70 MB a month", "leafGathered", "seconds", (box) => box.MBPerMonth <= 70],
  ["a backlog of 100,000 readings ≤ 26 MB", "leafBacklog", "backlog", (box) => box.MB <= 26],
  [
    "an idle member with 4 neighbours ≤ 800 B/s",
    "member",
    "seconds",
    (box) => box.bytesPerSecond <= 800 && box.neighbors === 4,
  ],
];

export async function run({ log, options: chosen }) {
  const abilities = detectAbilities();
  const needed = ["namespaces", "cuts", "delay", "nat-port-restricted"].map((name) => abilities[name]);
  const problem = namespaceProblem() ?? needed.find(({ ok }) => !ok)?.detail;
  if (problem !== undefined) return { figures: {}, checks: [], skipped: [{ id: "all", reason: problem }] };
  const lab = await Lab.up({ hosts: 1, abilities });
  const hosts = new Hosts();
  try {
    const settleMs = Math.min(SETTLE_MS, chosen.seconds * 1_000);
    const mosquitto = findMqttTools();
    const boxes = await prepare({ ...chosen, lab, hosts, cloud: lab.hosts[0], settleMs }, mosquitto);
    log(`settling ${settleMs / 1_000} s, then counting ${chosen.seconds} s`);
    const results = await Promise.allSettled(boxes.map(([, measure]) => measure()));
    const figures = { backlog: chosen.backlog };
    const failures = [];
    for (const [at, [name]] of boxes.entries()) {
      if (results[at].status === "fulfilled") figures[name] = results[at].value;
      else failures.push(`${name}: ${results[at].reason.stack}`);
    }
    if (failures.length === 0) return judge(figures, chosen, mosquitto);
    for (const [name, measured] of Object.entries(figures)) log(`${name}: ${JSON.stringify(measured)}`);
    throw new Error(failures.join("\n"));
  } finally {
    await hosts.stop();
    await lab.down();
  }
}

/**
 * Builds the network. Returns a pair for each edge device: its name, and a function that starts and measures the
 * device.
 */
async function prepare(stage, mosquitto) {
  const mqtt = new MqttBoxes(stage);
  if (mosquitto !== undefined) await mqtt.startBroker(mosquitto.program);
  const behindNats = {
    member: (uplink) => idleMember(stage, uplink),
    leafIdle: (uplink) => steadyLeaf(stage, uplink),
    leafWithoutNative: (uplink) => steadyLeaf(stage, uplink, { env: { MESH_IROH_BINDING: "npm" } }),
    leafRelayed: (uplink) => steadyLeaf(stage, uplink, { isRelayed: true }),
    leafReadings: (uplink) => steadyLeaf(stage, uplink, READINGS),
    leafGathered: (uplink) => steadyLeaf(stage, uplink, { ...READINGS, sendEveryMs: 60_000 }),
    leafBacklog: (uplink) => leafBacklog(stage, uplink),
    ...(mosquitto && {
      mqttIdle: (uplink) => mqtt.steady(uplink),
      mqttReadings: (uplink) => mqtt.steady(uplink, READINGS),
      mqttBacklog: (uplink) => mqtt.backlog(uplink),
    }),
  };
  const boxes = MESH_SIZES.map((size) => [size, () => cabledMember(stage, size)]);
  for (const [name, measure] of Object.entries(behindNats)) {
    const uplink = await Uplink.add(stage.lab, stage.cloud);
    boxes.push([name, () => measure(uplink)]);
  }
  return boxes;
}

function judge(figures, chosen, mosquitto) {
  const checks = [];
  const skipped = mosquitto ? [] : [{ id: "Mosquitto", reason: "needs mosquitto, its clients and openssl" }];
  for (const [id, name, option, holds] of LIMITS) {
    if (chosen[option] < options[option]) skipped.push({ id, reason: `needs --${option} ${options[option]}` });
    else checks.push({ id, ok: holds(figures[name]) });
  }
  const goals = MESH_SIZES.map((size) => ({
    id: `mesh of ${size}: idle traffic per node ≤ 1,000 B/s`,
    ok: figures[size].bytesPerSecond <= 1_000,
  }));
  return { figures, checks, goals, skipped, peers: mosquitto && { Mosquitto: mosquitto.version } };
}
