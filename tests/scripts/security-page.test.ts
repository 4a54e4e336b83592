/**
 * Keeps docs/security.md true: its limits have the values of the code, and each promise has tests.
 */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { BURST_SECONDS, REQUESTS_PER_SECOND, SHARE } from "../../packages/console/src/http/rate-limit.js";
import { MAX_CONNECTIONS } from "../../packages/console/src/http/server.js";
import { GROUP_BYTES } from "../../packages/events/src/groups/group-memory.js";
import { TOPIC_BYTES } from "../../packages/events/src/topics/held-bytes.js";
import { MAX_WRITERS } from "../../packages/log/src/log.js";
import { POSITION_LIMITS } from "../../packages/log/src/positions/position-text.js";
import { INBOX_FILES } from "../../packages/meshwork/src/inbox/stored-files.js";
import { MAX_CONNECTIONS as MAX_PROBES } from "../../packages/meshwork/src/process/health-server.js";
import { LONG_BODIES, SHARED_STREAM_MAX_BODY_BYTES } from "../../packages/node/src/messages/long-bodies.js";
import { MESSAGE_STREAMS } from "../../packages/node/src/messages/message-server.js";
import { WAITING_REPLIES } from "../../packages/node/src/messages/request-server.js";
import { HANDLER_PLACES } from "../../packages/node/src/messages/running-handlers.js";
import { DEFAULT_RELAY_LIMITS as RELAY } from "../../packages/node/src/relay/relay-limits.js";
import { STATS_SUBSCRIBERS } from "../../packages/node/src/stats/stats-server.js";
import { INBOUND_STREAMS, STREAM_BUFFERS, TOPIC_STREAMS } from "../../packages/node/src/streams/byte-streams.js";
import { TELEMETRY_BATCHES } from "../../packages/node/src/telemetry/telemetry-forwarder.js";
import { NEWCOMER_BURST, NEWCOMERS_PER_SECOND } from "../../packages/protocol/src/membership/directory.js";
import { MAX_EXAMINATIONS } from "../../packages/protocol/src/membership/examinations.js";
import { MAX_INBOUND } from "../../packages/protocol/src/peer/probe-lanes.js";
import { MAX_SESSIONS } from "../../packages/protocol/src/peer/sync-lanes.js";
import { MAX_TELEMETRY_BATCH_BYTES } from "../../packages/protocol/src/wire/telemetry.js";
import { OWN_PLACES } from "../../packages/replicator/src/topic-server.js";
import { MAX_PER_PEER } from "../../packages/transport/src/connections/peer-setup.js";
import { DEFAULT_LIMITS as TRANSPORT } from "../../packages/transport/src/limits.js";
import { MAX_CONCURRENT_STREAMS } from "../../packages/transport/src/link/link-rules.js";
import { TESTS_OF_PROMISES } from "./security-promises.js";

const fileOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const page = readFileSync(fileOf("docs/security.md"), "utf8");

/** The first list below a heading. */
function listUnder(heading: string): string[] {
  const [, section = ""] = page.split(`\n## ${heading}\n`);
  return [...section.matchAll(/^- (.*)$/gm)].map(([, item]) => item!);
}

const number = (value: number) => value.toLocaleString("en");
const size = (bytes: number) => (bytes >= 2 ** 20 ? `${bytes / 2 ** 20} MiB` : `${bytes / 2 ** 10} KiB`);
interface Places {
  readonly perPeer: number;
  readonly total: number;
}
const places = ({ perPeer, total }: Places, format = number) => `${format(perPeer)} of ${format(total)}`;
/** Names several values if the limits differ, which the page then does not say. */
const alike = (limits: Readonly<Record<string, Places>>, format = number) =>
  `${Object.keys(limits).join("; ")}: ${[...new Set(Object.values(limits).map((each) => places(each, format)))].join(" or ")} each`;
const share = (total: number) => `a fair share of ${number(total)}`;
const rate = (kind: keyof typeof SHARE) => number(SHARE[kind] * REQUESTS_PER_SECOND);

