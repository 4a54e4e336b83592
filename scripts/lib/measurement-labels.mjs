/**
 * The labels of docs/reference/measurements.md. A row has a label, a template for `filledIn`, and the paths of its
 * figures in the benchmark's report. `{release}` stands for the version of meshwork beside which the benchmark ran.
 *
 * @typedef {[label: string, template: string, ...paths: string[]]} Row
 * @typedef {{ title: string, setup?: string, rows: Row[], details?: Details }} Table
 * @typedef {(figures: any, format: (figure: number) => string) => string[]} Details Returns the lines below a table.
 */
import { KAFKA_TARGETS, kafkaDetails } from "./kafka-labels.mjs";
import { OUTAGE } from "./outage-table.mjs";
import { SERVICE } from "./service-table.mjs";

/**
 * Returns a table row for the benchmark `age`, which measures how a node's costs grow with its history. The row shows
 * one cost for a history of the usual size. It also shows the factor by which that cost grows with ten times as many
 * events, restarts, writers or keys.
 * @param {"keeper" | "box"} node
 * @param {string} label
 * @param {string} unit
 * @param {string} cost
 * @returns {Row}
 */
function ageRow(node, label, unit, cost) {
  const sizes = node === "keeper" ? ["events", "restarts", "writers", "keys"] : ["events", "restarts"];
  const factors = sizes.map((size, index) => `%${index + 2} for ${size}`).join(", ");
  const paths = sizes.map((size) => `${node}.${size}.ratios.${cost}`);
  return [label, `% ${unit}; factor ${factors}`, `${node}.usual.costs.${cost}`, ...paths];
}

/**
 * Returns a table row for the benchmark `clients`, which shows the CPU time of a Python client and of its server.
 * @returns {Row}
 */
function pythonCpuRow(library, server, name) {
  const paths = ["client", "server"].map((part) => `cpuUs.${name}.${part}`);
  return [`CPU time for one event with ${library}`, `% µs in Python, %2 µs in ${server}`, ...paths];
}

/**
 * Returns a table row for the benchmark `ledger`, which shows the costs of one shape of batches.
 * @returns {Row}
 */
function ledgerRow(label, shape) {
  const paths = ["cpuUsPerEvent", "diskBytesPerEvent", "grownMiB"].map((cost) => `${shape}.${cost}`);
  return [label, "% µs of CPU time and %2 B of pages for each event; the memory changes by %3 MiB", ...paths];
}

/**
 * The sections of the page. Each section has one table for each of its benchmarks.
 * @type {Record<string, Record<string, Table>>}
 */
