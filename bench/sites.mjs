/**
 * Measures three costs of the roster:
 * - its size after a day on which 3,000 sites repeatedly connect and disconnect;
 * - the time to list these sites;
 * - the packets of one watermark query.
 */
import { VirtualMesh } from "@meshwork/events/testing";
import { encodeEvent, encodeTopicStatusRequest, SITES_TOPIC, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { startNode } from "meshwork";
import { LOG_END } from "../packages/events/dist/topics/losses/messages.js";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { cable, namespaceProblem } from "../tests/kit/namespaces.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";

export const title = "The roster of sites";
export const options = { sites: 3_000, hours: 24 };

const MINUTE_MS = 60_000;
const QUESTIONS = 100;
const QUESTION_GAP_MS = 200;
const KEEPER = { mesh: "shop", type: "office", keep: [SITES_TOPIC], control: false };

export async function run({ log, options: { sites, hours } }) {
  log(`${sites} sites come and go for ${hours} hours of virtual time`);
  const { records, ...day } = await busyDay(sites, hours);
  const listing = await timeListing(records);
  const problem = namespaceProblem();
  return {
    figures: { ...day, ...listing, ...(problem === undefined && { questionBytes: await countQuestion() }) },
    checks: [{ id: "the restarted keeper lists every site", ok: listing.listed > sites }],
    goals: [{ id: `a roster of ${sites} opens within a second`, ok: listing.firstListMs <= 1_000 }],
    skipped: problem === undefined ? [] : [{ id: "question", reason: problem }],
  };
}

/**
 * Runs a keeper of the roster on a simulated disk, and measures how much it writes. Each site is alternately online and
 * offline for five minutes.
 */
async function busyDay(count, hours) {
  const figures = { largestLogBytes: 0, recordsWritten: 0, records: [] };
  await VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: [SITES_TOPIC] });
    const disk = mesh.machine("office").drive.diskAt(`topics/shop/${SITES_TOPIC}`);
    const entries = Array.from({ length: count }, (_, at) => {
      const id = `f${at.toString(16).padStart(15, "0")}`.repeat(4);
      const record = { ...office.entry.record, id, version: "0.1.0", keeps: [], tags: { label: `Berlin, till ${at}` } };
      return { ...office.entry, id, name: `till${at}`, type: "till", record };
    });
    for (let minute = 0; minute < hours * 60; minute += 5) {
      for (const entry of entries)
        if (minute % 10 === 0) office.members.learn(entry, 0);
        else office.members.remove(entry.id, "dead", 0);
      await mesh.sleep(5 * MINUTE_MS);
      const bytes = (await disk.list()).reduce((sum, file) => sum + disk.bytesOf(file).length, 0);
      figures.largestLogBytes = Math.max(figures.largestLogBytes, bytes);
    }
    figures.recordsWritten = (await office.events.topic(SITES_TOPIC).position()).count;
    for await (const { key, body } of office.read(SITES_TOPIC, { live: false })) figures.records.push({ key, body });
  });
  return figures;
}

/**
 * Measures how long it takes to list the sites. Stores the given roster events at a real keeper, restarts the keeper,
 * and lists the sites first there and then from another node.
 */
async function timeListing(records) {
  const dataDir = temporaryDirectory();
  const filled = await startNode({ ...KEEPER, dataDir });
  const topic = filled.events.topic(SITES_TOPIC);
  const append = (record) =>
    new Promise((resolve, reject) =>
      topic.append(encodeEvent(record), { copies: 0, timeoutMs: 10_000 }, (error) =>
        error ? reject(error) : resolve(),
      ),
    );
  await Promise.all(records.map(append));
  await filled.close();
  const startMs = performance.now();
  const keeper = await startNode({ ...KEEPER, dataDir });
  const { sites } = await keeper.sites.list();
  const firstListMs = Math.round(performance.now() - startMs);
  const asker = await startNode({ mesh: "shop", type: "desk", seeds: [keeper.seed], dataDir: temporaryDirectory() });
  await asker.joined();
  const askedMs = performance.now();
  await asker.sites.list();
  const listMs = Math.round(performance.now() - askedMs);
  await Promise.all([asker.close(), keeper.close()]);
  return { listed: sites.length, firstListMs, listMs };
}

/**
 * Counts the IP packets that watermark queries cause on an open connection, in both directions. Subtracts the packets
 * of an equally long idle period.
 */
async function countQuestion() {
  const hosts = new Hosts();
  const { names, addresses, traffic, remove } = cable("mwsites", "10.96.74");
  try {
    const [near, far] = [await hosts.spawn({}, names[0]), await hosts.spawn({}, names[1])];
    const office = await near.start({ mesh: "shop", type: "office", keep: ["sales"], bind: `${addresses[0]}:0` });
    const till = await far.startAndJoin({
      mesh: "shop",
      type: "till",
      seeds: [office.seed],
      bind: `${addresses[1]}:0`,
    });
    await till.call("appendText", { topic: "sales", text: "tea" });
    const body = [...encodeTopicStatusRequest({ topic: "sales", logEnd: LOG_END.plain })];
    const ask = () => office.call("requestBytes", { to: till.id, operation: TOPIC_OPERATIONS.status, body });
    const bytesWhile = async (step) => {
      const before = traffic().bytes;
      for (let left = QUESTIONS; left > 0; left--) await Promise.all([step(), sleep(QUESTION_GAP_MS)]);
      return traffic().bytes - before;
    };
    await bytesWhile(ask);
    return Math.round(((await bytesWhile(ask)) - (await bytesWhile(() => {}))) / QUESTIONS);
  } finally {
    await hosts.stop();
    remove();
  }
}
