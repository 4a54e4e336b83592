/** Determines which faults are possible in a running cluster, and why the other faults are not. */
import { type ChaosEnvironment, isNode, type RunningProcess } from "../cluster/owner.js";
import type { Fault } from "../faults/fault.js";
import { FAULTS } from "../faults/index.js";
import { ABILITIES, type Abilities } from "../lab/abilities.js";

const NEEDS_LAB = "this cluster runs in the machine's own network; start it with `mesh up --chaos --lab`";
const NEEDS_PROCESSES = "all nodes share one process; start the cluster without --inline";

export interface FaultCard extends Pick<Fault, "name" | "summary" | "expects" | "withinMs" | "healedWithinMs"> {
  /** What the network lab must be able to simulate for this fault, such as `delay` or `firewall`. */
  readonly needs: readonly string[];
  /** Why the fault is not possible in this cluster, or null if the fault is possible. */
  readonly obstacle: string | null;
}

/**
 * An ability is a network condition that a network lab can simulate, such as delay or packet loss. This value marks
 * every ability as missing. It applies to a cluster that runs in the machine's own network instead of a lab.
 */
export const NO_LAB = Object.fromEntries(
  Object.keys(ABILITIES).map((ability) => [ability, { ability, ok: false, detail: NEEDS_LAB }]),
) as unknown as Abilities;

export function abilitiesOf({ lab }: ChaosEnvironment): Abilities {
  return lab?.abilities ?? NO_LAB;
}

export function faultCards(processes: readonly RunningProcess[], environment: ChaosEnvironment): FaultCard[] {
  const hasNodes = processes.some(isNode);
  return FAULTS.map((fault) => {
    const { name, summary, expects, withinMs, healedWithinMs, needs } = fault;
    const obstacle = obstacleOf(fault, environment) ?? (hasNodes ? null : NEEDS_PROCESSES);
    return { name, summary, expects, withinMs, healedWithinMs, needs, obstacle };
  });
}

function obstacleOf({ name, needs }: Fault, environment: ChaosEnvironment): string | undefined {
  const abilities = abilitiesOf(environment);
  const missing = needs.filter((need) => !abilities[need].ok);
  const [first] = missing;
  if (first !== undefined) return `needs a lab (${missing.join(", ")}): ${abilities[first].detail}`;
  return environment.obstacles[name];
}
