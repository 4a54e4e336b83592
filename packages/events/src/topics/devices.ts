/**
 * Knows up to which time this node's declared devices have delivered their events (docs/internals/roster.md).
 *
 * 1. A device fetches a stamp, then looks into its outbox, and reports what it holds. An empty outbox proves delivery up
 *    to the stamp's moment. Neither the device's clock nor the delay of the report matters.
 * 2. Reports are not stored, and only stamps of this run count. A restored node could lack the events behind them.
 * 3. No event of a device is dated before a moment up to which that device has reported delivery.
 *
 * `Topics` owns this object. It holds one entry for each declared device, and drops it when the declaration has ended.
 */
import type { EventAge } from "@meshwork/protocol";
import type { AwaitedDevice } from "../api/site-types.js";
import type { DeclaredDevices, EventsHost } from "../host.js";
import { isPlausible } from "../time/mesh-clock.js";

export const MAX_NAMED_DEVICES = 10;
/** The wall clock and the time since the boot are each rounded to whole milliseconds. */
const ROUNDING_MS = 2;
const STAMP = /^([0-9a-f]{16})-(\d{1,15})-(\d{1,15})$/;
const NONE: DeclaredDevices = new Map();

export type Held = Pick<AwaitedDevice, "waiting" | "refused">;

export interface OutboxReport {
  readonly stamp: string | undefined;
  /** The device holds no events of the topics that are missing here. */
  readonly held: ReadonlyMap<string, Held>;
  readonly isClosed: boolean;
}

/** What a node tells a keeper about the devices that write to one topic. */
export interface DeviceMarks {
  /** The node and all its devices have delivered their events before this Unix time. */
  readonly untilMs: number;
  /** Like `untilMs`, but without the devices that were closed. */
  readonly openUntilMs: number;
  /** The devices that are furthest behind. Closed devices come last. */
  readonly named: readonly AwaitedDevice[];
}

interface Stamp {
  readonly isOfThisRun: boolean;
  readonly sinceBootMs: number;
  readonly wallMs: number;
}

interface Device {
  /** The newest stamp for each topic after which the device held none of its events. */
  readonly delivered: Map<string, Stamp>;
  readonly held: Map<string, Held>;
  /** The time since the boot of the newest report's stamp, and of the making of the newest event. */
  reportedMs: number;
  madeMs: number;
  isClosed: boolean;
}

export class Devices {
  readonly #host: EventsHost;
  readonly #devices = new Map<string, Device>();
  #declared = NONE;
  #run: string | undefined;

  constructor(host: EventsHost) {
    this.#host = host;
  }

  get size(): number {
    return this.#devices.size;
  }

  /** Throws if the node cannot read its list of clients. */
  get declared(): DeclaredDevices {
    const declared = this.#host.declaredDevices?.() ?? NONE;
    if (declared !== this.#declared)
      for (const name of this.#devices.keys()) if (!declared.has(name)) this.#devices.delete(name);
    this.#declared = declared;
    return declared;
  }

  newStamp(): string {
    const { time, random } = this.#host;
    this.#run ??= Buffer.from(random.bytes(8)).toString("hex");
    return `${this.#run}-${Math.floor(time.sinceBootMs())}-${Math.max(0, Math.floor(time.wallMs()))}`;
  }

  #stampIn(text = ""): Stamp | undefined {
    const [, run, sinceBootMs, wallMs] = STAMP.exec(text) ?? [];
    if (run === undefined) return undefined;
    const isOfThisRun = run === this.#run && Number(sinceBootMs) <= this.#host.time.sinceBootMs();
    return { isOfThisRun, sinceBootMs: Number(sinceBootMs), wallMs: Number(wallMs) };
  }

  report(name: string, { stamp: text, held, isClosed }: OutboxReport): void {
    const [stamp, writes] = [this.#stampIn(text), this.declared.get(name)];
    if (!stamp?.isOfThisRun || writes === undefined) return;
    const device: Device = this.#devices.get(name) ?? {
      delivered: new Map(),
      held: new Map(),
      reportedMs: 0,
      madeMs: 0,
      isClosed,
    };
    this.#devices.set(name, device);
    if (stamp.sinceBootMs < device.reportedMs) return;
    device.reportedMs = stamp.sinceBootMs;
    device.isClosed = isClosed;
    for (const topic of writes) {
      const { waiting = 0, refused = 0 } = held.get(topic) ?? {};
      device.held.set(topic, { waiting, refused });
      if (waiting + refused === 0) device.delivered.set(topic, stamp);
    }
  }

  /**
   * Returns the age with which to store a device's event. `text` is the last stamp that the device had when it made
   * the event. That stamp keeps rule 3 after this node has forgotten the reports.
   */
  ageOf(name: string, topic: string, claimedMs: number, text: string | undefined): EventAge {
    const [stamp, device, nowMs] = [this.#stampIn(text), this.#devices.get(name), this.#host.time.sinceBootMs()];
    const limitsMs = [stamp, device?.delivered.get(topic)].flatMap((each) =>
      each?.isOfThisRun ? nowMs - each.sinceBootMs : [],
    );
    const ageMs = Math.floor(Math.min(claimedMs, ...limitsMs));
    if (device !== undefined) device.madeMs = Math.max(device.madeMs, nowMs - ageMs);
    return { ageMs, earliestMs: stamp?.isOfThisRun === false ? stamp.wallMs : undefined };
  }

  /** Call this before taking the end of the topic's log. Returns undefined if no device writes to the topic. */
  marksOf(key: string): DeviceMarks | undefined {
    const { self, time } = this.#host;
    const all = [...this.declared].flatMap(([name, writes]) =>
      writes.filter((topic) => key === `${self.mesh}/${topic}`).map((topic) => this.#stateOf(name, topic)),
    );
    if (all.length === 0) return undefined;
    const untilOf = (devices: readonly AwaitedDevice[]): number =>
      Math.min(Math.floor(time.wallMs()), ...devices.map(({ deliveredUntilMs }) => deliveredUntilMs));
    all.sort(
      (one, other) => Number(one.isClosed) - Number(other.isClosed) || one.deliveredUntilMs - other.deliveredUntilMs,
    );
    const open = all.filter(({ isClosed }) => !isClosed);
    return { untilMs: untilOf(all), openUntilMs: untilOf(open), named: all.slice(0, MAX_NAMED_DEVICES) };
  }

  #stateOf(name: string, topic: string): AwaitedDevice {
    const { time } = this.#host;
    const device = this.#devices.get(name);
    const { waiting = 0, refused = 0 } = device?.held.get(topic) ?? {};
    const stamp = device?.delivered.get(topic);
    if (device === undefined || stamp === undefined)
      return { name, waiting, refused, deliveredUntilMs: 0, isClosed: false };
    // If the clock has made a step since the stamp, either time may be the true one, and the earlier time is safe.
    const stampedMs = Math.min(stamp.wallMs, time.wallMs() - (time.sinceBootMs() - stamp.sinceBootMs));
    const isClosed = device.isClosed && waiting + refused === 0 && device.madeMs <= stamp.sinceBootMs;
    // A stamp of an unset clock proves no time, because it could not keep rule 3 after a restart.
    const deliveredUntilMs = isPlausible(stampedMs) ? Math.floor(stampedMs) - ROUNDING_MS : 0;
    return { name, waiting, refused, deliveredUntilMs, isClosed };
  }
}
