/**
 * Starts hubs on virtual time, with simulated disks and a simulated network. The hubs of a test find each other without
 * seeds. Time passes by itself from the first `start` until `close`, which the test file must call after each test.
 */
import { type MachineOptions, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { hubProblems } from "../hub-problems.js";
import { type BrokerSettings, keptTopics, TestHub } from "./test-hub.js";

/** Time stops after this long, so that a test that hangs does not keep a processor busy. */
const MAX_TEST_MS = 600_000;
const WAIT_MS = 20_000;
const CHECK_MS = 20;

export type VirtualHub = TestHub<VirtualNode>;

interface HubSettings extends BrokerSettings {
  readonly machine?: MachineOptions;
  /** The machine's wall clock is ahead by this time. By default, a machine keeps the error that it had before. */
  readonly clockErrorMs?: number;
}

export class VirtualHubs {
  mesh = new VirtualMesh();
  readonly #open = new Set<VirtualHub>();
  /** Resolves when time has stopped. The value is the error if the test has hung. */
  #time: Promise<unknown> | undefined;
  #stopTime = () => {};

  /** Starts a hub on a new machine, or on the disk of the earlier hub with this name. */
  async start(settings: HubSettings = {}, name = `hub${this.mesh.machines.length}`): Promise<VirtualHub> {
    const { mesh } = this;
    const machine = mesh.machine(name, { keep: keptTopics(), ...settings.machine });
    machine.clockErrorMs = settings.clockErrorMs ?? machine.clockErrorMs;
    const node = mesh.start(name);
    this.#time ??= this.#runTime();
    const { clock, random } = node.host;
    const problems = hubProblems(node.host.problems, name);
    const hub = new TestHub(
      node,
      { events: node.events, directory: node.members, clock, random, problems },
      mesh.clock,
    );
    node.onLogged(({ kind, text, hasEnded }) => {
      if (kind.warningName && !hasEnded) hub.warnings.push(text);
    });
    await hub.startBroker(settings);
    this.#open.add(hub);
    return hub;
  }

  #runTime(): Promise<unknown> {
    const stopped = new Promise<void>((resolve) => {
      this.#stopTime = resolve;
    });
    return this.mesh.clock.runUntil(stopped, MAX_TEST_MS).catch((error) => error);
  }

  /** Ends the hub without ending its connections, so its sessions look as they do after a crash. */
  async stop(hub: VirtualHub): Promise<void> {
    this.#open.delete(hub);
    await hub.broker.end();
    await hub.node.close();
  }

  crash(hub: VirtualHub): void {
    this.#open.delete(hub);
    hub.node.crash();
  }

  async restart(hub: VirtualHub, settings: HubSettings = {}): Promise<VirtualHub> {
    await this.stop(hub);
    return this.start(settings, hub.node.name);
  }

  setClockError({ node }: VirtualHub, aheadMs: number): void {
    this.mesh.machine(node.name).clockErrorMs = aheadMs;
  }

  /** Lets virtual time pass. */
  readonly sleep = (ms: number): Promise<void> => this.mesh.sleep(ms);

  /** Repeats an assertion until it holds. Use it in place of `expect.poll`, which waits on the real clock. */
  readonly eventually = async (assert: () => unknown): Promise<void> => {
    const { clock } = this.mesh;
    for (const endMs = clock.nowMs() + WAIT_MS; clock.nowMs() < endMs; await clock.sleep(CHECK_MS))
      try {
        return void (await assert());
      } catch {
        // The last attempt below reports the failure.
      }
    await assert();
  };

  async close(): Promise<void> {
    const { uncaught } = this.mesh;
    let hang: unknown;
    try {
      await Promise.race([Promise.all([...this.#open].map((hub) => this.stop(hub))), this.#time]);
    } finally {
      this.#stopTime();
      hang = await this.#time;
      this.#open.clear();
      this.#time = undefined;
      this.mesh = new VirtualMesh();
    }
    if (uncaught.length > 0) throw uncaught[0]!.error;
    if (hang !== undefined) throw hang;
  }
}
