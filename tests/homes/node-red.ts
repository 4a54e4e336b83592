/** Starts a real Node-RED with one flow. The flow adds up the power of all devices, and announces the sum as a sensor. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { startProgram } from "./program.js";

export const TOTAL_POWER = "sensor.total_power";
const STATE_TOPIC = "node-red/total_power";
const CONFIG = {
  name: "total power",
  unique_id: "total_power",
  default_entity_id: TOTAL_POWER,
  state_topic: STATE_TOPIC,
};
const ADD_UP = `
  const watts = context.get("watts") ?? {};
  watts[msg.topic] = Number(msg.payload);
  context.set("watts", watts);
  return { topic: "${STATE_TOPIC}", payload: Object.values(watts).reduce((sum, each) => sum + each) };`;
/** These settings turn off Node-RED's editor and its HTTP endpoints, so that Node-RED opens no port. */
const SETTINGS = { httpAdminRoot: false, httpNodeRoot: false, credentialSecret: false, mqttReconnectTime: 1_000 };

const flow = (port: number) => [
  { id: "tab", type: "tab" },
  {
    id: "hub",
    type: "mqtt-broker",
    broker: "127.0.0.1",
    port,
    protocolVersion: 5,
    birthTopic: "homeassistant/sensor/total_power/config",
    birthPayload: JSON.stringify(CONFIG),
    birthQos: "1",
    birthRetain: "true",
  },
  { id: "in", z: "tab", type: "mqtt in", broker: "hub", topic: "home/+/power", qos: "1", wires: [["sum"]] },
  { id: "sum", z: "tab", type: "function", func: ADD_UP, outputs: 1, wires: [["out"]] },
  { id: "out", z: "tab", type: "mqtt out", broker: "hub", qos: "1", retain: "true", wires: [] },
];

export async function startNodeRed(script: string, mqttPort: number): Promise<void> {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "flows.json"), JSON.stringify(flow(mqttPort)));
  writeFileSync(join(directory, "settings.js"), `module.exports = ${JSON.stringify(SETTINGS)};`);
  const args = [script, "--no-telemetry", "--userDir", directory, "flows.json"];
  const log = linesOf(startProgram("node-red", process.execPath, args).stdout);
  await eventually("Node-RED is connected", () => log.some((line) => line.includes("Connected to broker")));
}
