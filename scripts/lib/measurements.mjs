/**
 * docs/measurements.md, from the report of `npm run bench -- all`. Each row names figures of the report by their paths; `%` in a text is the
 * value of the first path, and `%2` that of the second one.
 */
const ROWS = {
  boot: [["a node boots alone: median", "% ms", "p50Ms"]],
  idle: [
    ["18 nodes converge after `mesh up` starts", "% ms", "convergedMs"],
    ["memory of a node's process: mean PSS, highest RSS", "% and %2 MB", "pssMBMean", "rssMBMax"],
    ["CPU of an idle node: mean, highest", "% and %2 core", "idleCoresMean", "idleCoresMax"],
    ["connections that it opens", "% a minute", "connectionsOpenedPerMinuteMean"],
    ["CPU of an idle node: 64 silent topics, none", "% and %2 core", "topics.with.cores", "topics.without.cores"],
    ["the same: memory (PSS)", "% and %2 MB", "topics.with.pssMB", "topics.without.pssMB"],
    ["the same: payload", "% and %2 B/s", "topics.with.bytesPerSecond", "topics.without.bytesPerSecond"],
  ],
  archive: [
    ["an empty keeper is ready, 50 ms from its bucket", "% ms with %2 objects", "history.readyMs", "history.objects"],
    ["another node reads history from full objects", "% events/s", "history.eventsPerSecond"],
    [
      "p99 of `append` with `copies: 1`: with an archive, without",
      "% and %2 ms",
      "append.archived.p99Ms",
      "append.plain.p99Ms",
    ],
  ],
  wire: [
    ...[6, 18].map((size) => [
      `IP packets of an idle node in a closed mesh of ${size}, in both directions`,
      "% B/s in %2 packets a second, %3 GB a month",
      ...["bytesPerSecond", "packetsPerSecond", "GBPerMonth"].map((figure) => `${size}.${figure}`),
    ]),
    [
      "behind a NAT, with a round trip of 60 ms: an idle member of a mesh of 5",
      "% B/s, %2 MB a month",
      "member.bytesPerSecond",
      "member.MBPerMonth",
    ],
    ["an idle leaf that follows a table", "% MB a month", "leafIdle.MBPerMonth"],
    ["a leaf with a reading of 200 B every 10 s", "% MB a month", "leafReadings.MBPerMonth"],
    ["the same with `sendEveryMs: 60_000`", "% MB a month", "leafGathered.MBPerMonth"],
    ["a leaf delivers a backlog, with one reading in each batch", "% MB for %2 readings", "leafBacklog.MB", "backlog"],
    ["an idle client of Mosquitto", "% MB a month", "mqttIdle.MBPerMonth"],
    ["a client of Mosquitto with a reading every 10 s", "% MB a month", "mqttReadings.MBPerMonth"],
    ["a client of Mosquitto delivers the backlog", "% MB", "mqttBacklog.MB"],
  ],
  leaves: [
    ["a keeper without leaves: memory (RSS), CPU", "% MB, %2 core", "alone.rssMB", "alone.cores"],
    [
      "with leaves that each append a reading of 200 B every 10 s",
      "% leaves: %2 MB, %3 core",
      "leaves",
      "serving.rssMB",
      "serving.cores",
    ],
    [
      "extrapolated linearly from these two rows, not measured",
      "% leaves: %2 MB, %3 core",
      "extrapolated.leaves",
      "extrapolated.rssMB",
      "extrapolated.cores",
    ],
  ],
  request: [
    ["request and response of 200 B, traced: p50, p99", "% and %2 ms", "traced.p50Ms", "traced.p99Ms"],
    [
      "a node's first request to another mesh: p50, p99",
      "% and %2 ms",
      "firstCallToMesh.p50Ms",
      "firstCallToMesh.p99Ms",
    ],
    [
      "64 requests in flight, traced and unsampled",
      "% and %2 a second",
      "traced.pipelinedPerSecond",
      "unsampled.pipelinedPerSecond",
    ],
  ],
  change: [
    ["every other node knows that a node has left: p50, p99", "% and %2 ms", "everywhereP50Ms", "everywhereP99Ms"],
  ],
  admission: [
    [
      "a revoked node has no connection and is in no directory: p50, p99",
      "% and %2 ms",
      "revoked.p50Ms",
      "revoked.p99Ms",
    ],
    [
      "a new node is in every directory: with a ticket, in an open mesh",
      "% and %2 ms",
      "start.ticketP50Ms",
      "start.openP50Ms",
    ],
    ["idle node of a closed mesh ÷ open mesh: payload, CPU", "% and %2", "idle.bytesRatio", "idle.coresRatio"],
    [
      "a member connects while strangers do so, too: slowest",
      "% ms at %2 strangers a second",
      "strangers.memberDialMaxMs",
      "strangers.perSecond",
    ],
  ],
  backbone: [
    ["the guests of an ended link are out: p50, p99", "% and %2 ms", "unlinked.p50Ms", "unlinked.p99Ms"],
    ["another mesh refuses a removed node: p50, p99", "% and %2 ms", "removed.p50Ms", "removed.p99Ms"],
    [
      "an idle node that may call 16 other meshes: payload, connections",
      "% B/s, %2",
      "idleLinks.bytesPerSecond",
      "idleLinks.connections",
    ],
    [
      "a speaker in a backbone of 100 meshes: payload, CPU",
      "% B/s, %2 core",
      "speaker.bytesPerSecond",
      "speaker.cores",
    ],
    ["a killed speaker is out of all directories: mean, slowest", "% and %2 ms", "dead.meanMs", "dead.maxMs"],
  ],
  closing: [["`close()` of a node with a frozen neighbour: slowest", "% ms", "nodeClosedMs"]],
  lifecycle: [
    ["all processes end after `mesh up` is stopped or killed: slowest", "% ms", "endedMs"],
    ["a killed console is back: slowest", "% ms", "consoleBackMs"],
    ["a restarted node is in every directory: slowest", "% ms", "restartMs"],
    ["two halves of a split network are one mesh again", "% ms", "healedMs"],
  ],
  membership: [
    [
      "a survivor's directory drops a killed node: p50, p99, slowest",
      "%, %2 and %3 ms in %4 kills",
      "kill.p50Ms",
      "kill.p99Ms",
      "kill.maxMs",
      "kill.kills",
    ],
    ["running nodes that were declared dead, with freezes of 2 s", "%", "freeze.falseDeaths"],
  ],
  nodes: [
    ["nodes in few processes, until they are one mesh", "% nodes, %2 ms", "nodes", "convergedMs"],
    ["memory of a further node in a process", "% MB", "furtherNodeMB"],
    [
      "a process with a quarter of them dies, until all have heard: p50, slowest",
      "% and %2 ms",
      "droppedP50Ms",
      "droppedMaxMs",
    ],
  ],
  console: [
    [
      "CPU of the console with 18 nodes: page closed, page open",
      "% and %2 core",
      "consoleCoresUnseen",
      "consoleCoresWithPage",
    ],
    ["the page has painted an event: p50, p99", "% and %2 ms", "eventToPageP50Ms", "eventToPageP99Ms"],
    [
      "the page shows that a node was killed by its button: p50, slowest",
      "% and %2 ms",
      "killToPageP50Ms",
      "killToPageMaxMs",
    ],
    ["first view of 1,000 synthetic members", "% ms", "firstViewMedianMs"],
    ["frames while dragging it: median, slowest twentieth", "% and %2 a second", "fpsP50", "fpsP5"],
  ],
  relay: [
    ["a relay with 2 clients: throughput, CPU", "% MB/s, %2 ms/MB", "clients.2.MBPerSecond", "clients.2.cpuMsPerMB"],
    ["with 200 clients", "% MB/s, %2 ms/MB", "clients.200.MBPerSecond", "clients.200.cpuMsPerMB"],
    ["memory of an idle client of a relay: objects, process", "% and %2 kB", "idleClientKB", "idleClientRssKB"],
  ],
  transport: [
    [
      "request of 200 B, traced: p50 and p99 ÷ js-libp2p with one stream for all",
      "% and %2",
      "requestP50.ratioTo.libp2p.median",
      "requestP99.ratioTo.libp2p.median",
    ],
    [
      "the same ÷ js-libp2p with a stream for each",
      "% and %2",
      "requestP50.ratioTo.libp2p-requests.median",
      "requestP99.ratioTo.libp2p-requests.median",
    ],
    ["64 requests in flight, unsampled: rate ÷ js-libp2p", "%", "pipelined.ratioTo.libp2p.median"],
    [
      "bulk data on one stream: rate; ÷ js-libp2p, ÷ `node:tls`",
      "% MB/s; %2, %3",
      "bulk.native",
      "bulk.ratioTo.libp2p.median",
      "bulk.ratioTo.tls.median",
    ],
    ["CPU for that ÷ `node:tls`", "%", "bulkCpu.ratioTo.tls.median"],
  ],
  topics: [
    [
      "events of 200 B, confirmed when writer and keeper have them: one at a time, 64 in flight",
      "% and %2/s",
      "rates.append, one copy, 1 in flight",
      "rates.append, one copy, 64 in flight",
    ],
    [
      "the same ÷ one NATS JetStream server, synced, at its fastest with or without batches",
      "% and %2",
      "ratios.append, one copy, 1 in flight",
      "ratios.append, one copy, 64 in flight",
    ],
    ["from `append` to a live reader at the keeper: p50, p99", "% and %2 ms", "arrivalMs.p50", "arrivalMs.p99"],
  ],
  age: [
    ...[
      ["a keeper's memory after its start", "MB", "memoryMB"],
      ["its start, until a read answers", "ms", "startMs"],
      ["`last: 10`", "ms", "last10Ms"],
      ["`since`, with 1,000 new events", "ms", "sinceMs"],
      ["the newest event of an active key, from another node", "ms", "activeKeyMs"],
      ["the newest event of a key that fell silent at the beginning", "ms", "silentKeyMs"],
    ].map(([what, unit, cost], at) => [
      at === 0 ? `${what}; the ratios at ten times the events, the restarts, the writers and the keys` : what,
      `% ${unit}; %2, %3, %4 and %5`,
      `keeper.usual.costs.${cost}`,
      ...["events", "restarts", "writers", "keys"].map((factor) => `keeper.${factor}.ratios.${cost}`),
    ]),
    [
      "what the keeper reads for the silent key among 20 million events: first call, later calls",
      "% and %2 kB",
      "keeper.events.costs.silentKeyFirstReadKB",
      "keeper.events.costs.silentKeyReadKB",
    ],
    ...[
      ["a box's memory after its start; the ratios at ten times the events and the restarts", "MB", "memoryMB"],
      ["its start, until a read answers", "ms", "startMs"],
      ["one `append` with a copy after a pause", "ms", "appendMs"],
    ].map(([what, unit, cost]) => [
      what,
      `% ${unit}; %2 and %3`,
      `box.usual.costs.${cost}`,
      ...["events", "restarts"].map((factor) => `box.${factor}.ratios.${cost}`),
    ]),
  ],
  kafka: [
    [
      "`appendAll`: events of 200 B a second, stored by the writer, and also by a keeper",
      "% and %2/s",
      "perSecond.appendAll",
      "perSecond.appendAll, one copy",
    ],
    [
      "the same ÷ Kafka with one broker, with a sync for each write",
      "% and %2",
      "ratios.appendAll",
      "ratios.appendAll, one copy",
    ],
    [
      "`append`, one event at a time, stored by the writer, and also by a keeper",
      "% and %2/s",
      "perSecond.one at a time",
      "perSecond.one at a time, one copy",
    ],
    ["the same ÷ Kafka with one broker", "% and %2", "ratios.one at a time", "ratios.one at a time, one copy"],
    ["`append` with 5,000 events in flight", "%/s", "perSecond.append, 5000 in flight"],
    [
      "a long history is read from a keeper in batches; the same ÷ Kafka's consumer",
      "%/s, %2",
      "perSecond.read from a keeper",
      "ratios.read from a keeper",
    ],
    ["the same history, event by event", "%/s", "perSecond.read from a keeper, one by one"],
  ],
  groups: [["events that pass through a group with two workers", "%/s", "perSecond"]],
  sink: [
    ["events of 200 B that a sink stores in PostgreSQL", "%/s", "perSecond"],
    ["the same rows by PostgreSQL's own binary `COPY` from a file", "%/s", "copyPerSecond"],
  ],
  clients: [
    ["a program appends events of 200 B over HTTP, one by one, each on disk", "%/s", "rates.POST /topics"],
    ["the same ÷ a plain `node:http` server with the same sync", "%", "ofPlain"],
    ["the same from Python ÷ NATS JetStream with its Python client", "%", "ofJetStream"],
    ["a program reads events over HTTP", "%/s", "readPerSecond"],
    ["calls of a node beside 1,000 slow or idle programs ÷ without them: p99", "%", "slowClients"],
  ],
  mqtt: [
    [
      "MQTT messages of 100 B with QoS 1, each on disk before its PUBACK: one connection, ten",
      "% and %2/s",
      "perSecond.node.1",
      "perSecond.node.10",
    ],
    ["the same ÷ Mosquitto, which confirms from memory", "% and %2", "ratios.1", "ratios.10"],
    ["a message from one MQTT client to another: p50, p99", "% and %2 ms", "arrivalMs.node.p50", "arrivalMs.node.p99"],
    ["1,000 idle MQTT clients: CPU of all, memory (PSS) of each", "% core, %2 kB", "idle.cores", "idle.kBEach"],
  ],
  card: [
    [
      "ten MQTT messages of 200 B a second with QoS 0: writes to an ext4 device for each, plain and retained",
      "% and %2 B",
      "bytesEach.plain",
      "bytesEach.retained",
    ],
    [
      "a leaf's reading of 200 B every 10 s: synced at once, with `syncEveryMs: 60_000`, and also mounted with `commit=60`",
      "%, %2 and %3 B",
      ...["eachAppend", "eachMinute", "eachMinuteLateCommit"].map((name) => `leafBytesEach.${name}`),
    ],
  ],
  sites: [
    [
      "3,000 sites come and go for a day: records written, largest size of the roster's log",
      "%, %2 B",
      "recordsWritten",
      "largestLogBytes",
    ],
    ["listing them: from the start of their keeper, and from another node", "% and %2 ms", "firstListMs", "listMs"],
    ["IP packets of one question for a watermark, on an open connection", "% B", "questionBytes"],
  ],
  keeper: [
    [
      "a keeper gets 1,000 events a second: CPU of an event, of a signature check",
      "% and %2 µs",
      "busy.microsecondsPerEvent",
      "busy.microsecondsPerSignature",
    ],
    [
      "a keeper confirms an event of a linked mesh: p50, p99",
      "% and %2 ms",
      "tenants.alone.p50Ms",
      "tenants.alone.p99Ms",
    ],
    [
      "the same while another linked mesh floods it ÷ without the flood: p50, p99",
      "% and %2",
      "tenants.ratioTo.alone.p50",
      "tenants.ratioTo.alone.p99",
    ],
    [
      "the same ÷ while it floods another keeper on this disk: p50, p99",
      "% and %2",
      "tenants.ratioTo.floodElsewhere.p50",
      "tenants.ratioTo.floodElsewhere.p99",
    ],
    [
      "the same, limited to 500 events of 20 kB a second ÷ without the flood: p50, p99",
      "% and %2",
      "tenants.limitedRatio.p50",
      "tenants.limitedRatio.p99",
    ],
  ],
  strangers: [
    [
      "memory of a node grows, while the second half of the strangers comes and goes",
      "from % to %2 MB",
      "rssHalfwayMB",
      "rssAfterMB",
    ],
  ],
};

