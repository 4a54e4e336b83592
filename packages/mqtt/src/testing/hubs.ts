/** Starts hubs for a test, and closes them all when the test ends. */
import { rmSync } from "node:fs";
import { TestHub } from "./test-hub.js";

type HubOptions = Parameters<typeof TestHub.start>[0];

export class Hubs {
  readonly #open = new Set<TestHub>();

  async start(options: HubOptions = {}): Promise<TestHub> {
    const hub = await TestHub.start(options);
    this.#open.add(hub);
    return hub;
  }

  /** Ends the hub without ending its connections, as a crash does, and starts it again with its files. */
  async restart(hub: TestHub, options: HubOptions = {}): Promise<TestHub> {
    this.#open.delete(hub);
    await hub.close({ keepsFiles: true });
    return this.start({ ...options, dataDir: hub.dataDir });
  }

  async close(): Promise<void> {
    for (const hub of this.#open) {
      await hub.close();
      rmSync(hub.dataDir, { recursive: true, force: true });
    }
    this.#open.clear();
  }
}
