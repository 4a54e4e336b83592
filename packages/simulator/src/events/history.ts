/**
 * Records when faults disturbed the mesh. The checks use this to decide whether a fault excuses an anomaly, such as a
 * repeated job.
 */
import type { VirtualClock } from "@meshwork/log/testing";

/** The checks assume that the mesh has recovered this long after a disturbance has ended. */
export const RECOVERY_MS = 20_000;
/** This long after a disturbance has ended, a group has a leader and its workers again, and the keepers agree. */
export const REJOIN_MS = 5_000;
/** After its disk was full, a keeper refuses to lead groups for this long. */
export const STEP_BACK_MS = 60_000;

export interface Disturbance {
  /**
   * The kind of disturbance. A machine is "off" before its first start, "crashed" after its process has ended abruptly,
   * and "stopped" after a graceful shutdown.
   */
  readonly kind:
    | "off"
    | "crashed"
    | "stopped"
    | "split"
    | "frozen"
    | "computing"
    | "disconnected"
    | "full"
    | "lost-file"
    | "unreadable";
  /** The affected machine, or undefined if the disturbance concerns the whole mesh. */
  readonly machine: string | undefined;
  /** For a network partition, the machines that were cut off from all other machines. */
  readonly side?: readonly string[] | undefined;
  readonly fromMs: number;
  /** When the disturbance ended. The value is infinite while the disturbance lasts. */
  toMs: number;
}

/** Whether the machine's process stands still. */
export const isBlocked = ({ kind }: Disturbance): boolean => kind === "frozen" || kind === "computing";

/** Whether the machine cannot serve as a keeper, because its process does not run or its disk fails. */
export const isOutage = ({ kind }: Disturbance): boolean =>
  ["off", "crashed", "stopped", "full", "unreadable"].includes(kind);

export class History {
  readonly #clock: VirtualClock;
  readonly #disturbances: Disturbance[] = [];

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** Returns a function that records that the disturbance ends now, or after `inMs`. */
  begin(kind: Disturbance["kind"], machine?: string, side?: readonly string[]): (inMs?: number) => void {
    const disturbance = { kind, machine, side, fromMs: this.#clock.nowMs(), toMs: Number.POSITIVE_INFINITY };
    this.#disturbances.push(disturbance);
    return (inMs = 0) => {
      disturbance.toMs = Math.min(disturbance.toMs, this.#clock.nowMs() + inMs);
    };
  }

  /**
   * Returns the disturbances that may have affected the mesh at `timeMs` or later. A disturbance's effects last until
   * `RECOVERY_MS` after its end.
   */
  since(timeMs: number): readonly Disturbance[] {
    return this.#disturbances.filter(({ toMs }) => toMs + RECOVERY_MS > timeMs);
  }

  has(kind: Disturbance["kind"]): boolean {
    return this.#disturbances.some((disturbance) => disturbance.kind === kind);
  }
}
