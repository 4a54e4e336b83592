/** A log with the bound of its end, for tests of recovery. */
import { Random } from "@meshwork/protocol/testing";
import type { BoundOptions } from "../files/end-bound.js";
import type { Log } from "../log.js";
import type { LogOptions } from "../open-log.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { openLog, readEvents } from "./test-log.js";
import { VirtualClock } from "./virtual-clock.js";

/** A machine with a log's folder (`disk`) and the folder above it (`outside`). */
export class Machine {
  readonly clock = new VirtualClock();
  readonly reports: string[] = [];
  disk: SimulatedDisk;
  outside: SimulatedDisk;
  options: Partial<LogOptions>;

  constructor(options: Partial<LogOptions> = {}, seed = 1) {
    this.disk = new SimulatedDisk(new Random(seed));
    this.outside = new SimulatedDisk(new Random(seed));
    this.options = options;
  }

  get bound(): BoundOptions {
    return { disk: this.outside, name: "bound" };
  }

  open(more: Partial<LogOptions> = {}): Promise<Log> {
    const onDamage = ({ file }: { file: string }) => void this.reports.push(file);
    return openLog(this.disk, { clock: this.clock, bound: this.bound, onDamage, ...this.options, ...more });
  }

  /** Appends events of 1,000 bytes, and stops cleanly. */
  async fill(count: number, more: Partial<LogOptions> = {}): Promise<this> {
    const log = await this.open(more);
    await append(log, count);
    await log.close();
    return this;
  }

  async names(ending: string): Promise<string[]> {
    return (await this.disk.list()).filter((name) => name.endsWith(ending)).sort();
  }
}

export async function append(log: Log, count: number): Promise<void> {
  for (let left = count; left > 0; left--) await log.append(Buffer.alloc(1_000, "x"));
}

export const nextNumber = async (log: Log): Promise<number> => (await log.append(Buffer.from("next"))).n;
export const countOf = async (log: Log): Promise<number> => (await readEvents(log)).length;
