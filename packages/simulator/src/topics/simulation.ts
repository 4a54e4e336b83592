/**
 * The components of one run of the topic simulation. Each component depends only on the components listed before it.
 */
import type { Invariant } from "@meshwork/replicator";
import { EventLedger } from "./event-ledger.js";
import { Links } from "./links.js";
import { Processes } from "./processes.js";
import { Programs } from "./programs.js";
import { TopicWorld } from "./topic-world.js";

export interface Simulation {
  readonly world: TopicWorld;
  readonly links: Links;
  readonly ledger: EventLedger;
  readonly programs: Programs;
  readonly processes: Processes;
}

export function createSimulation(seed: number, omit: Invariant | undefined, traced: string | undefined): Simulation {
  const world = new TopicWorld(seed, traced);
  const links = new Links(world);
  const ledger = new EventLedger(world);
  const programs = new Programs(world, links, ledger);
  const processes = new Processes(world, links, ledger, programs, omit);
  return { world, links, ledger, programs, processes };
}
