/** Judges the state in which a run ends: what the keepers have, and what their consumers have got. */
import type { TopicEvent } from "@meshwork/events";
import type { Finding, Verdict } from "../events/findings.js";
import type { Consumer } from "./consumer.js";
import { mayBeGivenUp, mayBeStoredTwice, mayHaveBeenLost, mayHaveGivenWay } from "./excuses.js";
import type { Site } from "./site.js";
import { type KafkaWorld, serialsIn, TOPIC, type Written } from "./world.js";

type Report = (verdict: Verdict, detail: string) => void;

interface Kept {
  readonly record: Written;
  readonly event: TopicEvent<unknown>;
}

/** Resolves with all violations. A later call finds fewer of them if the nodes or consumers were still catching up. */
export async function judge(world: KafkaWorld, consumers: readonly Consumer[]): Promise<Finding[]> {
  const findings: Finding[] = [];
  const report: Report = (verdict, detail) => findings.push({ verdict, detail });
  let values: Map<string, number> | undefined;
  const keptBy = new Map<Site, readonly Kept[]>();
  for (const { name } of world.keepers) {
    const site = world.siteOf(name);
    const kept = await keptAt(world, site);
    if (kept === undefined) return [{ verdict: "served/stuck", detail: `${name} cannot read its events` }];
    keptBy.set(site, kept);
    if (world.plan.policy === "compact") values ??= await valuesOfTable(world);
    judgeStored(world, site, kept, report);
    for (const consumer of consumers.filter((each) => each.site === site)) {
      if (!consumer.isAtEnd) report("served/stuck", `${consumer.name} does not reach the end`);
      if (values === undefined) judgeComplete(world, consumer, kept, report);
      else judgeLastValues(world, consumer, values, report);
    }
  }
  for (const consumer of consumers) if (keptBy.has(consumer.site)) judgeOrder(world, consumer, keptBy, report);
  return findings;
}

/** Reads the keeper's events without the port. Resolves with undefined if the read fails, as while events are lost. */
async function keptAt(world: KafkaWorld, { name, machine }: Site): Promise<Kept[] | undefined> {
  const kept: Kept[] = [];
  try {
    for await (const events of machine.node!.read(TOPIC, { live: false, looks: true, from: "disk" }).batches())
      for (const event of events)
        for (const serial of serialsIn(`${Buffer.from(event.body)}${event.headers.id}`).slice(0, 1))
          kept.push({ event, record: world.written[serial]! });
    return kept;
  } catch (error) {
    world.log(`${name} cannot be read: ${error}`);
    return undefined;
  }
}

/** Resolves with the serial number of each key's value, as the mesh's own tables decide it. */
function valuesOfTable(world: KafkaWorld): Promise<Map<string, number>> {
  return world.onNode(async (node) => {
    const table = await node.table<{ serial: number }>(TOPIC);
    const values = new Map([...table.entries()].map(([key, { serial }]) => [key, serial]));
    await table.close();
    return values;
  }, world.keepers[0]);
}

function judgeStored(world: KafkaWorld, site: Site, kept: readonly Kept[], report: Report): void {
  const found = new Set<Written>();
  for (const { record } of kept) {
    if (found.has(record) && !mayBeStoredTwice(world, record))
      report("stored/twice", `${site.name} has the record ${record.serial} twice`);
    found.add(record);
  }
  if (!["keep", "archive"].includes(world.plan.policy)) return;
  for (const record of world.written)
    if (
      record.acknowledgedAtMs !== undefined &&
      record.value !== null &&
      !found.has(record) &&
      !world.isHarmed(record.serial)
    )
      report("stored/lost", `${site.name} lacks the acknowledged record ${record.serial}`);
}

function judgeComplete(world: KafkaWorld, { name, received }: Consumer, kept: readonly Kept[], report: Report): void {
  const got = new Set(received.map(({ record }) => record));
  for (const { record } of kept)
    if (!got.has(record) && !mayBeGivenUp(world, record))
      report("consumed/skipped", `${name} has not got the record ${record.serial}`);
}

/** The last record of each key must hold the table's value, at every port. */
function judgeLastValues(world: KafkaWorld, consumer: Consumer, values: Map<string, number>, report: Report): void {
  const last = new Map(consumer.received.map(({ record }) => [String(record.key), record]));
  for (const key of new Set([...last.keys(), ...values.keys()])) {
    const record = last.get(key);
    const serial = record?.value ? record.serial : undefined;
    const wanted = world.written[values.get(key) ?? -1];
    // The consumer may have got a value before a fault destroyed it.
    if (record !== undefined && world.isHarmed(record.serial)) continue;
    if (serial !== values.get(key) && !(wanted !== undefined && mayHaveGivenWay(world, wanted)))
      report("consumed/wrong-value", `${consumer.name} ends with ${record?.serial} for ${key}, not ${values.get(key)}`);
  }
}

/** Within a partition, the offsets follow the order of each writer's events, and of each producer's records. */
function judgeOrder(
  world: KafkaWorld,
  { name, received, site: port }: Consumer,
  keptBy: ReadonlyMap<Site, readonly Kept[]>,
  report: Report,
): void {
  const events = new Map(keptBy.get(port)!.map(({ record, event }) => [record, event]));
  // Another keeper passes on later events without those that it has deleted, which may still arrive. The port must warn.
  const mayComeLate = (record: Written) =>
    world.plan.policy === "retention" &&
    port.hasWarnedOfOrder &&
    [...keptBy].some(([other, kept]) => other !== port && !kept.some((each) => each.record === record));
  const latest = new Map<string, { readonly number: number; readonly offset: number; readonly record: Written }>();
  for (const { record, partition, offset, lineage } of received) {
    const { serial, producer, site } = record;
    // An event that was lost for a while comes late.
    if (mayHaveBeenLost(world, record) || mayBeStoredTwice(world, record)) continue;
    const event = events.get(record);
    // After a crash or a restore, a writer can use numbers again, so only those of one incarnation are compared.
    const writer = event && `${site.name} (${event.id.split("/")[1]})`;
    for (const [source, number] of [
      [producer, serial],
      [writer, event?.n],
    ] as const) {
      if (source === undefined || number === undefined) continue;
      const key = `${source} ${partition} ${lineage}`;
      const earlier = latest.get(key);
      const isOutOfOrder = earlier !== undefined && earlier.offset < offset !== earlier.number < number;
      if (isOutOfOrder && !mayComeLate(number < earlier.number ? record : earlier.record))
        report("consumed/overtook", `${name} gets the record ${serial} of ${source} out of order`);
      latest.set(key, { number, offset, record });
    }
  }
}
