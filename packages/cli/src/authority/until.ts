import { setTimeout as sleep } from "node:timers/promises";

const LOOK_MS = 20;

/** Polls `isTrue` for at most `limitMs`, and returns whether it became true. */
export async function until(isTrue: () => boolean | Promise<boolean>, limitMs: number): Promise<boolean> {
  const endMs = performance.now() + limitMs;
  while (!(await isTrue())) {
    if (performance.now() >= endMs) return false;
    await sleep(LOOK_MS);
  }
  return true;
}
