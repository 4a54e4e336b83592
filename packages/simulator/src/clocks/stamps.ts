/** Compares the times of the stored sales with the true times of their appends. */
import type { TopicEvent } from "@meshwork/events";
import { TOPICS } from "../events/world.js";
import type { Sale, Writers } from "../events/writers.js";
import { COUNTED, READ_BY_TIME, STAMP } from "./excuses.js";
import { type ClockWorld, type Doubts, disagrees, isUnset, TOLERANCE_MS } from "./world.js";

const READS = 2;

interface Stamped {
  readonly serial: number;
  readonly site: string;
  /** The true time of the event lies between the call and the end of its append. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly errorMs: number;
  readonly doubts: Doubts;
}

export async function judgeStamps(world: ClockWorld, { offered }: Writers): Promise<void> {
  const copies: TopicEvent<Sale>[][] = [];
  for (const keeper of world.keepers) copies.push(await world.readAll<Sale>(TOPICS.events, keeper));
  const times = new Map(copies[0]!.map(({ id, time }) => [id, time]));
  const other = copies.flat().find(({ id, time }) => (times.get(id) ?? time) !== time);
  if (other !== undefined) world.find("time/keepers-differ", `${other.json().serial} has two times`);
  const sales = copies[0]!.map(({ json, time }): Stamped => {
    const { serial, writer: node, atMs, storedAtMs = world.nowMs } = offered[json().serial]!;
    const [fromMs, toMs] = [world.mesh.trueMs(atMs), world.mesh.trueMs(storedAtMs)];
    const errorMs = time - Math.min(Math.max(time, fromMs), toMs);
    return { serial, site: node.name, fromMs, toMs, errorMs, doubts: world.doubtsAt({ node, atMs }) };
  });
  for (const { serial, site, errorMs, doubts } of sales)
    if (world.cases.violates(STAMP, doubts, Math.abs(errorMs) > TOLERANCE_MS))
      world.find("time/wrong-stamp", `${serial} of ${site} is off by ${errorMs} ms`);
  for (let left = sales.length === 0 ? 0 : READS; left > 0; left--) await judgeRead(world, sales);
  await judgeUndated(world, sales);
}

async function judgeRead(world: ClockWorld, sales: readonly Stamped[]): Promise<void> {
  const { random } = world;
  const since = random.pick(sales).fromMs - random.int(60_000);
  const until = since + random.int(200_000);
  const found = await world.onNode(async (node) => {
    const serials = new Set<number>();
    for await (const { json } of node.read<Sale>(TOPICS.events, { since, until, live: false }))
      serials.add(json().serial);
    return serials;
  });
  for (const { serial, fromMs, toMs, doubts } of sales) {
    const isInside = fromMs - TOLERANCE_MS > since && toMs + TOLERANCE_MS < until;
    const isOutside = toMs + TOLERANCE_MS < since || fromMs - TOLERANCE_MS > until;
    if ((isInside || isOutside) && world.cases.violates(READ_BY_TIME, doubts, found.has(serial) !== isInside))
      world.find("time/wrong-read", `the read from ${since} to ${until} ${isInside ? "lacks" : "has"} ${serial}`);
  }
}

async function judgeUndated(world: ClockWorld, sales: readonly Stamped[]): Promise<void> {
  const until = world.mesh.trueMs() - TOLERANCE_MS;
  const { undated = [] } = await world.onNode((node) => node.complete(TOPICS.events, { until }));
  for (const { id, name } of world.mesh.machines) {
    const count = undated.find((site) => site.id === id)?.events ?? 0;
    const own = sales.filter(({ site }) => site === name);
    const wrong = own.filter(({ errorMs }) => disagrees(errorMs));
    const caseOf = ({ doubts, errorMs }: Stamped) => ({
      ...doubts,
      looksRight: !isUnset(errorMs) && !disagrees(Math.max(0, errorMs - world.nowMs)),
    });
    const owed = wrong.filter((sale) => world.cases.excuseOf(COUNTED, caseOf(sale)) === undefined);
    for (const sale of wrong)
      if (world.cases.violates(COUNTED, caseOf(sale), count < (owed.includes(sale) ? owed : wrong).length))
        world.find("time/uncounted", `${name} has ${count} undated events, but ${owed.map(({ serial }) => serial)}`);
    if (
      count > 0 &&
      name !== world.restored &&
      !own.some(({ doubts }) => doubts.isUncorrectable || doubts.hasRebooted || doubts.wasMisled)
    )
      world.find("time/false-count", `${name} has ${count} undated events without a cause`);
  }
}
