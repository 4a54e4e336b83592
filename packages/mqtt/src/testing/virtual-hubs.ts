/**
 * Starts hubs on virtual time, with simulated disks and a simulated network. The hubs of a test find each other without
 * seeds. Time passes by itself from the first `start` until `close`, which the test file must call after each test.
 */
import { VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { vi } from "vitest";
import { type BrokerSettings, HubOn, keptTopics } from "./test-hub.js";

/** Time stops after this long, so that a test that hangs does not keep a processor busy. */
const MAX_TEST_MS = 120_000;
const WAIT_MS = 20_000;
const CHECK_MS = 20;

export type VirtualHub = HubOn<VirtualNode>;

export class VirtualHubs {
  mesh = new VirtualMesh();
  readonly #open = new Set<VirtualHub>();
  #ticking: Promise<void> | undefined;
  #isClosed = false;

  /** Starts a hub on a new machine, or on the disk of the earlier hub with this name. */
  async start(settings: BrokerSettings = {}, name = `hub${this.mesh.machines.length}`): Promise<VirtualHub> {
    const node = this.mesh.start(name, { keep: keptTopics() });
    this.#ticking ??= this.#tick(node.events.clock.wallMs());
    const { clock, random } = node.host;
    const hub = new HubOn(node, { events: node.events, directory: node.members, clock, random });
    await hub.startBroker(settings);
    this.#open.add(hub);
    return hub;
  }

  /** The broker uses the global timers and clocks, so they are faked and advance together with the mesh's clock. */
  async #tick(now: number): Promise<void> {
    const { clock } = this.mesh;
    const toFake = ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"] as const;
    vi.useFakeTimers({ now, toFake: [...toFake] });
    try {
      for (; !this.#isClosed && clock.nowMs() < MAX_TEST_MS; vi.advanceTimersByTime(1)) await clock.run(1);
    } finally {
      vi.useRealTimers();
    }
  }

  /** Ends the hub without ending its connections, so its sessions look as they do after a crash. */
  async stop(hub: VirtualHub): Promise<void> {
    this.#open.delete(hub);
    await hub.broker.end();
    await hub.node.close();
  }

  async restart(hub: VirtualHub): Promise<VirtualHub> {
    await this.stop(hub);
    return this.start({}, hub.node.name);
  }

  async close(): Promise<void> {
    const { uncaught, clock } = this.mesh;
    try {
      await Promise.race([Promise.all([...this.#open].map((hub) => this.stop(hub))), this.#ticking]);
    } finally {
      this.#isClosed = true;
      await this.#ticking;
      this.#open.clear();
      this.#isClosed = false;
      this.#ticking = undefined;
      this.mesh = new VirtualMesh();
    }
    if (uncaught.length > 0) throw uncaught[0]!.error;
    if (clock.nowMs() >= MAX_TEST_MS) throw new Error(`the test still waited after ${MAX_TEST_MS} ms of virtual time`);
  }
}

/** Lets virtual time pass. */
export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Repeats an assertion until it holds. Use it in place of `expect.poll`, which waits on the real clock. */
export async function eventually(assert: () => void): Promise<void> {
  for (const endMs = performance.now() + WAIT_MS; performance.now() < endMs; await sleep(CHECK_MS))
    try {
      return assert();
    } catch {
      // The last attempt below reports the failure.
    }
  assert();
}