/** `report`: as `npm run bench` writes it. `networks`: the section about meshes between networks. */
export function measurementsPage({ node, machine, measured }, networks) {
  const names = Object.keys(ROWS).filter((name) => name in measured);
  const memoryGb = Math.round(machine.ramBytes / 2 ** 30);
  return [
    "# Measurements",
    "",
    `Measured with Node ${node.slice(1)} on ${machine.cores} cores (${machine.cpu}, ${memoryGb} GB, ${machine.system.split("-")[0]}). [Soak](soak.md#reports) has long runs with faults.`,
    "",
    "| benchmark | what | measured |",
    "|---|---|---|",
    ...names.flatMap((name) =>
      ROWS[name]
        // A new row appears when its benchmark has run again.
        .filter(([, , path]) => path.split(".")[0] in measured[name].figures)
        .map(
          ([what, text, ...paths], at) =>
            `| ${at === 0 ? `\`${name}\`` : ""} | ${what} | ${filledIn(text, paths, measured[name].figures)} |`,
        ),
    ),
    "",
    "Payload is what a node counts itself. It leaves out acknowledgements and the headers of QUIC, UDP and IP, so only `wire` tells what a metered connection would bill.",
    "",
    "In `age`, a keeper of the usual size has 2 million events of 200 bytes from 300 writers, with 100 restarts each and 300 keys. A box has 10,000 events and 100 restarts. One factor grows at a time, and the logs lie in the page cache.",
    "",
    ...comparisonLines(measured),
    "",
    ...networks,
    "",
    "## Missed",
    ...missedRows([...names, "networks"], measured),
    "",
    "## Repeat",
    "`npm run bench -- all --out docs/measurements.json` repeats everything in half an hour, and a name instead of `all` one benchmark.",
    "Run nothing else meanwhile. With `--check`, a missed limit is a failure. Then `node scripts/generate-docs.mjs` writes this page.",
    "",
    ...sourceLines([...names, "networks"], measured),
    "",
  ];
}

/** How each benchmark runs the programs that it compares with. */
const COMPARISONS = {
  wire: "`mosquitto_pub` uses TLS, QoS 1 and a keep-alive of 60 s, and may have 2,000 messages in flight. All boxes run once and at the same time, each behind a NAT of its own. A month is extrapolated from a few minutes on an open connection, so it leaves out reconnections and what a leaf does hourly or daily.",
  kafka:
    "Kafka has one broker and one partition, `acks=all`, and a sync for each write, which it does not do by default. Its broker and its Java clients run throughout, and three rounds of a million events warm up both sides. It counts with the faster of two batch sizes (128 KiB, 1 MB) and of two fetch sizes (1 MiB, 8 MiB).",
  topics:
    "JetStream has `sync_interval: always`. With 64 events in flight, it counts with the fastest of single messages and atomic batches of 32 or 64, which need one sync each. Redis has `appendfsync always`; its rates are in [measurements.json](measurements.json). One round warms up all of them.",
  clients:
    "JetStream has `sync_interval: always`, and both Python programs keep one connection. One round warms up all of them.",
  mqtt: "Mosquitto stores nothing, and has `set_tcp_nodelay`. One round warms up both brokers.",
  sink: "The sink uses TLS and commits every 5,000 rows, while `COPY` commits once. Both rates vary widely on this machine: other runs gave 35,000 to 66,000 rows a second for the sink, and 62,000 to 149,000 for `COPY`.",
  transport:
    "js-libp2p uses TCP, Noise and yamux with their defaults, and `node:tls` is that of the same Node. Twenty seconds of requests warm up each of them.",
};

function comparisonLines(measured) {
  const compared = Object.entries(COMPARISONS).filter(([name]) => measured[name]?.peers !== undefined);
  const versionsOf = (name) => Object.entries(measured[name].peers).map((peer) => peer.join(" "));
  return [
    "## Comparisons",
    "The programs of a comparison take turns on one machine and share its disk. Each figure is the median of the rounds. A writer of meshwork stores an event in its own process, while the clients of the other programs send it to a server; with a keeper, the event also travels and is stored twice.",
    "",
    ...compared.map(([name, method]) => `- **\`${name}\`** ran ${versionsOf(name).join(", ")}. ${method}`),
  ];
}

