/**
 * The load class says how busy a node is, on a scale of four levels. It depends on the used fraction of the CPU budget
 * or of the memory budget, whichever is higher. The threshold for leaving a class is lower than the threshold for
 * entering it. Otherwise a node near a threshold would keep changing its class and republishing its record.
 */
import type { LoadClass } from "../wire/record.js";

const ORDER: readonly LoadClass[] = ["idle", "normal", "high", "full"];
/**
 * The thresholds of the load classes idle, normal, high and full, as fractions of the node's CPU or memory budget. A
 * node enters a class when its use reaches `ENTER`, and leaves the class when its use falls below `LEAVE`.
 */
const ENTER = [0, 0.25, 0.7, 0.95] as const;
const LEAVE = [0, 0.15, 0.6, 0.85] as const;

/**
 * Returns the load class for the used fractions of CPU and memory. Pass undefined for an unknown fraction. If both are
 * unknown, the class stays as it is.
 */
export function nextLoadClass(
  cpuShare: number | undefined,
  ramShare: number | undefined,
  previous: LoadClass | undefined,
): LoadClass {
  if (cpuShare === undefined && ramShare === undefined) return previous ?? "normal";
  const share = Math.max(cpuShare ?? 0, ramShare ?? 0);
  let step = previous === undefined ? 0 : ORDER.indexOf(previous);
  while (step < 3 && share >= ENTER[step + 1]!) step++;
  while (step > 0 && share < LEAVE[step]!) step--;
  return ORDER[step]!;
}
