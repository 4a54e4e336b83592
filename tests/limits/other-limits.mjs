/** The limits that are not pools, each with a test that fails without it (see scripts/test-limits.mjs). */
const pathOf = (name) => `packages/${name.replace("/", "/src/")}`;
const test = (name, test) => ({ file: `${pathOf(name)}.test.ts`, test });
const edit = (name) => (from, to) => ({ in: `${pathOf(name)}.ts`, from, to });
/** Returns the rows of one limit. Each part is a list of its name, its test and its edits. */
const rows = (limit, ...parts) => parts.map(([part, test, ...remove]) => ({ limit, part, ...test, remove }));
const row = (limit, test, remove) => ({ limit, ...test, remove });
const [EACH, TOTAL] = ["for each user", "in total"];

const registry = edit("transport/connections/registry");
const setup = edit("transport/connections/peer-setup");
const reader = edit("transport/streams/stream-reader");
const relay = edit("node/relay/relay-clients");
const directory = edit("protocol/membership/directory");
const syncs = edit("protocol/peer/sync-lanes");
const probes = edit("protocol/peer/probe-lanes");
const batchAdmission = edit("log/files/batch-admission");
const growth = edit("replicator/growth-budget");
const positions = edit("log/positions/position-text");
const jobs = edit("events/groups/group-memory");
const inbox = edit("cli/inbox/stored-files");

const connections = (name) => test("transport/connections/duplicates", name);
const relayClients = (name) => test("node/relay/relay-clients", name);
const keeper = (name) => test("replicator/topic-server", name);
const decoding = (name) => test("log/positions/position-weight", name);

const PER_PEER = registry("this.#capPeer(entry);", "");
const PER_RELAY_ID = relay("own.length >= this.#limits.maxPerId", "false");
const LEAVES = connections("leaves have their own limit");
const STRANGER_RATE = relayClients("a stranger may send 256 KiB");
const NEWCOMERS = test("protocol/membership/directory", "a neighbour brings 2,000 new identities");
const SYNCS = test("protocol/peer/fair-share", "syncs");
const PROBES = test("protocol/peer/fair-share", "questions about suspects");
const GROWTH = keeper("times at once, and");
const PUSH = keeper("from a push that has added");
const JOBS = test("events/groups/group-memory", "a group holds 32 MiB");
const INBOX = test("cli/inbox/inbox", "one member fills half of an inbox");

