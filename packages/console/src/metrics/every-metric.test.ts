/** Follows each row of the table of metrics from its sources to `GET /metrics`, on the console's virtual clock. */
import { METRIC, type Metric, type Reading } from "@meshwork/node/parts";
import type { TopicFigures } from "@meshwork/protocol";
import * as intake from "@meshwork/telemetry/intake";
import { expect, onTestFinished, test } from "vitest";
import { parseExposition, sampleValue } from "../../test/exposition.js";
import { entryOf, statsOf } from "../../test/fake-node.js";
import { kept } from "../../test/fake-reports.js";
import { startHarness } from "../../test/harness.js";
import { sampleOf, startReporter } from "../../test/reporter.js";
import type { NodeDetail, TopicList } from "../schemas/api-types.js";

const ROWS = Object.entries<Metric>(METRIC).filter(([, row]) => row.prometheus !== "" && row.kind !== "histogram");
const MINUTE_MS = 60_000;

const [plain, till] = [entryOf("mesh1", "office", 1), entryOf("mesh1", "till", 2)];
const office = { ...plain, record: { ...plain.record, keeps: ["sales"] } };

/** All figures differ, so that a row which reads the wrong field is noticed. */
const AT_KEEPER: TopicFigures = {
  ...kept("sales", 101),
  bytes: 102,
  damagedFiles: 103,
  missing: 104,
  isForbidden: true,
  readers: [{ id: "ab", name: "page", behind: 105, behindMs: 106_000, isConstant: true, isLate: true }],
  groups: [
    {
      name: "fraud",
      kind: "group",
      done: 107,
      running: 108,
      waiting: 109,
      failed: 110,
      members: 111,
      idleMs: 112_000,
      oldestMs: 113_000,
    },
  ],
  archive: {
    url: "/a",
    objects: 114,
    bytes: 115,
    waiting: 116,
    damagedObjects: 117,
    failingMs: 118_000,
    hasOtherOwner: true,
  },
  scrub: { found: 119, missingPasses: 0, logs: { ageMs: 120_000 }, objects: { ageMs: 121_000 } },
};
const AT_WRITER: TopicFigures = { ...kept("sales", 5), keeps: false, waiting: 122, waitingMs: 123_000 };
const STATS = statsOf(office, {
  frames: { probe: { sent: 201, received: 202, sentBytes: 203, receivedBytes: 204 } },
  relay: { clients: 205, bytes: 206, droppedDatagrams: 207, refusedClients: 208 },
  sizes: { mqttClients: 209, mqttBehind: 210, mqttWaitingBytes: 211, kafkaClients: 217 },
  kafka: { requests: { Produce: 218 }, refusals: 219 },
  disk: { freeBytes: 212, sizeBytes: 213 },
  overflows: { requests: 214 },
  problems: { open: [], leftOut: 441, counts: { error: { "disk-full": 220 }, warning: { typo: 221 } } },
  telemetryDropped: 215,
  eventLoopDelayP99Ms: 216_000,
  activeViews: { mesh1: [till.id] },
});

async function start() {
  let nowMs = 1;
  const clock = { nowMs: () => nowMs, wallMs: () => nowMs };
  const harness = await startHarness({ decoders: intake, clock, limits: { alertJudgeMs: 2 } });
  onTestFinished(() => harness.console.close());
  const answers = new Map([
    [office.id, [AT_KEEPER]],
    [till.id, [AT_WRITER]],
  ]);
  harness.node.answer = async (target) => Buffer.from(JSON.stringify(answers.get(String(target)) ?? null));
  harness.node.statsById.set(office.id, STATS);
  for (const entry of [office, till]) harness.node.join(entry);
  const scrape = async () => parseExposition(await (await harness.call("/metrics")).text());
  const polled = (name: string) =>
    expect.poll(async () => (await scrape()).get(name)?.samples.map(({ value }) => value));
  await polled("meshwork_topic_events").toEqual([101]);
  const pass = (ms: number) => {
    nowMs += ms;
  };
  return { harness, answers, scrape, polled, pass };
}

/** Returns the labels and the value of the first series that a row has for a reading. */
function seriesOf(row: Metric, reading: Reading): [labels: Record<string, string>, value: number | undefined] {
  if (typeof reading !== "object") return [{ ...row.labels }, reading];
  return [{ [row.label![1]]: reading[0]![0], ...row.labels }, reading[0]![1]];
}

/** Returns the API's value for each field of the table that the API shows too. */
function shownOf({ topics: [topic] }: TopicList, node: NodeDetail): Partial<Record<keyof typeof METRIC, unknown>> {
  const [keeper, writer, reader, group] = [
    topic!.keepers[0]!,
    topic!.waiting[0]!,
    topic!.readers[0]!,
    topic!.groups[0]!,
  ];
  const { cpuUsedCores, cpuBudgetCores, ramUsedBytes, ramBudgetBytes } = node;
  return {
    ...{ cpuUsedCores, cpuBudgetCores, ramUsedBytes, ramBudgetBytes },
    ...{ framesSent: node.frames?.probe?.sent, framesReceived: node.frames?.probe?.received },
    ...{ bytesSent: node.frames?.probe?.sentBytes, bytesReceived: node.frames?.probe?.receivedBytes },
    ...{ activePeers: node.activeViews?.mesh1?.length, droppedSpans: node.telemetryDropped },
    ...{ loopDelaySeconds: node.eventLoopDelayP99Ms! / 1_000, ...node.sizes },
    ...{ events: topic!.events, bytes: keeper.bytes, damagedFiles: keeper.damagedFiles, missing: keeper.missing },
    ...{ waiting: writer.events, waitingSeconds: writer.forMs / 1_000 },
    ...{ readerBehind: reader.behind, readerDelaySeconds: reader.behindMs! / 1_000 },
    ...{ groupDone: group.done, groupRunning: group.running, groupWaiting: group.waiting, groupFailed: group.failed },
    groupDelayed: group.delayed ?? 0,
    ...{ groupPrograms: group.programs, groupStandstillSeconds: group.standstillMs / 1_000 },
    ...{ archiveObjects: keeper.archive?.objects, archiveBytes: keeper.archive?.bytes },
    ...{ archiveWaiting: keeper.archive?.waiting, archiveDamaged: keeper.archive?.damagedObjects },
  };
}

