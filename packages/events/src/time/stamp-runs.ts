/** Decides what a confirmed time says about the events that this node has stamped before. */
import { isPlausible, JUMP_MS } from "./mesh-clock.js";

/** An event that cannot be corrected is reported only if its time may be wrong by more than this. */
export const WRONG_MS = 60_000;
/** A keeper's clock that jumps further has probably gone wrong, because few keepers are off for this long. */
const MAX_OFF_MS = 31 * 86_400_000;

/**
 * A run consists of consecutive events that an unconfirmed clock has stamped without a jump. A clock's "base" is its
 * time minus the time since the boot. Within one boot, two clocks differ by the difference of their bases.
 */
export interface StampRun {
  readonly incarnation: string;
  readonly first: number;
  last: number;
  /** The time that the first event has got. */
  readonly firstMs: number;
  readonly baseMs: number;
  /** Undefined once the time since the run's boot can no longer be measured. */
  bootId: string | undefined;
  /** The base after the last jump of the machine's clock in the run's boot, if that clock has jumped. */
  jumpedBaseMs?: number | undefined;
  /** The base that a keeper has confirmed in the run's boot. */
  trueBaseMs?: number;
  /** Whether another node may have some of the events. */
  isSent?: boolean;
  /** Whether the time was that of a doubted start (`stale-start.ts`). */
  readonly isDoubted?: boolean;
  /** Like `StaleStart.behindMs`. */
  readonly behindMs?: number | undefined;
  /** Like `MeshClock.isProvisional`. */
  readonly isProvisional?: boolean;
}

/** Returns how far the run's events lie before their true time, or undefined if they may be wrong by an unknown amount. */
export function errorOf(run: StampRun, nowMs: number, hasStartedWrong: boolean): number | undefined {
  const { firstMs, baseMs, jumpedBaseMs, trueBaseMs, behindMs, isProvisional } = run;
  if (trueBaseMs !== undefined) {
    const byMs = trueBaseMs - baseMs;
    return isProvisional && (byMs < -WRONG_MS || byMs > MAX_OFF_MS) ? undefined : byMs;
  }
  const isPossible = (timeMs: number) => isPlausible(timeMs) && timeMs <= nowMs + WRONG_MS;
  const wasBehind = behindMs !== undefined && isPossible(behindMs);
  // A machine that starts with a wrong clock does so again. Yet a keeper without sites may have had its time server.
  const isLikeOthers = !isProvisional && (hasStartedWrong || (run.isDoubted && behindMs === undefined));
  if (jumpedBaseMs === undefined) return isPossible(firstMs) && !wasBehind && !isLikeOthers ? 0 : undefined;
  const jumpMs = jumpedBaseMs - baseMs;
  if (!isPossible(firstMs + jumpMs)) return isPossible(firstMs) ? 0 : undefined;
  if (!isPossible(firstMs)) return jumpMs;
  return Math.abs(jumpMs) <= WRONG_MS ? 0 : undefined;
}

/**
 * Continues a run of an earlier process. If a clock that was set has moved between two processes, the machine may have
 * been paused, so that the time since its boot proves nothing.
 */
export function resumed(run: StampRun, bootId: string, startBaseMs: number): StampRun {
  if (run.bootId !== bootId) return { ...run, bootId: undefined };
  if (Math.abs(startBaseMs - (run.jumpedBaseMs ?? run.baseMs)) < JUMP_MS) return run;
  return { ...run, jumpedBaseMs: startBaseMs, bootId: isPlausible(run.firstMs) ? undefined : bootId };
}