export const OTHER_LIMITS = [
  ...rows(
    "connections of nodes",
    [EACH, connections("connections per peer is limited"), PER_PEER],
    [
      TOTAL,
      connections("the total number of connections"),
      registry("this.#leafCount >= maxConnections", "this.#leafCount >= Infinity"),
    ],
  ),
  ...rows(
    "connections of leaves",
    [EACH, LEAVES, PER_PEER],
    [TOTAL, LEAVES, registry(">= maxLeafConnections", ">= Infinity")],
  ),
  ...rows(
    "connections of nodes that have not finished the handshake",
    [
      EACH,
      test("transport/admission/pending-hellos", "one peer may have two"),
      setup(">= MAX_PER_PEER", ">= Infinity"),
    ],
    [
      TOTAL,
      test("transport/hostile", "all places for pending hellos"),
      setup("options.limits.maxPendingHellos", "Infinity"),
    ],
  ),
  row(
    "connections that redeem a ticket",
    test("transport/admission/guests", "all places are taken by guests"),
    edit("transport/admission/guests")("this.#limits.maxGuests", "Infinity"),
  ),
  row(
    "connections to `--health`",
    test("cli/process/health-server", "only the newest 16"),
    edit("cli/process/health-server")("total: MAX_CONNECTIONS", "total: Infinity"),
  ),
  row(
    "connections to the console without its token",
    test("console/security", "clients without a token do not keep out"),
    edit("console/http/server")("limits.maxConnections ?? MAX_CONNECTIONS", "Infinity"),
  ),
  ...rows(
    "connections of members to a relay",
    [EACH, test("node/relay/relay-server", "one id leaves room for the others"), PER_RELAY_ID],
    [TOTAL, relayClients("refuses further members"), relay("this.#limits.maxMembers", "Infinity")],
  ),
  ...rows(
    "connections of strangers to a relay",
    [EACH, relayClients("a stranger has four connections"), PER_RELAY_ID],
    [TOTAL, relayClients("each stranger beyond the limit"), relay("this.#limits.maxStrangers", "Infinity")],
    [
      "bytes at once",
      test("node/relay/relay-server", "no more than its allowance"),
      relay("from.allowanceBytes < bytes", "false"),
    ],
    ["bytes a second", STRANGER_RATE, relay("(strangerBytesPerSecond * sinceMs)", "Infinity")],
    ["saved bytes", STRANGER_RATE, relay("Math.min(strangerBurstBytes,", "Math.min(Infinity,")],
  ),
  row(
    "connections to a relay without a proven id",
    test("node/relay/relay-server", "connections that prove nothing"),
    edit("node/relay/relay-server")("strangers: limits.maxUnproven,", ""),
  ),
  row(
    "streams of one connection",
    test("transport/iroh/iroh-endpoint.integration", "a peer may have 1,024 streams"),
    edit("transport/link/link-rules")("STREAMS = 1024", "STREAMS = 10_000"),
  ),
  ...rows(
    "frames that have arrived only in part",
    [
      EACH,
      test("transport/hostile", "only up to the peer's limit"),
      edit("transport/connections/peer-connection")("BufferBudget(limits.peerBufferBytes", "BufferBudget(Infinity"),
    ],
    [
      "fair part",
      test("transport/streams/stream-reader", "the budget of all peers"),
      reader("<= shared.limitBytes", "<= Infinity"),
    ],
    [
      TOTAL,
      test("transport/hostile", "at most twice the common budget"),
      reader("> 2 * this.limitBytes", "> Infinity"),
    ],
  ),
  ...rows(
    "new members that a peer announces",
    ["at once", NEWCOMERS, directory("this.#newcomers.take(deliveredBy, nowMs)", "true")],
    ["a second", NEWCOMERS, directory("SECOND = 50", "SECOND = 1e9")],
  ),
  ...rows(
    "running directory syncs",
    [EACH, SYNCS, syncs("givesWay(this.#running.values(), peer)", "undefined")],
    [TOTAL, SYNCS, syncs("< MAX_SESSIONS", "< Infinity")],
  ),
  ...rows(
    "requests to check a suspected member",
    [EACH, PROBES, probes("givesWay(this.#in.values(), peer)", "undefined")],
    [TOTAL, PROBES, probes("< MAX_INBOUND", "< Infinity")],
  ),
  row(
    "running checks of members that were reported dead",
    test("protocol/membership/examinations", "Obituaries of a member in any number"),
    edit("protocol/membership/examinations")(">= MAX_EXAMINATIONS", ">= Infinity"),
  ),
  ...rows(
    "writers of one topic",
    [
      TOTAL,
      test("log/files/batch-admission", "the events of 10,000 writers"),
      batchAdmission(">= MAX_WRITERS", ">= Infinity"),
    ],
    [
      "reserved",
      keeper("the pushing node cc adds"),
      edit("replicator/topic-server")("MAX_WRITERS - OWN_PLACES", "MAX_WRITERS"),
    ],
  ),
  ...rows(
    "new branches of writers",
    ["at once", GROWTH, growth("this.#branches.take(peer, this.#clock.nowMs())", "true")],
    ["an hour", GROWTH, growth("GROWTH.branchesPerHour", "1e9")],
    ["in the log", PUSH, batchAdmission('mayGrow("branch")', "true")],
  ),
  ...rows(
    "restarts of writers",
    ["at once", GROWTH, growth("this.#incarnations.take(peer, this.#clock.nowMs())", "true")],
    ["an hour", GROWTH, growth("GROWTH.incarnationsPerHour", "1e9")],
    ["in the log", PUSH, batchAdmission('mayGrow("incarnation")', "true")],
  ),
  ...rows(
    "branches in one position",
    [
      "of one writer",
      decoding("10,001 branches of one writer"),
      positions("size >= POSITION_LIMITS.branches", "size >= Infinity"),
    ],
    [TOTAL, decoding("40,001 branches of all writers"), positions("count > POSITION_LIMITS.ends", "false")],
  ),
  row(
    "incarnations in one position",
    decoding("100,001 incarnations"),
    positions("steps > POSITION_LIMITS.incarnations) throw", "false) throw"),
  ),
  ...rows(
    "jobs that are ready for one group",
    [TOTAL, JOBS, jobs("bytes >= GROUP_BYTES.perGroup", "false")],
    ["if its user is short", JOBS, jobs("bytes < GROUP_BYTES.least", "true")],
  ),
  ...rows(
    "bytes in an inbox",
    [EACH, INBOX, inbox("INBOX_FILES.perPeer", "Infinity")],
    [TOTAL, INBOX, inbox("INBOX_FILES.total", "Infinity")],
  ),
];
