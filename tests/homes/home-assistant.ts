/** Starts a real Home Assistant through home-assistant.py, and tracks the states of its entities. */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { startProgram } from "./program.js";

export interface HomeAssistant {
  /** The current state of each entity id. */
  readonly states: ReadonlyMap<string, string>;
  /** The entities that have become unavailable since a test last cleared this set. */
  readonly becameUnavailable: Set<string>;
  turn(switchId: string, isOn: boolean): void;
}

export async function startHomeAssistant(python: string, mqttPort: number): Promise<HomeAssistant> {
  const script = join(import.meta.dirname, "home-assistant.py");
  const args = ["-I", script, temporaryDirectory(), `${mqttPort}`, `${await freePort()}`];
  const child = startProgram("home-assistant", python, args);
  const states = new Map<string, string>();
  const becameUnavailable = new Set<string>();
  await new Promise((resolve, reject) => {
    child.once("exit", () => reject(new Error("Home Assistant has ended; see out/homes/home-assistant.log")));
    createInterface({ input: child.stdout }).on("line", (line) => {
      const { ready, id, state } = JSON.parse(line);
      if (ready) return resolve(undefined);
      states.set(id, state);
      if (state === "unavailable") becameUnavailable.add(id);
    });
  });
  return {
    states,
    becameUnavailable,
    turn(id, isOn) {
      child.stdin.write(`${JSON.stringify({ domain: "switch", service: isOn ? "turn_on" : "turn_off", id })}\n`);
    },
  };
}
