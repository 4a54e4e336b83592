/** Unpacks the files that record-fleet.mjs has recorded, so that a test can run today's version on them. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { machineIn } from "../kit/shop.mjs";
import { FLEETS } from "./fleet.mjs";

const HOUR_MS = 3_600_000;

export const RECORDED_FLEETS = readdirSync(FLEETS);

/**
 * The commands of the returned machines run with a clock that shows one hour after the recording, so the real date does
 * not matter. `now` is that clock.
 * @param {string} archive
 */
export function unpackFleet(archive) {
  const directory = temporaryDirectory();
  execFileSync("tar", ["xzf", "-"], { cwd: directory, input: readFileSync(join(FLEETS, archive)) });
  /** @type {{ address: string, ids: Record<string, string>, completeAtMs: number }} */
  const facts = JSON.parse(readFileSync(join(directory, "facts.json"), "utf8"));
  const { now } = Date;
  const shiftMs = facts.completeAtMs + HOUR_MS - now();
  const clock = encodeURIComponent(`const { now } = Date; Date.now = () => now() + ${shiftMs};`);
  // The recorded port can be in use by now, so the nodes may take any port.
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${clock}`, MESH_BIND_ADDR: "127.0.0.1:0" };
  /** @param {string} name */
  const machine = (name) => {
    const result = machineIn(join(directory, name));
    Object.assign(result.env, env);
    return result;
  };
  const machines = { operator: machine("operator"), office: machine("office"), truck: machine("truck") };
  return { ...facts, ...machines, directory, now: () => now() + shiftMs };
}
