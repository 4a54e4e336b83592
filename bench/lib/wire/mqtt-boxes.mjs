/**
 * Simulates the edge devices of the `wire` benchmark that publish to Mosquitto over TLS at QoS 1. Their processes end
 * when the lab is removed.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { killOnExit } from "../../../tests/kit/leftovers.mjs";
import { findMosquitto } from "../../../tests/kit/mosquitto.mjs";
import { truckReading } from "../../../tests/kit/truck-reading.mjs";
import { eventually, sleep } from "../../../tests/kit/wait.mjs";

/**
 * A backlog is published in chunks of this many messages. All messages of a chunk may be in flight at once, and each
 * then needs its own MQTT packet id. These ids have only 16 bits.
 */
const PORTION = 2_000;

/** Returns undefined unless this machine has Mosquitto, its clients and openssl. */
export function findMqttTools() {
  const isInstalled = (tool) => spawnSync(tool, ["--help"]).error === undefined;
  return ["mosquitto_pub", "mosquitto_sub", "openssl"].every(isInstalled) ? findMosquitto() : undefined;
}

export class MqttBoxes {
  #stage;
  /** The number of messages that the subscriber in the cloud has received, by topic. */
  #counts = new Map();
  #trucks = 0;

  constructor(stage) {
    this.#stage = stage;
  }

  async startBroker(program) {
    const { lab, cloud } = this.#stage;
    const certify = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=cloud -addext subjectAltName=IP:${cloud.address}`;
    execFileSync("openssl", certify.split(" "), { cwd: lab.directory, stdio: "pipe" });
    const general = ["user root", "allow_anonymous true", "max_queued_messages 0", "log_dest none"];
    const listener = [`listener 8883 ${cloud.address}`, "certfile cert.pem", "keyfile key.pem"];
    writeFileSync(join(lab.directory, "mosquitto.conf"), `${[...general, ...listener].join("\n")}\n`);
    this.#spawn(cloud, program, "-c mosquitto.conf");
    const greet = () => this.#client(cloud, "mosquitto_pub", "-q 1 -r -t ready -m yes");
    await eventually(
      "Mosquitto answers",
      () => new Promise((resolve) => greet().once("exit", (code) => resolve(code === 0))),
    );
    const { stdout: input } = this.#client(cloud, "mosquitto_sub", "-t # -F %t");
    createInterface({ input }).on("line", (topic) => this.#counts.set(topic, (this.#counts.get(topic) ?? 0) + 1));
    await eventually("the subscriber listens", () => this.#counts.has("ready"));
  }

  /**
   * Measures the traffic of a client that publishes one message and then stays connected. If `everyMs` is set, the
   * client publishes further messages at that interval.
   */
  async steady(uplink, { everyMs = 0 } = {}) {
    const { publish, arrived } = this.#truck(uplink);
    publish();
    await eventually("the first message arrives", () => arrived() > 0);
    const timer = everyMs > 0 ? setInterval(publish, everyMs) : undefined;
    await sleep(this.#stage.settleMs);
    return uplink.rate(this.#stage.seconds, { cycleMs: everyMs, arrived }).finally(() => clearInterval(timer));
  }

  backlog(uplink) {
    const { backlog } = this.#stage;
    return uplink.total(async () => {
      const { publish, arrived } = this.#truck(uplink);
      for (let sent = 1; sent <= backlog; sent++) {
        publish();
        if (sent % PORTION === 0 || sent === backlog) await eventually("the messages arrive", () => arrived() >= sent);
      }
    });
  }

  #truck({ box }) {
    const topic = `readings/${2_040 + ++this.#trucks}`;
    const { stdin } = this.#client(box, "mosquitto_pub", `-k 60 -q 1 -M ${PORTION} -t ${topic} -l`);
    // Ignore write errors. If the client has ended, the wait for its messages reports the failure.
    stdin.on("error", () => {});
    let published = 0;
    return {
      publish: () => stdin.write(`${truckReading(published++)}\n`),
      arrived: () => this.#counts.get(topic) ?? 0,
    };
  }

  #client(host, program, words) {
    return this.#spawn(host, program, `-h ${this.#stage.cloud.address} -p 8883 --cafile cert.pem ${words}`);
  }

  #spawn({ namespace }, program, words) {
    const { directory: cwd, ledger } = this.#stage.lab;
    const child = spawn("ip", ["netns", "exec", namespace, program, ...words.split(" ")], {
      cwd,
      stdio: ["pipe", "pipe", "ignore"],
    });
    killOnExit(child);
    ledger.addProcess(child.pid);
    return child;
  }
}