// biome-ignore format: a table
export const SECTIONS = {
  "Events": {
    outage: OUTAGE,
    kafka: {
      title: "Appending and reading, compared with Kafka",
      setup: "Each event has 200 bytes, and each write is synced to the disk. In this table, the events are bare bytes, and Kafka is plain: it runs as one broker without encryption.",
      details: kafkaDetails,
      rows: [
        ["one `append` at a time, stored by the writer", "% events/s, %2 times Kafka's rate", "perSecond.one at a time", "ratios.one at a time"],
        ["one `append` at a time, stored by the writer and a keeper", "% events/s, %2 times Kafka's rate", "perSecond.one at a time, one copy", "ratios.one at a time, one copy"],
        ["Kafka's producer, one event at a time", "% events/s", "perSecond.Kafka, one at a time"],
        ["5,000 concurrent calls of `append`", "% events/s", "perSecond.append, 5000 in flight"],
        ["`appendAll`, stored by the writer", "% events/s, %2 times Kafka's rate", "perSecond.appendAll", "ratios.appendAll"],
        ["the same in a program that also makes 5,000 concurrent calls of `append`", "% events/s", "perSecond.appendAll, after concurrent appends"],
        ["`appendAll`, stored by the writer and a keeper", "% events/s, %2 times Kafka's rate", "perSecond.appendAll, one copy", "ratios.appendAll, one copy"],
        ["Kafka's producer, in batches", "% events/s", "perSecond.Kafka, produce"],
        ["reading a long history from a keeper, in batches", "% events/s, %2 times Kafka's rate", "perSecond.read from a keeper", "ratios.read from a keeper"],
        ["reading a long history from a keeper, event by event", "% events/s", "perSecond.read from a keeper, one by one"],
        ["Kafka's consumer", "% events/s", "perSecond.Kafka, consume"],
        ["Kafka's producer at the Kafka port, with keys", "% events/s, with %2 times the node's CPU time of `appendAll`", "perSecond.Kafka port, produce with keys", "port.port-produce.cpu"],
        ["the same producer at Kafka", "% events/s", "perSecond.Kafka, produce with keys"],
        ["Kafka's producer at the Kafka port, with keys and its default batches of 16 KiB", "% events/s, with %2 times the node's CPU time of `appendAll`", "perSecond.Kafka port, produce small batches", "port.port-small.cpu"],
        ["the same producer at Kafka", "% events/s", "perSecond.Kafka, produce small batches"],
        ["Kafka's consumer at the Kafka port, with keys", "% events/s, with %2 times the node's CPU time of `read`", "perSecond.Kafka port, consume with keys", "port.port-fetch.cpu"],
        ["the same consumer at Kafka", "% events/s", "perSecond.Kafka, consume with keys"],
        ["Kafka's producer at the Kafka port, one event at a time", "% events/s, %2 times the rate of a Java program over HTTP", "perSecond.Kafka port, wait for each record", "port.port-one.rate"],
      ],
    },
    ledger: {
      title: "The Kafka port's ledger",
      setup: "The ledger numbers 10.5 million events of 200 bytes from memory, and writes its pages to the disk. The change of the memory counts from the first million events, and leaves out the cache of pages.",
      rows: [
        ledgerRow("one event in each batch, as from one append every 3 s for a year", "single"),
        ledgerRow("600 events in each batch, in one partition", "bulk"),
        ledgerRow("12 keys in each batch, in 64 partitions", "keyed"),
      ],
    },
    topics: {
      title: "Appending, compared with NATS JetStream",
      setup: "Each event has 200 bytes, and is confirmed when the writer and a keeper have stored it. JetStream runs as one server.",
      rows: [
        ["one `append` at a time", "% events/s, %2 times JetStream's rate", "rates.append, one copy, 1 in flight", "ratios.append, one copy, 1 in flight"],
        ["64 concurrent calls of `append`", "% events/s, %2 times JetStream's rate", "rates.append, one copy, 64 in flight", "ratios.append, one copy, 64 in flight"],
        ["time from `append` until a live reader at the keeper has the event", "% ms p50, %2 ms p99", "arrivalMs.p50", "arrivalMs.p99"],
      ],
    },
    groups: {
      title: "Groups",
      rows: [
        ["throughput of a group with two workers", "% events/s", "perSecond"],
        ["the same with version {release}", "% events/s", "releasePerSecond"],
        ["one worker with default options, at a round trip of 60 ms", "% events/s", "farPerSecond"],
        ["the same distant worker with version {release}", "% events/s", "releaseFarPerSecond"],
      ],
    },
    delays: {
      title: "A million delayed jobs",
      setup: "The jobs have 100 bytes, and random due times within a day. The comparison is a keeper with as many ordinary events, which its group has skipped. Unless a row says otherwise, the peaks are taken after both groups have run 120,000 other jobs.",
      rows: [
        ["growth of the peak resident memory from storing ordinary events; what the delays add to that", "% MB; %2 MB", "plainGrowthMB", "moreStoredMB"],
        ["peak resident memory of the keeper; more than in the comparison", "% MB; %2 MB", "peakMB", "moreMB"],
        ["memory in use after a garbage collection, more than in the comparison", "% MB", "moreLiveMB"],
        ["throughput of the group's other jobs; the same in the comparison", "% events/s; %2 events/s", "perSecond", "plainPerSecond"],
        ["from a job's due time to its start, median and worst", "% ms; %2 ms", "medianLateMs", "mostLateMs"],
        ["from a restart of the only keeper to the next delayed job", "% ms", "restartMs"],
        ["processor time of the keeper until then", "% ms", "restartCpuMs"],
      ],
    },
    "idle-groups": {
      title: "Idle groups",
      rows: [
        ["memory that a keeper holds for an idle group, after garbage collection", "% kB", "heldKB"],
        ["the same with version {release}", "% kB", "releaseHeldKB"],
        ["growth of the keeper's resident memory for each idle group", "% kB", "residentKB"],
        ["the same growth with version {release}", "% kB", "releaseResidentKB"],
      ],
    },
    memory: {
      title: "A keeper's memory",
      setup: "Each row shows this version and then version {release}. For the compaction, a writer gives 100,000 keys three values each, and then pushes this backlog to a new keeper. For the topics, five writers append one event to each of 2,000 topics. The memory of a topic is the growth of the keeper's process since its start, divided by its topics.",
      rows: [
        ["peak resident memory while compacting keys that were written in bulk", "% MB; %2 MB", "this.bulk.peakMB", "beside.bulk.peakMB"],
        ["the same with one batch for each value", "% MB; %2 MB", "this.single.peakMB", "beside.single.peakMB"],
        ["topics that the keeper takes", "%; %2", "this.topics.count", "beside.topics.count"],
        ["resident memory of a topic, right after the last append", "% kB; %2 kB", "this.topics.peakKB", "beside.topics.peakKB"],
        ["resident memory of a topic at rest", "% kB; %2 kB", "this.topics.restKB", "beside.topics.restKB"],
        ["of which the JavaScript heap and buffers", "% kB; %2 kB", "this.topics.heapKB", "beside.topics.heapKB"],
      ],
    },
    keeper: {
      title: "A busy keeper",
      setup: "This benchmark shows whether one tenant of a keeper slows down another. One linked mesh appends an event and waits for the keeper's confirmation, while a second linked mesh floods the keeper with events.",
      rows: [
        ["CPU time for each event, at 1,000 events a second", "% µs", "busy.microsecondsPerEvent"],
        ["confirmation without a flood", "% ms p50, %2 ms p99", "tenants.alone.p50Ms", "tenants.alone.p99Ms"],
        ["confirmation while this keeper is flooded", "% ms p50, %2 ms p99", "tenants.flooded.p50Ms", "tenants.flooded.p99Ms"],
        ["confirmation while another keeper on the same disk is flooded", "% ms p50, %2 ms p99", "tenants.floodElsewhere.p50Ms", "tenants.floodElsewhere.p99Ms"],
        ["confirmation while this keeper limits the flood to 500 events of 20 kB a second", "% ms p50, %2 ms p99", "tenants.limited.p50Ms", "tenants.limited.p99Ms"],
      ],
    },
    age: {
      title: "Long histories",
      setup: "The baseline keeper has 2 million events of 200 bytes with 300 keys, from 300 writers that have restarted 100 times each. The baseline writer has 10,000 events and 100 restarts. The benchmark then makes one of these numbers ten times as large. Each factor is the cost with the larger number, divided by the cost of the baseline. The logs are in the page cache. A keeper's start grows with writers and restarts, because the keeper reads and compares lists of all incarnations of its writers.",
      rows: [
        ageRow("keeper", "the keeper's memory after its start", "MB", "memoryMB"),
        ageRow("keeper", "time from the keeper's start until it answers a read", "ms", "startMs"),
        ageRow("keeper", "a read with `last: 10`", "ms", "last10Ms"),
        ageRow("keeper", "a read with `since` that returns 1,000 events", "ms", "sinceMs"),
        ageRow("keeper", "reading the newest event of an active key from another node", "ms", "activeKeyMs"),
        ageRow("keeper", "reading the newest event of a key that occurs only at the start of the log", "ms", "silentKeyMs"),
        ["data that the keeper reads to find that old key among 20 million events", "% kB at first, %2 kB in later calls", "keeper.events.costs.silentKeyFirstReadKB", "keeper.events.costs.silentKeyReadKB"],
        ageRow("box", "the writer's memory after its start", "MB", "memoryMB"),
        ageRow("box", "time from the writer's start until it answers a read", "ms", "startMs"),
        ageRow("box", "one `append` with `copies: 1` after a pause", "ms", "appendMs"),
      ],
    },
    archive: {
      title: "Archives",
      setup: "The bucket is in memory, and delays each answer by 50 ms.",
      rows: [
        ["time until a keeper with an empty disk is ready", "% ms with #2 objects in the bucket", "history.readyMs", "history.objects"],
        ["reading archived history from another node", "% events/s", "history.eventsPerSecond"],
        ["p99 of `append` with `copies: 1`", "% ms with an archive, %2 ms without an archive", "append.archived.p99Ms", "append.plain.p99Ms"],
        ["archiving the events of a writer at full speed", "% events/s, while the keeper stores %2 events/s", "backlog.archivedPerSecond", "backlog.storedPerSecond"],
      ],
    },
    compression: {
      title: "Compression",
      setup: "A keeper sends JSON events of about 230 bytes to a reader in compressed frames.",
      rows: [
        ["reading at full speed", "% events/s, with %2 bytes for each event", "this.eventsPerSecond", "this.bytesPerEvent"],
        ["the keeper's CPU time for each event", "% ns, of which %2 ns on the JavaScript thread", "this.cpuNs", "this.threadNs"],
        ["p99 of `append` with `copies: 1` during a read of 50,000 events/s", "% ms", "this.appendP99Ms"],
      ],
    },
    nats: {
      title: "NATS JetStream",
      rows: [
        ["copying events of 200 bytes into a stream with a sink", "% events/s, with at most %2 MB of memory", "sinkPerSecond", "sinkPeakMb"],
        ["publishing 200 bytes without headers with `nats bench js pub async`", "% messages/s", "publishPerSecond"],
        ["copying the sink's stream into a topic with a source", "% events/s, with at most %2 MB of memory", "sourcePerSecond", "sourcePeakMb"],
        ["reading 200 bytes without storing them with `nats bench js ordered`", "% messages/s", "consumePerSecond"],
      ],
    },
    parquet: {
      title: "Parquet",
      rows: [
        ["copying events of 200 bytes into Parquet files with a sink", "% events/s, with at most %2 MB of memory", "perSecond", "peakMb"],
        ["converting the same rows from a file of JSON Lines with DuckDB's `COPY`", "% rows/s", "copyPerSecond"],
      ],
    },
    sink: {
      title: "PostgreSQL",
      rows: [
        ["copying events of 200 bytes into PostgreSQL with a sink", "% rows/s", "perSecond"],
        ["loading the same rows from a file with PostgreSQL's binary `COPY`", "% rows/s", "copyPerSecond"],
      ],
    },
  },
  "Clients, devices and sites": {
    clients: {
      title: "HTTP clients",
      setup: "Each event has 200 bytes, and is on the disk before the node answers.",
      rows: [
        ["appending one event at a time", "% events/s, %2 times the rate of a plain `node:http` server that also syncs", "rates.POST /topics", "ofPlain"],
        ["appending one event at a time from Python, with `requests`", "% events/s, %2 times the rate of JetStream's Python client", "rates.POST /topics, from Python", "ofJetStream"],
        ["the same with `http.client`", "%2 events/s, % times the rate of JetStream's Python client", "httpClientOfJetStream", "rates.POST /topics, from Python's standard library"],
        ["the same with a bare socket", "%2 events/s, % times the rate of JetStream's Python client", "socketOfJetStream", "rates.POST /topics, from a bare socket"],
        ["appending 1,000 lines in each request, with `http.client`", "%2 events/s, with % µs of the node's CPU time for each event", "cpuUs.POST /topics, 1000 lines at once.server", "rates.POST /topics, 1000 lines at once"],
        pythonCpuRow("`requests`", "the node", "POST /topics, from Python"),
        pythonCpuRow("`http.client`", "the node", "POST /topics, from Python's standard library"),
        pythonCpuRow("a bare socket", "the node", "POST /topics, from a bare socket"),
        pythonCpuRow("`nats-py`", "JetStream", "JetStream, from Python"),
        ["reading", "% events/s", "readPerSecond"],
        ["p99 of a node's calls while 1,000 slow or idle clients are connected", "% times the p99 without these clients", "slowClients"],
      ],
    },
    mqtt: {
      title: "MQTT clients",
      setup: "Each message has 100 bytes and QoS 1. The hub stores a message before it sends the PUBACK, while Mosquitto confirms from memory.",
      rows: [
        ["publishing on one connection", "% messages/s, %2 times Mosquitto's rate", "perSecond.node.1", "ratios.1"],
        ["publishing on ten connections", "% messages/s, %2 times Mosquitto's rate", "perSecond.node.10", "ratios.10"],
        ["time from one client to another", "% ms p50, %2 ms p99", "arrivalMs.node.p50", "arrivalMs.node.p99"],
        ["cost of 1,000 idle clients", "% core in total, %2 kB (PSS) for each client", "idle.cores", "idle.kBEach"],
      ],
    },
    wire: {
      title: "Network traffic",
      setup: "These figures count whole IP packets in both directions, as a metered connection would bill them. Except in the meshes of 6 and 18 nodes, the measured device is behind a NAT and has a round trip of 60 ms. A reading has 200 bytes.",
      rows: [
        ["an idle member of a closed mesh of 6 nodes", "% B/s in %2 packets/s, or %3 GB a month", "6.bytesPerSecond", "6.packetsPerSecond", "6.GBPerMonth"],
        ["an idle member of a closed mesh of 18 nodes", "% B/s in %2 packets/s, or %3 GB a month", "18.bytesPerSecond", "18.packetsPerSecond", "18.GBPerMonth"],
        ["an idle member of a mesh of 5 nodes", "% B/s, or %2 MB a month", "member.bytesPerSecond", "member.MBPerMonth"],
        ["an idle leaf that follows a table", "% MB a month", "leafIdle.MBPerMonth"],
        ["the same leaf without the native library", "% MB a month", "leafWithoutNative.MBPerMonth"],
        ["the same leaf with the native library, but through a relay, because its carrier blocks UDP", "% MB a month", "leafRelayed.MBPerMonth"],
        ["a leaf that appends a reading every 10 s", "% MB a month", "leafReadings.MBPerMonth"],
        ["a leaf that sends these readings once a minute (`sendEveryMs: 60_000`)", "% MB a month", "leafGathered.MBPerMonth"],
        ["a leaf that delivers a backlog, with one reading in each batch", "% MB for #2 readings", "leafBacklog.MB", "backlog"],
        ["an idle client of Mosquitto", "% MB a month", "mqttIdle.MBPerMonth"],
        ["a client of Mosquitto that publishes a reading every 10 s", "% MB a month", "mqttReadings.MBPerMonth"],
        ["a client of Mosquitto that delivers the same backlog", "% MB", "mqttBacklog.MB"],
      ],
    },
    leaves: {
      title: "What leaves cost their keeper",
      setup: "Each leaf appends a reading of 200 bytes every 10 s.",
      rows: [
        ["memory (RSS) and CPU without leaves", "% MB and %2 core", "alone.rssMB", "alone.cores"],
        ["memory and CPU with leaves", "%2 MB and %3 core for #1 leaves", "leaves", "serving.rssMB", "serving.cores"],
        ["linear extrapolation of these two rows (not measured)", "%2 MB and %3 core for #1 leaves", "extrapolated.leaves", "extrapolated.rssMB", "extrapolated.cores"],
      ],
    },
    card: {
      title: "Wear of an SD card",
      setup: "These figures are the bytes written to an ext4 device for each message of 200 bytes. The MQTT hub gets ten messages a second with QoS 0, and the leaf appends a reading every 10 s.",
      rows: [
        ["a keeper that appends one event after another", "% B; flushes for each event: %2", "eachAppend.bytes", "eachAppend.flushes"],
        ["a hub, for an ordinary message", "% B", "bytesEach.plain"],
        ["a hub, for a retained message", "% B", "bytesEach.retained"],
        ["a leaf that syncs each reading at once", "% B", "leafBytesEach.eachAppend"],
        ["a leaf with `syncEveryMs: 60_000`", "% B", "leafBytesEach.eachMinute"],
        ["a leaf with `syncEveryMs: 60_000` and the mount option `commit=60`", "% B", "leafBytesEach.eachMinuteLateCommit"],
      ],
    },
    overview: {
      title: "The console's overview",
      setup: "One keeper has the roster and three topics. The running sites are its leaves, and the other sites are declared writers that are offline.",
      rows: [
        ["sites in the roster", "%, of which %2 are online", "listed", "online"],
        ["time until a new browser shows the overview", "% ms p50, at most %2 ms", "shownP50Ms", "shownMaxMs"],
        ["the keeper's CPU without a console, and with an open page", "% and %2 cores", "closedCores", "openCores"],
        ["the keeper's CPU time for asking all leaves, once an hour", "% s", "roundSeconds"],
        ["what an open page costs the keeper, over an hour", "% cores", "pageCores"],
      ],
    },
    sites: {
      title: "The roster of sites",
      setup: "3,000 sites come and go for one simulated day.",
      rows: [
        ["records written to the roster", "%", "recordsWritten"],
        ["largest size of the roster's log", "% B", "largestLogBytes"],
        ["time from the keeper's start until it has listed all sites", "% ms", "firstListMs"],
        ["time to list all sites from another node", "% ms", "listMs"],
        ["IP traffic of one request for a watermark, on an open connection", "% B", "questionBytes"],
      ],
    },
  },
  "Requests and streams": {
    request: {
      title: "Requests",
      rows: [
        ["round trip of a traced request of 200 bytes", "% ms p50, %2 ms p99", "traced.p50Ms", "traced.p99Ms"],
        ["round trip of a node's first request to another mesh", "% ms p50, %2 ms p99", "firstCallToMesh.p50Ms", "firstCallToMesh.p99Ms"],
        ["throughput of 64 concurrent requests", "% requests/s with tracing, %2 without tracing", "traced.pipelinedPerSecond", "unsampled.pipelinedPerSecond"],
      ],
    },
    transport: {
      title: "The transport, compared with js-libp2p and TLS",
      rows: [
        ["round trip of a traced request of 200 bytes, if js-libp2p uses one stream for all requests", "% times js-libp2p's p50, %2 times its p99", "requestP50.ratioTo.libp2p.median", "requestP99.ratioTo.libp2p.median"],
        ["round trip of that request, if js-libp2p opens a stream for each request", "% times js-libp2p's p50, %2 times its p99", "requestP50.ratioTo.libp2p-requests.median", "requestP99.ratioTo.libp2p-requests.median"],
        ["throughput of 64 concurrent requests without tracing", "% times js-libp2p's rate", "pipelined.ratioTo.libp2p.median"],
        ["bulk data on one stream", "% MB/s, %2 times js-libp2p's rate, %3 times the rate of `node:tls`", "bulk.native", "bulk.ratioTo.libp2p.median", "bulk.ratioTo.tls.median"],
        ["CPU time for bulk data", "% times the CPU time of `node:tls`", "bulkCpu.ratioTo.tls.median"],
        ["bulk data on one stream with iroh's npm package instead of the native library", "% MB/s", "bulk.npm"],
        ["median round trip of a request", "% ms with iroh's npm package, %2 ms with the native library", "requestP50.npm", "requestP50.native"],
      ],
    },
    messages: {
      title: "Publishing and failover",
      rows: [
        ["time from `publish` until all 18 subscribers have the message", "% ms p50, %2 ms p99", "topics.p50Ms", "topics.p99Ms"],
        ["idempotent requests while one of two workers is killed", "#1 answered, #2 failed", "failover.done", "failover.failed"],
      ],
    },
    relay: {
      title: "Relays",
      rows: [
        ["throughput with 2 clients", "% MB/s, at %2 ms of CPU time per MB", "clients.2.MBPerSecond", "clients.2.cpuMsPerMB"],
        ["throughput with 200 clients", "% MB/s, at %2 ms of CPU time per MB", "clients.200.MBPerSecond", "clients.200.cpuMsPerMB"],
        ["the relay's memory for each idle client", "% kB of objects, %2 kB RSS", "idleClientKB", "idleClientRssKB"],
      ],
    },
  },
  "Nodes and meshes": {
    boot: {
      title: "Starting a node",
      rows: [
        ["time to start a single node", "% ms p50", "p50Ms"],
      ],
    },
    service: SERVICE,
    idle: {
      title: "Idle nodes",
      rows: [
        ["time from `mesh up` until its 18 nodes know each other", "% ms", "convergedMs"],
        ["memory of a node's process", "% MB PSS on average, %2 MB RSS at most", "pssMBMean", "rssMBMax"],
        ["CPU of an idle node", "% core on average, %2 at most", "idleCoresMean", "idleCoresMax"],
        ["connections that an idle node opens", "% a minute", "connectionsOpenedPerMinuteMean"],
        ["CPU of a node with 64 idle topics", "% core, against %2 without topics", "topics.with.cores", "topics.without.cores"],
        ["memory (PSS) of a node with 64 idle topics", "% MB, against %2 MB without topics", "topics.with.pssMB", "topics.without.pssMB"],
        ["payload of a node with 64 idle topics", "% B/s, against %2 B/s without topics", "topics.with.bytesPerSecond", "topics.without.bytesPerSecond"],
      ],
    },
    change: {
      title: "A node leaves",
      rows: [
        ["time until all other nodes know that a node has left", "% ms p50, %2 ms p99", "everywhereP50Ms", "everywhereP99Ms"],
      ],
    },
    closing: {
      title: "Closing a node",
      rows: [
        ["duration of `close()` while a neighbour is frozen", "% ms at most", "nodeClosedMs"],
      ],
    },
    membership: {
      title: "A node dies",
      rows: [
        ["time until another node removes a killed node from its directory", "% ms p50, %2 ms p99, %3 ms at most in #4 kills", "kill.p50Ms", "kill.p99Ms", "kill.maxMs", "kill.kills"],
        ["nodes that were wrongly declared dead during freezes of 2 s", "#1", "freeze.falseDeaths"],
      ],
    },
    lifecycle: {
      title: "Stopping and recovering",
      rows: [
        ["time until all processes have ended after `mesh up` is stopped or killed", "% ms at most", "endedMs"],
        ["time until a killed console runs again", "% ms at most", "consoleBackMs"],
        ["time until a restarted node is in every directory", "% ms at most", "restartMs"],
        ["time until the halves of a split network are one mesh again", "% ms", "healedMs"],
      ],
    },
    nodes: {
      title: "Many nodes in a few processes",
      setup: "The nodes share four processes, and all join through one seed node. One of these processes is then killed.",
      rows: [
        ["time until the nodes form one mesh", "%2 ms for #1 nodes", "nodes", "convergedMs"],
        ["memory of each additional node in a process", "% MB", "furtherNodeMB"],
        ["time until the survivors know that a quarter of the nodes has died", "% ms p50, %2 ms at most", "droppedP50Ms", "droppedMaxMs"],
      ],
    },
    admission: {
      title: "Closed meshes",
      rows: [
        ["time until a revoked node has no connection and is in no directory", "% ms p50, %2 ms p99", "revoked.p50Ms", "revoked.p99Ms"],
        ["time until a new node is in every directory", "% ms with a ticket, %2 ms in an open mesh", "start.ticketP50Ms", "start.openP50Ms"],
        ["cost of an idle node in a closed mesh", "% times the payload and %2 times the CPU of a node in an open mesh", "idle.bytesRatio", "idle.coresRatio"],
        ["time for a member to connect while nodes without a pass also try to connect", "% ms at most, at %2 such attempts a second", "strangers.memberDialMaxMs", "strangers.perSecond"],
      ],
    },
    strangers: {
      title: "Unknown peers",
      setup: "The measured process runs only a node's transport. The peers connect and leave one after another, each with a new key.",
      rows: [
        ["memory (RSS) while unknown peers connect and leave", "% MB after half of the peers, %2 MB after all #3", "rssHalfwayMB", "rssAfterMB", "strangers"],
      ],
    },
    entrances: {
      title: "Floods",
      setup: "One user floods each route and operation of a node with its most costly inputs. The node has a memory budget of 512 MiB. [Testing](../internals/testing.md#every-entrance) describes the floods and their limits.",
      rows: [
        ["longest turn of the event loop, without garbage collections", "% ms of CPU time, in #2 kinds of floods", "longestTurnMs", "rows"],
        ["largest growth of the heap and the buffers", "% MiB", "mostGrowthMiB"],
      ],
    },
    backbone: {
      title: "Linked meshes",
      setup: "A node that offers something to a linked mesh greets that mesh about once a minute, so that the other mesh learns its address. Idle links therefore cause some traffic.",
      rows: [
        ["time until guests lose access after their link has ended", "% ms p50, %2 ms p99", "unlinked.p50Ms", "unlinked.p99Ms"],
        ["time until another mesh refuses a revoked node", "% ms p50, %2 ms p99", "removed.p50Ms", "removed.p99Ms"],
        ["cost of 16 links for an idle node", "% B/s of payload, %2 connections", "idleLinks.bytesPerSecond", "idleLinks.connections"],
        ["cost of a speaker in a backbone of 100 meshes", "% B/s of payload, %2 core", "speaker.bytesPerSecond", "speaker.cores"],
        ["time until all directories have removed a killed speaker", "% ms on average, %2 ms at most", "dead.meanMs", "dead.maxMs"],
      ],
    },
    console: {
      title: "The console",
      rows: [
        ["CPU of the console with 18 nodes", "% core with the page closed, %2 with the page open", "consoleCoresUnseen", "consoleCoresWithPage"],
        ["time until the page shows an event", "% ms p50, %2 ms p99", "eventToPageP50Ms", "eventToPageP99Ms"],
        ["time from killing a node on the page until the page shows its death", "% ms p50, %2 ms at most", "killToPageP50Ms", "killToPageMaxMs"],
        ["time until the page first shows a map of 1,000 synthetic members", "% ms", "firstViewMedianMs"],
        ["frame rate while that map is dragged", "% frames/s p50, %2 in the slowest twentieth of the frames", "fpsP50", "fpsP5"],
      ],
    },
    parts: {
      title: "Parts of a node",
      setup: "Signatures and hashes cover 200 bytes. Loading and opening are measured in a new process, as the time and the growth of its RSS. Each of these figures is the median of five rounds.",
      rows: [
        ["opening a table with values of 200 bytes, at its keeper", "%2 ms and %3 MB for #1 keys", "table.keys", "table.ms", "table.MB"],
        ["one signature check", "% µs with the native library, %2 µs with `node:crypto`", "signatureUs.native", "signatureUs.crypto"],
        ["one BLAKE3 hash", "% µs with `hash-wasm`, %2 µs with the plain JavaScript of `@noble/hashes`", "hashUs.wasm", "hashUs.script"],
        ["loading the library", "% ms and %2 MB as a bundle, %3 ms and %4 MB as modules", "bundle.ms", "bundle.MB", "modules.ms", "modules.MB"],
        ["loading `zod`", "% ms and %2 MB", "zod.ms", "zod.MB"],
        ["the statistics of an idle node with one peer, sent every second", "% B as a merge patch, %2 B as a whole document", "statsBytes.patch", "statsBytes.whole"],
      ],
    },
  },
};

