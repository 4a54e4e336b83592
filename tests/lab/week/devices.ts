/** The MQTT devices and subscribers of one shop. Their process records what they have sent and received. */
import type { ChildProcess } from "node:child_process";
import { on } from "node:events";
import { join } from "node:path";
import type { Site } from "./site.js";

const PROGRAM = join(import.meta.dirname, "../support/mqtt-clients.mjs");
const DEVICES = 4;
const ANSWER_MS = 120_000;

export class Devices {
  readonly shop: string;
  readonly #child: ChildProcess;
  #number = 0;

  constructor(hub: Site) {
    this.shop = hub.name;
    this.#child = hub.spawn(process.execPath, [PROGRAM, hub.name, `${DEVICES}`], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
  }

  /** Runs an action of mqtt-clients.mjs. */
  async ask<T>(action: string, argument?: unknown): Promise<T> {
    const number = ++this.#number;
    this.#child.send({ number, action, argument });
    for await (const [answer] of on(this.#child, "message", { signal: AbortSignal.timeout(ANSWER_MS) })) {
      if (answer.number !== number) continue;
      if (answer.error !== undefined) throw new Error(answer.error);
      return answer.value;
    }
    throw new Error(`the devices of ${this.shop} have not answered`);
  }
}
