/** Judges the state in which a run ends: what the keepers have, and what their consumers have got. */
import type { TopicEvent } from "@meshwork/events";
import type { Finding, Verdict } from "../events/findings.js";
import type { Cases } from "../excuses.js";
import type { Consumer } from "./consumer.js";
import { DURABLE, IN_ORDER, LAST_VALUE, STORED_ONCE } from "./excuses.js";
import type { Site } from "./site.js";
import { type KafkaWorld, serialsIn, TOPIC, type Written } from "./world.js";

interface Judging {
  readonly world: KafkaWorld;
  readonly cases: Cases;
  report(verdict: Verdict, detail: string): void;
}

interface Kept {
  readonly record: Written;
  readonly event: TopicEvent<unknown>;
}

export interface Outcome {
  /** The events of each keeper that could read its events. */
  readonly keptBy: ReadonlyMap<Site, readonly Kept[]>;
  /** The values of a compacted topic. */
  readonly values?: Map<string, number>;
}

export async function observe(world: KafkaWorld): Promise<Outcome> {
  const keptBy = new Map<Site, readonly Kept[]>();
  for (const site of world.keepers.map(({ name }) => world.siteOf(name))) {
    const kept = await keptAt(world, site);
    if (kept === undefined) return { keptBy };
    keptBy.set(site, kept);
  }
  return world.plan.policy === "compact" ? { keptBy, values: await valuesOfTable(world) } : { keptBy };
}

/** Returns all violations. A later outcome has fewer of them if the nodes or consumers were still catching up. */
export function judge(world: KafkaWorld, outcome: Outcome, consumers: readonly Consumer[], cases: Cases): Finding[] {
  const { keptBy, values } = outcome;
  const unread = world.keepers.find(({ name }) => !keptBy.has(world.siteOf(name)));
  if (unread !== undefined) return [{ verdict: "served/stuck", detail: `${unread.name} cannot read its events` }];
  const findings: Finding[] = [];
  const judging: Judging = { world, cases, report: (verdict, detail) => findings.push({ verdict, detail }) };
  for (const [site, kept] of keptBy) judgeStored(judging, site, kept);
  for (const consumer of consumers) {
    if (!consumer.isAtEnd) judging.report("served/stuck", `${consumer.name} does not reach the end`);
    if (values === undefined) judgeComplete(judging, consumer, keptBy.get(consumer.site)!);
    else judgeLastValues(judging, consumer, values);
    judgeOrder(judging, consumer, keptBy);
  }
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

function judgeStored({ world, cases, report }: Judging, site: Site, kept: readonly Kept[]): void {
  const found = new Set<Written>();
  for (const { record } of kept) {
    if (cases.violates(STORED_ONCE, { world, site, record }, found.has(record)))
      report("stored/twice", `${site.name} has the record ${record.serial} twice`);
    found.add(record);
  }
  if (!["keep", "archive"].includes(world.plan.policy)) return;
  for (const record of world.written.filter((each) => each.acknowledgedAtMs !== undefined && each.value !== null))
    if (cases.violates(DURABLE, { world, site, record }, !found.has(record)))
      report("stored/lost", `${site.name} lacks the acknowledged record ${record.serial}`);
}

function judgeComplete({ report }: Judging, { name, received }: Consumer, kept: readonly Kept[]): void {
  const got = new Set(received.map(({ record }) => record));
  for (const { record } of kept)
    if (!got.has(record)) report("consumed/skipped", `${name} has not got the record ${record.serial}`);
}

/** The last record of each key must hold the table's value, at every port. */
function judgeLastValues({ world, cases, report }: Judging, consumer: Consumer, values: Map<string, number>): void {
  const last = new Map(consumer.received.map(({ record }) => [String(record.key), record]));
  for (const key of new Set([...last.keys(), ...values.keys()])) {
    const record = last.get(key);
    const serial = record?.value ? record.serial : undefined;
    if (cases.violates(LAST_VALUE, { world, site: consumer.site, key }, serial !== values.get(key)))
      report("consumed/wrong-value", `${consumer.name} ends with ${record?.serial} for ${key}, not ${values.get(key)}`);
  }
}

/** Within a partition, the offsets follow the order of each writer's events, and of each producer's records. */
function judgeOrder({ world, cases, report }: Judging, consumer: Consumer, keptBy: Outcome["keptBy"]): void {
  const { name, received, site: port } = consumer;
  const events = new Map(keptBy.get(port)!.map(({ record, event }) => [record, event]));
  const isDeleted = (record: Written) =>
    world.plan.policy === "retention" &&
    [...keptBy].some(([other, kept]) => other !== port && !kept.some((each) => each.record === record));
  const latest = new Map<string, { readonly number: number; readonly offset: number; readonly record: Written }>();
  for (const { record, partition, offset, lineage } of received) {
    const { serial, producer, site } = record;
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
      latest.set(key, { number, offset, record });
      if (earlier === undefined || earlier.record === record) continue;
      const older = number < earlier.number ? record : earlier.record;
      const subject = { world, site: port, record: older, isDeletedElsewhere: isDeleted(older) };
      if (cases.violates(IN_ORDER, subject, earlier.offset < offset !== earlier.number < number))
        report("consumed/overtook", `${name} gets the record ${serial} of ${source} out of order`);
    }
  }
}