const CONNECTIONS = [
  `connections: ${places({ perPeer: TRANSPORT.maxConnectionsPerPeer, total: TRANSPORT.maxConnections })}`,
  `before the greeting ${places({ perPeer: MAX_PER_PEER, total: TRANSPORT.maxPendingHellos })}`,
  `to redeem a ticket the newest ${TRANSPORT.maxGuests}`,
  `to \`--health\` the newest ${MAX_PROBES}`,
  `to the console without the token ${share(MAX_CONNECTIONS)}`,
];
const AT_A_RELAY = [
  `relay: members ${places({ perPeer: RELAY.maxPerId, total: RELAY.maxMembers })}`,
  `strangers ${RELAY.maxPerId} of the newest ${RELAY.maxStrangers}, with ${size(RELAY.strangerBytesPerSecond)} a second, ${size(RELAY.strangerBurstBytes)} at once`,
  `without a proven id ${share(RELAY.maxUnproven)}`,
];
const LIMITS = [
  CONNECTIONS.join("; "),
  AT_A_RELAY.join("; "),
  `new members: ${NEWCOMERS_PER_SECOND} a second, ${number(NEWCOMER_BURST)} at once`,
  `streams of a connection, in each direction: ${number(MAX_CONCURRENT_STREAMS)}`,
  alike({
    "running requests": HANDLER_PLACES,
    "running one-way messages": HANDLER_PLACES,
    "streams for events of kept topics": TOPIC_STREAMS,
  }),
  `streams of one-way messages: ${places(MESSAGE_STREAMS)}`,
  `byte streams: ${places(INBOUND_STREAMS)}`,
  `unfinished frames: ${places({ perPeer: TRANSPORT.peerBufferBytes, total: 2 * TRANSPORT.totalBufferBytes }, size)}`,
  alike(
    {
      [`bodies over ${size(SHARED_STREAM_MAX_BODY_BYTES)} of requests; of messages; of streams`]: LONG_BODIES,
      "replies that their caller does not read": WAITING_REPLIES,
      "large buffers of streams (others get small ones)": STREAM_BUFFERS,
      "events that wait in memory for the disk or a reader": TOPIC_BYTES,
    },
    size,
  ),
  `events that a keeper holds ready for a group: ${size(GROUP_BYTES.perGroup)} of ${size(GROUP_BYTES.total)}; beyond that, ${size(GROUP_BYTES.least)} or one event for each group`,
  `positions in requests and answers: ${number(POSITION_LIMITS.ends)} branches, of which a writer has up to ${number(POSITION_LIMITS.branches)}, with ${number(POSITION_LIMITS.incarnations)} incarnations`,
  `writers of a topic: ${number(MAX_WRITERS)}, of which others bring ${number(MAX_WRITERS - OWN_PLACES)}`,
  `files in an inbox: ${INBOX_FILES.perPeer} times the size of the largest, ${INBOX_FILES.total} times together`,
  `subscriptions to statistics: ${places(STATS_SUBSCRIBERS)}`,
  `batches of telemetry, up to ${size(MAX_TELEMETRY_BATCH_BYTES)} each: ${places(TELEMETRY_BATCHES)}`,
  `syncs of a mesh: ${share(MAX_SESSIONS)}`,
  `questions about a suspected member: ${share(MAX_INBOUND)}`,
  `examinations because of an obituary: ${number(MAX_EXAMINATIONS)} together`,
];

test("the limits have the values of the code", () => {
  expect(listUnder("Limits")).toEqual(LIMITS);
  const rates = `${rate("read")} reads, ${rate("page")} files of its page, ${rate("act")} actions, ${rate("intake")} batches of telemetry`;
  expect(page).toContain(
    `${rates} and ${rate("refused")} rejected requests a second, and ${BURST_SECONDS} times as many at once`,
  );
});

test("each promise has tests, and these exist", () => {
  const promises = [...page.matchAll(/^- \*\*(.+?):?\*\*/gm)].map(([, promise]) => promise);
  expect(Object.keys(TESTS_OF_PROMISES)).toEqual(promises);
  for (const [promise, tests] of Object.entries(TESTS_OF_PROMISES)) {
    expect([promise, tests.length > 0]).toEqual([promise, true]);
    for (const [path, title] of tests) {
      const source = existsSync(fileOf(path)) ? readFileSync(fileOf(path), "utf8") : "no such file";
      expect([path, source.includes(title) ? title : source.slice(0, 80)]).toEqual([path, title]);
    }
  }
});