export function filledIn(text, paths, figures) {
  const values = paths.map((path) => {
    const value = path.split(".").reduce((part, key) => part?.[key], figures);
    if (value === undefined) throw new Error(`the report has no figure ${path}`);
    return value.toLocaleString("en", { maximumFractionDigits: 4 });
  });
  return text.replace(/%(\d?)/g, (_, place) => values[Number(place || 1) - 1]);
}

/** One line for all benchmarks that ran on the same day and commit. */
function sourceLines(names, measured) {
  const groups = new Map();
  for (const name of names) {
    const { at, commit, cpu } = measured[name];
    const source = `${at.slice(0, 10)}, ${commit}${cpu === undefined ? "" : `, on ${cpu}`}`;
    groups.set(source, [...(groups.get(source) ?? []), `\`${name}\``]);
  }
  return [
    "Dates and commits of these figures:",
    "",
    ...[...groups].map(([source, members]) => `- ${members.join(", ")}: ${source}`),
  ];
}

function missedRows(names, measured) {
  const missed = (name, kind, list) =>
    limitsOf((list ?? []).filter(({ ok }) => !ok)).map((limit) => `- ${limit} (\`${name}\`, ${kind})`);
  const rows = names.flatMap((name) => [
    ...missed(name, "limit", measured[name].checks),
    ...missed(name, "goal", measured[name].goals),
  ]);
  return rows.length === 0 ? ["Nothing."] : rows;
}

/** Checks of one limit in several cases ("A: ≤ 1 s", "B: ≤ 1 s") become one row. */
function limitsOf(checks) {
  const byLimit = new Map();
  for (const { id } of checks) {
    const limit = id.slice(id.lastIndexOf(": ") + 1).trim();
    byLimit.set(limit, [...(byLimit.get(limit) ?? []), id]);
  }
  return [...byLimit].map(([limit, ids]) => (ids.length === 1 ? ids[0] : `${limit}, in ${ids.length} cases`));
}