/**
 * Labels for the limits and goals whose ids are not clear outside their benchmark.
 * @type {Record<string, string>}
 */
export const TARGETS = {
  "change seen everywhere ≤ 25 ms (p50)": "all nodes know within 25 ms that a node has left (p50)",
  "1,000 strangers a second": "the benchmark reaches 1,000 connection attempts a second by nodes without a pass",
  "published → all subscribers ≤ 10 ms (p50)": "a published message reaches all subscribers within 10 ms (p50)",
  "one copy, 64 in flight ≥ 4 × JetStream":
    "64 concurrent appends with a copy at a keeper reach 4 times JetStream's rate",
  ...KAFKA_TARGETS,
  "append with copies: 1 takes ≤ 1.1 × as long with an archive (p99)":
    "`append` with `copies: 1` takes at most 1.1 times as long with an archive as without an archive (p99)",
  "a linked mesh waits ≤ 2 × as long for a keeper that limits the flood of another one (p99)":
    "a confirmation takes at most twice as long during a limited flood as without a flood (p99)",
  "connected ≤ 1 s": "two nodes behind NATs connect within 1 s",
  "boot ≤ 400 ms (median)": "a node starts within 400 ms (p50)",
  "idle CPU per node ≤ 0.003 core (mean)": "an idle node uses at most 0.003 core on average",
  "silent topics cost no idle CPU (≤ 1.05 ×)": "topics without events raise an idle node's CPU load by at most 5 %",
  "idle traffic of a closed mesh ≤ 1.15 × that of an open one":
    "an idle node has at most 15 % more payload in a closed mesh than in an open mesh",
  "idle CPU of a closed mesh ≤ 1.05 × that of an open one":
    "an idle node uses at most 5 % more CPU in a closed mesh than in an open mesh",
  "a keeper with 10 × the restarts (start until a read answers, ms): a cost grows at most by the factor 2":
    "a keeper's start takes at most twice as long if its writers have restarted ten times as often",
  "a speaker's CPU with 100 meshes ≤ 0.003 core": "a speaker in a backbone of 100 meshes uses at most 0.003 core",
  "nearby workers reach ≥ 0.95 × 0.5.0": "workers on the keeper's machine reach 0.95 times the rate of version 0.5.0",
  "18 nodes, page open: console ≤ 0.03 core": "the console of 18 nodes uses at most 0.03 core while its page is open",
  "1000 members: first view ≤ 1.5 s": "the console's page shows 1,000 members within 1.5 s",
  "an event of one of many sensors ≤ 0.6 × 957e41d9":
    "an event from one of many sensors takes at most 0.6 times the CPU time that it took in version 0.3",
  "a compacting keeper peaks at ≤ 150 MB (bulk)":
    "a compacting keeper needs at most 150 MB for events that arrive in bulk",
  "a compacting keeper peaks at ≤ 150 MB (single)":
    "a compacting keeper needs at most 150 MB for events that arrive one by one",
  "a topic takes ≤ 50 kB of resident memory at the peak (topics)": "a topic takes at most 50 kB of RSS at the peak",
  "byte stream ≥ 0.9 × the native library": "a byte stream reaches 0.9 times the rate of the native library alone",
  "a further node in one process ≤ 3 MB": "each further node in one process takes at most 3 MB",
  "memory of an idle client ≤ 10 kB": "an idle client takes at most 10 kB of a relay's memory",
  "idle node: RSS ≤ 1 × fc2857f": "an idle node has no more RSS than it had in the first release (`fc2857f`)",
};
