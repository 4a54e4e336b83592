/** Finds and starts Mosquitto, with which tests and benchmarks compare a hub. */
import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { CACHE_DIR } from "../../scripts/lib/cache-dir.mjs";
import { freePort } from "./free-port.mjs";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { eventually } from "./wait.mjs";

/**
 * The paths at which Mosquitto may be installed. `.ci/install` unpacks it into `CACHE_DIR`. Debian puts it in
 * /usr/sbin, which is not on every user's PATH.
 */
const PROGRAMS = [join(CACHE_DIR, "mosquitto", "mosquitto"), "mosquitto", "/usr/sbin/mosquitto"];

/** Returns undefined if this machine has no Mosquitto that runs. */
export function findMosquitto() {
  for (const program of PROGRAMS) {
    const version = /version (\S+)/.exec(spawnSync(program, ["-h"]).stdout ?? "")?.[1];
    if (version !== undefined) return { program, version };
  }
  return undefined;
}

/**
 * Starts Mosquitto on a free port of 127.0.0.1. Resolves with undefined if Mosquitto is not installed.
 * @param {readonly string[]} [settings] Further lines for Mosquitto's configuration.
 */
export async function startMosquitto(settings = []) {
  const found = findMosquitto();
  if (found === undefined) return undefined;
  const port = await freePort();
  const config = join(temporaryDirectory(), "mosquitto.conf");
  // Without set_tcp_nodelay, Mosquitto holds small packets back.
  const lines = [`listener ${port} 127.0.0.1`, "allow_anonymous true", "persistence false", "set_tcp_nodelay true"];
  writeFileSync(config, `${[...lines, ...settings].join("\n")}\n`);
  const child = spawn(found.program, ["-c", config], { stdio: "ignore" });
  killOnExit(child);
  await eventually("Mosquitto answers", () => answers(port));
  return { port, child, version: found.version };
}

const answers = (port) =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => resolve(true)).once("error", () => resolve(false));
    socket.once("connect", () => socket.destroy());
  });
