/**
 * Checks that, in a mesh without active faults, events are confirmed, read and replicated quickly. This must hold even
 * after keepers have refused events or lost their disks.
 */

import { eventsOf, isSigned, Position } from "@meshwork/log";
import { testVerify } from "@meshwork/log/testing";
import { readWhole } from "./event-reader.js";
import { valueIn } from "./event-value.js";
import { copyOf } from "./faults.js";
import type { Simulation } from "./simulation.js";
import type { TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

export async function checkHealthyMesh(simulation: Simulation): Promise<void> {
  const { world } = simulation;
  const topic = world.topics[0]!;
  for (const writer of world.writers.slice(0, 3)) {
    await world.during(writer.append(topic, newEvent(world), 1, 60_000), 2_000, "a keeper confirms an event");
    await world.during(checkWholeRead(world, writer, topic), 5_000, "a writer reads the topic");
  }
  await checkRefusalByAll(simulation, topic);
  await checkRefusalByOne(simulation, topic);
  await checkForgottenIncarnations(simulation, topic);
  await checkClosing(world, topic);
}

const newEvent = (world: TopicWorld) => Buffer.from(world.newValue());

const unlimited = ({ keepers }: TopicWorld) => keepers.filter(({ options }) => options.maxBytes === undefined);

/**
 * Checks that a read to the end of the topic is complete. It must return every event that is stored at any keeper known
 * to the reader. The order is not checked.
 */
async function checkWholeRead(world: TopicWorld, machine: TopicMachine, topic: string): Promise<void> {
  const values = new Set<string>();
  for await (const events of readWhole(machine.running!.get(topic)!)) for (const { value } of events) values.add(value);
  for (const keeper of world.keepers) {
    // Skip keepers that the reading machine does not know. A machine in a linked mesh has to search for keepers, and
    // may not have found them all.
    if (keeper !== machine && !machine.view.has(keeper.options.address)) continue;
    const log = keeper.running?.get(topic)?.log;
    for await (const batches of log?.read(new Position()) ?? []) {
      // Skip events with an invalid signature, because no other node accepts them. A log can hold such an event if the
      // disk damaged the signature before a checksum covered it.
      const signed = batches.filter((batch) => isSigned(topic, batch, testVerify));
      for (const event of signed.flatMap((batch) => [...eventsOf(batch)]))
        if (!values.has(valueIn(event)))
          return world.fail(`${nameOf(machine)} reads to the end, without ${valueIn(event)} of ${nameOf(keeper)}`);
    }
  }
}

/**
 * Makes each keeper read the topic and then refuse to store new events. A writer then appends one event. Later, the
 * keepers are restarted and accept events again, and they must promptly get that event.
 */
async function checkRefusalByAll({ world, processes }: Simulation, topic: string): Promise<void> {
  const { keepers } = world;
  for (const keeper of keepers) {
    await world.during(checkWholeRead(world, keeper, topic), 5_000, "a keeper reads the topic");
    keeper.refuses = true;
  }
  const appended = world.writers[0]!.append(topic, newEvent(world), keepers.length, 600_000);
  await world.pass(150_000);
  for (const keeper of keepers) {
    keeper.refuses = false;
    processes.crash(keeper);
    processes.restart(keeper, 0);
  }
  // The time limit is 12 s, because the writer may have opened a stream while the keeper was down, and such a stream
  // takes up to 8 s to fail.
  await world.during(appended, 12_000, "a keeper that has refused events starts again and gets them");
  await world.pass(30_000);
}

/**
 * Makes one keeper refuse an event that the other keepers store, and then crashes the writer. Once that keeper accepts
 * events again, it must pull the event on its own initiative. Nothing changes on the other nodes that would trigger the
 * pull.
 */
async function checkRefusalByOne({ world, ledger, processes }: Simulation, topic: string): Promise<void> {
  const event = newEvent(world);
  const [keeper, ...others] = unlimited(world);
  const writer = world.writers[0]!;
  if (keeper === undefined || others.length === 0) return;
  keeper.refuses = true;
  await world.during(writer.append(topic, event, others.length, 60_000), 5_000, "the other keepers confirm an event");
  processes.crash(writer);
  await world.pass(30_000);
  keeper.refuses = false;
  await world.pass(45_000);
  if (!(await ledger.stored([keeper])).has(valueIn(event)))
    world.fail("a keeper that takes events again never gets one");
  processes.restart(writer, 0);
  await world.pass(10_000);
}

/**
 * Restores a writer from a backup, and then resumes a reader at a keeper that has lost its disk. The reader's position
 * refers only to incarnations that this keeper has never seen. A second keeper knows these incarnations, but is
 * unreachable at first.
 */
async function checkForgottenIncarnations(
  { world, links, programs, processes }: Simulation,
  topic: string,
): Promise<void> {
  const [one, other] = unlimited(world);
  const writer = world.writers[0]!;
  const reader = world.readers[0]!;
  if (one === undefined || other === undefined) return;
  const append = () => world.during(programs.append(writer, 1, topic), 10_000, "a writer starts again and appends");
  await append();
  const backup = copyOf(writer.disks);
  for (let restarts = 0; restarts < 5; restarts++) {
    processes.crash(writer);
    processes.restart(writer, 0);
    await world.pass(2_000);
    await append();
  }
  await world.pass(2_000);
  links.cut(one, other);
  for (const machine of [reader, other, writer]) processes.crash(machine);
  other.insert(world.newDisks());
  writer.insert(backup);
  for (const machine of [other, writer]) processes.restart(machine, 0);
  await world.pass(40_000);
  links.cut(reader, one);
  processes.restart(reader, 0);
  // Let the reader connect before the two keepers can reach each other.
  await world.pass(5_000);
  links.between(one, other).isCut = false;
  await world.pass(8_000);
  links.between(reader, one).isCut = false;
  // Wait until the keepers have retried reaching each other.
  await world.pass(40_000);
}

async function checkClosing(world: TopicWorld, topic: string): Promise<void> {
  const { keepers } = world;
  const closing = keepers[0]!.running!.get(topic)!.replicator.close(10_000);
  await world.during(closing, 3_000, "a keeper closes");
  if (!(await closing) && keepers.length > 1) world.fail("a keeper closes without passing on what it has");
  await world.pass(0);
}