/** The values of the fields that the console's API does not show. */
const NOT_SHOWN = {
  ...{ lateReaders: 1, forbidden: 1, archiveOtherOwner: 1, archiveFailingSeconds: 118 },
  ...{ scrubFindings: 119, scrubAgeSeconds: 120, archiveScrubAgeSeconds: 121 },
  ...{ relayClients: 205, relayBytes: 206, relayDropped: 207, relayRefused: 208 },
  ...{ diskFreeBytes: 212, diskSizeBytes: 213, overflows: 214, kafkaRequests: 218, kafkaRefusals: 219 },
};

test("without telemetry, each figure of a topic is served after a minute, and each figure equals the API's", async () => {
  const { harness, scrape, polled, pass } = await start();
  pass(MINUTE_MS);
  await polled("meshwork_topic_waiting_events").toEqual([122]);
  const unwatched = await scrape();
  expect(unwatched.has("meshwork_node_stats_age_seconds")).toBe(false);
  // These requests count as watching, so the nodes send their stats from now on.
  const node = await harness.get<NodeDetail>(`/api/nodes/${office.name}`);
  const expected: Record<string, unknown> = { ...NOT_SHOWN, ...shownOf(await harness.get("/api/topics"), node) };
  const watched = await scrape();
  for (const [field, row] of ROWS) {
    if (row.read === undefined) continue;
    const ofOffice = row.of === "node" ? row.read(STATS) : row.read(AT_KEEPER);
    const isOfWriter = row.of === "topic" && ofOffice === undefined;
    const [labels, value] = seriesOf(row, isOfWriter ? row.read(AT_WRITER) : ofOffice);
    const { name } = isOfWriter ? till : office;
    const served = sampleValue(row.of === "node" ? watched : unwatched, row.prometheus, { node: name, ...labels });
    expect(served, field).toBeDefined();
    expect(served, field).toBe(field in expected ? expected[field] : value);
  }
});

test("with telemetry, each reported figure is served", async () => {
  const { harness, scrape, pass } = await start();
  const reporter = startReporter(harness, office);
  onTestFinished(reporter.stop);
  pass(1_000);
  await reporter.report({ hasAllOthers: true });
  const families = await scrape();
  for (const [field, row] of ROWS) {
    if (row.name === "" || (row.of === "node" && row.exportedBy === "telemetry")) continue;
    const labels = { node: office.name, ...(row.label && { [row.label[1]]: "any" }), ...row.labels };
    expect(sampleValue(families, row.prometheus, labels), field).toBe(sampleOf(row));
  }
});

test("the frames sent and received of one kind stand together", async () => {
  const { harness, scrape } = await start();
  const reporter = startReporter(harness, office);
  onTestFinished(reporter.stop);
  await reporter.report({ frames: { gossip: [1, 2, 3, 4], probe: [5, 6, 7, 8] } });
  const families = await scrape();
  for (const name of ["meshwork_node_frames_total", "meshwork_mesh_frames_total"]) {
    const directions = families.get(name)?.samples.map(({ labels }) => labels.direction);
    expect(directions, name).toEqual(["sent", "received", "sent", "received"]);
  }
});

test("a deleted topic disappears with the next answer, even if an old report still lists it", async () => {
  const { harness, answers, polled, pass } = await start();
  const reporter = startReporter(harness, office);
  pass(1_000);
  await reporter.report({ hasAllOthers: true });
  await reporter.stop();
  answers.set(office.id, [kept("mails", 7)]);
  pass(MINUTE_MS);
  await polled("meshwork_topic_events").toEqual([7]);
  answers.clear();
  pass(11 * MINUTE_MS);
  await polled("meshwork_topic_events").toBeUndefined();
});

test.each(["has left", "no longer answers"])("the topics of a node that %s stay for ten minutes", async (how) => {
  const { harness, answers, polled, pass } = await start();
  await polled("meshwork_node_disk_free_bytes").toEqual([212]);
  answers.clear();
  harness.node.statsById.clear();
  if (how === "has left") harness.node.depart(office.id, "left", [], 1);
  pass(9 * MINUTE_MS);
  await polled("meshwork_topic_events").toEqual([101]);
  pass(2 * MINUTE_MS);
  await polled("meshwork_topic_events").toBeUndefined();
  await polled("meshwork_node_disk_free_bytes").toBeUndefined();
});

test("an answer adds the series of at most 32 topics, and 32 groups of each topic", async () => {
  const { answers, scrape, polled, pass } = await start();
  const groups = Array.from({ length: 50 }, (_, n) => ({ ...AT_KEEPER.groups![0]!, name: `g${n}` }));
  answers.set(
    office.id,
    Array.from({ length: 40 }, (_, n) => ({ ...kept(`t${n}`, 1), ...(n === 0 && { groups }) })),
  );
  pass(MINUTE_MS);
  await polled("meshwork_topic_events").toHaveLength(32);
  expect((await scrape()).get("meshwork_topic_group_programs")?.samples).toHaveLength(32);
});
