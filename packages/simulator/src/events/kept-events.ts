/** Finds out which events the running keepers have when a call begins, so that a judge knows what the call owes. */
import type { VirtualNode } from "@meshwork/events/testing";
import { batchesOn, diskOf, serialsIn } from "./damages.js";
import type { World } from "./world.js";

/** Each event is named by its serial number. */
interface KeptEvents {
  /** The events of the keepers that have run during the whole call. */
  readonly running: ReadonlySet<number>;
  /** The events of those of these keepers that the calling node has listed as live members all the time. */
  readonly listed: ReadonlySet<number>;
}

/**
 * Runs the call. `confirmed` has the events that some keeper has confirmed. The call owes them too if no keeper is
 * away, even if they are no longer on any disk.
 */
export async function withKeptEvents<T>(
  world: World,
  { node, topic, confirmed }: { node: VirtualNode; topic: string; confirmed: readonly number[] },
  call: () => Promise<T>,
): Promise<[T, KeptEvents]> {
  const { members } = node.host;
  const isConfirmed = new Set(confirmed);
  const keepers = world.keepers.map((machine) => ({
    machine,
    process: machine.node,
    isListed: true,
    serials: batchesOn(diskOf(machine, topic)).flatMap(({ batch }) => serialsIn(batch)),
  }));
  // A leaf asks one of its keepers, and that keeper asks the keepers in its own directory.
  const asked = node.host.leaf === undefined ? [] : keepers.flatMap(({ process }) => process ?? []);
  const directories = [members, ...asked.filter(({ life }) => life.isAlive).map(({ host }) => host.members)];
  const look = () => {
    for (const keeper of keepers)
      keeper.isListed &&= directories.every((each) => each.byId(keeper.machine.id) !== undefined);
  };
  look();
  const stops = directories.map((each) => each.onChange(look));
  const result = await call().finally(() => {
    for (const stop of stops) stop();
  });
  const running = keepers.filter(({ process }) => process?.life.isAlive && !process.isClosing);
  const eventsOf = (some: typeof keepers) =>
    some.length === keepers.length
      ? isConfirmed
      : new Set(some.flatMap(({ serials }) => serials.filter((serial) => isConfirmed.has(serial))));
  return [result, { running: eventsOf(running), listed: eventsOf(running.filter(({ isListed }) => isListed)) }];
}
