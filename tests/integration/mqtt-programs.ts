/**
 * Runs common MQTT clients as separate programs: `paho-mqtt` for Python, Mosquitto's commands, and `mqtt` in a browser.
 *
 * Each program can open a client with a persistent session and a subscription with QoS 2.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { CACHE_DIR } from "../../scripts/lib/cache-dir.mjs";
import { findChromium } from "../../scripts/lib/chromium.mjs";
import type { HttpNode } from "../kit/http-node.mjs";
import { killOnExit } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

export type Received = readonly [topic: string, payload: string, qos: number, isRetained: boolean];
export interface Sent {
  readonly topic: string;
  readonly payload: string;
  readonly qos: 0 | 1 | 2;
  readonly retain: boolean;
}

export interface ProgramClient {
  publish(message: Sent): Promise<unknown>;
  /** Returns the messages that this connection has received. */
  received(): Promise<readonly Received[]>;
  /** Disconnects cleanly. */
  end(): Promise<unknown>;
}

export interface Program {
  readonly name: string;
  /** Returns what this machine lacks to run the program, or undefined if it lacks nothing. */
  readonly needs: () => string | undefined;
  readonly open: (id: string, filter: string) => Promise<ProgramClient>;
  readonly close?: () => Promise<void>;
}

export interface Place {
  readonly node: HttpNode;
  /** The port for MQTT over TCP. */
  readonly port: number;
}

/** Python's search path, including the directory in which `.ci/install` puts paho-mqtt. */
const PYTHONPATH = [join(CACHE_DIR, "python-paho-mqtt-2.1.0"), process.env.PYTHONPATH ?? ""].join(delimiter);
const PYTHON_ENV = { ...process.env, PYTHONPATH };
const PAHO_CLIENT = fileURLToPath(new URL("../kit/mqtt-client.py", import.meta.url));

export const paho =
  (version: 4 | 5) =>
  ({ port }: Place): Program => ({
    name: `paho-mqtt ${version}`,
    needs: () => {
      const { status } = spawnSync("python3", ["-c", "from paho.mqtt.client import CallbackAPIVersion"], {
        env: PYTHON_ENV,
      });
      return status === 0 ? undefined : "Python with `paho-mqtt` 2 was not found (pip install paho-mqtt)";
    },
    async open(id, filter) {
      const child = spawn("python3", [PAHO_CLIENT, `${port}`, id, `${version}`], {
        env: PYTHON_ENV,
        stdio: ["pipe", "pipe", "inherit"],
      });
      killOnExit(child);
      const lines = linesOf(child.stdout);
      const all = (key: string) => lines.map((line) => JSON.parse(line)).filter((line) => key in line);
      let commands = 1;
      const answered = () => eventually(`${id} answers`, () => all("done").length === commands);
      const tell = (command: object) => {
        commands++;
        child.stdin.write(`${JSON.stringify(command)}\n`);
        return answered();
      };
      await answered();
      await tell({ do: "subscribe", filter });
      return {
        publish: (message) => tell({ do: "publish", ...message }),
        received: async () => all("message").map(({ message }) => message),
        end: () => {
          child.stdin.end();
          return once(child, "exit");
        },
      };
    },
  });

/** A client that subscribes with `mosquitto_sub` and publishes with `mosquitto_pub`. */
export const mosquitto = ({ port }: Place): Program => ({
  name: "mosquitto_pub and mosquitto_sub",
  needs: () =>
    ["mosquitto_pub", "mosquitto_sub", "stdbuf"].every((command) => spawnSync(command, ["--help"]).error === undefined)
      ? undefined
      : "mosquitto_pub, mosquitto_sub or stdbuf was not found (apt-get install mosquitto-clients coreutils)",
  async open(id, filter) {
    const place = ["-p", `${port}`, "-V", "mqttv311"];
    const format = ["-F", '["%t","%p",%q,%r]', "-d"];
    // Force line buffering, because `mosquitto_sub` otherwise holds back its output until a message arrives.
    const lineByLine = ["-oL", "mosquitto_sub"];
    const child = spawn("stdbuf", [...lineByLine, ...place, "-i", id, "-c", "-q", "2", "-t", filter, ...format], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    killOnExit(child);
    const lines = linesOf(child.stdout);
    await eventually(`${id} has subscribed`, () => lines.some((line) => line.startsWith("Subscribed")));
    return {
      publish: async ({ topic, payload, qos, retain }) => {
        const message = ["-t", topic, "-m", payload, "-q", `${qos}`, ...(retain ? ["-r"] : [])];
        const [code] = await once(spawn("mosquitto_pub", [...place, ...message], { stdio: "inherit" }), "exit");
        if (code !== 0) throw new Error(`mosquitto_pub ended with ${code}`);
      },
      received: async () =>
        lines
          .filter((line) => line.startsWith("["))
          .map((line) => JSON.parse(line))
          .map(([topic, payload, qos, retain]) => [topic, payload, qos, retain === 1]),
      end: () => {
        child.kill("SIGTERM");
        return once(child, "exit");
      },
    };
  },
});

const BUNDLE = fileURLToPath(new URL("../../node_modules/mqtt/dist/mqtt.min.js", import.meta.url));
const PAGE = `<!doctype html><title>lamp</title><link rel="icon" href="data:,"><script src="/mqtt.js"></script>`;

/**
 * Runs an MQTT client in a browser page. The page has a different origin than the node, and logs in with a client's
 * token.
 */
export async function browser({ node }: Place): Promise<Program> {
  const executablePath = findChromium({ isHeadless: true });
  const name = "mqtt in Chromium";
  if (executablePath === undefined) {
    const missing = "Chromium was not found (apt-get install chromium-headless-shell, or set MESH_CHROMIUM)";
    return { name, needs: () => missing, open: () => Promise.reject(new Error(missing)) };
  }
  const server = createServer(({ url }, response) => {
    const isScript = url === "/mqtt.js";
    response.setHeader("content-type", isScript ? "text/javascript" : "text/html");
    response.end(isScript ? readFileSync(BUNDLE) : PAGE);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const password = await node.addClient("page", "--mqtt", "#", "--origin", origin);
  const running = await chromium.launch({
    executablePath,
    args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-dev-shm-usage"],
  });
  const url = `${node.url.replace("http", "ws")}/mqtt`;
  return {
    name,
    needs: () => undefined,
    async open(clientId, filter) {
      const page = await running.newPage();
      await page.goto(origin);
      const options = { clientId, username: "page", password, clean: false, protocolVersion: 5 };
      const properties = { sessionExpiryInterval: 3_600 };
      // Pass the code as a string, because this file has no types for the page's objects.
      const run = (code: string) => page.evaluate(`(async () => { ${code} })()`);
      await run(`
        window.received = [];
        window.client = mqtt.connect(${JSON.stringify(url)}, ${JSON.stringify({ ...options, properties })});
        client.on("message", (topic, payload, { qos, retain }) => received.push([topic, payload.toString(), qos, retain]));
        await new Promise((resolve, reject) => client.once("connect", resolve).once("error", reject));`);
      await run(`await client.subscribeAsync(${JSON.stringify(filter)}, { qos: 2 });`);
      return {
        publish: ({ topic, payload, ...how }) =>
          run(`await client.publishAsync(${[topic, payload, how].map((part) => JSON.stringify(part)).join()});`),
        received: () => page.evaluate("received"),
        end: async () => {
          await run("await client.endAsync();");
          await page.close();
        },
      };
    },
    async close() {
      await running.close();
      server.close();
    },
  };
}
