/**
 * Each kind of user tries each way of accessing a topic's events, in a closed mesh with signed rules
 * (docs/how-to/rules.md). `rights-mesh.ts` defines the rules and the rights of the clients, and `rights-ways.ts`
 * defines the attempts. The tables in this file list the expected outcomes:
 *
 * - `YES`: a read returns the secret text that the test has stored, or a written event arrives at the keeper.
 * - `no`: meshwork refuses the attempt, and the keeper stores nothing of it.
 * - `-`: this way of access does not exist for this kind of user.
 *
 * The users `admitted-…` and `operator` have passes as from `mesh admit`, and `older-…` have such passes of 0.5.0.
 * `was-off` was offline when the rules were signed. A leaf can neither join a group nor derive a topic.
 */
import { setTimeout } from "node:timers/promises";
import type { MeshNode } from "@meshwork/node";
import { encodeTopicChange, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import { connectAsync } from "mqtt";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import {
  type ClientName,
  GROUP,
  type NodeName,
  OFFLINE_SALE,
  SECRET,
  type Shop,
  startShop,
  textsOf,
  untilStored,
} from "./rights-mesh.js";
import { Refusal, TARGETS, type Ways, waysOfNode, waysOverHttp, waysOverKafka, waysOverMqtt } from "./rights-ways.js";

/**
 * Says which user (row) may read in which way (column). The column `named` uses a named reader, `records` reads the
 * companion topic `mesh.groups.sales`, and `source` derives another topic from `sales`. `console` asks a console that
 * runs on the user's node. With `keep`, the user's node claims to be a keeper, so that writers might push events to it.
 * A Kafka client has the rights of the HTTP client with the same token, but the port serves no internal topics.
 */
const READING = `
  user              read  live  table  group  named  failed  records  devices  retained  sessions  source  console  keep
  writer            no    no    no     no     no     no      no       no       no        no        no      no       no
  reader            YES   YES   YES    YES    YES    YES     YES      YES      YES       YES       YES     YES      no
  writer-reader     YES   YES   YES    YES    YES    YES     YES      YES      YES       YES       YES     YES      no
  keeper            YES   YES   YES    YES    YES    YES     YES      YES      YES       YES       YES     YES      YES
  other-type        no    no    no     no     no     no      no       no       no        no        no      no       no
  no-type           no    no    no     no     no     no      no       no       no        no        no      no       no
  admitted-other    no    no    no     no     no     no      no       no       no        no        no      -        -
  admitted-writer   no    no    no     no     no     no      no       no       no        no        no      -        -
  operator          no    no    no     no     no     no      no       no       no        no        no      -        -
  older-pass        no    no    no     no     no     no      no       no       no        no        no      -        -
  leaf-allowed      YES   YES   YES    -      YES    YES     YES      YES      YES       YES       -       -        -
  leaf-other        no    no    no     -      no     no      no       no       no        no        -       -        -
  was-off           no    no    no     no     no     no      no       no       no        no        no      -        -
  guest-offer       YES   YES   YES    no     no     no      no       YES      no        no        YES     -        -
  guest-no-offer    no    no    no     no     no     no      no       no       no        no        no      -        -
  http-exact        YES   YES   YES    YES    YES    no      no       YES      no        no        -       -        -
  http-reader       YES   YES   YES    no     YES    no      no       YES      no        no        -       -        -
  http-writer       no    no    no     no     no     no      no       no       no        no        -       -        -
  http-worker       no    no    no     YES    no     no      no       no       no        no        -       -        -
  http-companions   no    no    no     no     no     YES     YES      no       YES       YES       -       -        -
  http-patterns     no    no    no     no     no     no      no       no       no        no        -       -        -
  http-both         YES   YES   YES    YES    YES    YES     YES      YES      YES       YES       -       -        -
  http-star         YES   YES   YES    YES    YES    YES     YES      YES      YES       YES       -       -        -
  http-none         no    no    no     no     no     no      no       no       no        no        -       -        -
  http-at-kiosk     no    no    no     no     no     no      no       no       no        no        -       -        -
  mqtt-owner        -     -     -      -      -      -       -        YES      YES       YES       -       -        -
  mqtt-stranger     -     -     -      -      -      -       -        no       no        no        -       -        -
  kafka-exact       YES   -     -      -      YES    no      no       YES      no        no        -       -        -
  kafka-reader      YES   -     -      -      YES    no      no       YES      no        no        -       -        -
  kafka-writer      no    -     -      -      no     no      no       no       no        no        -       -        -
  kafka-worker      no    -     -      -      no     no      no       no       no        no        -       -        -
  kafka-companions  no    -     -      -      no     YES     no       no       no        no        -       -        -
  kafka-patterns    no    -     -      -      no     no      no       no       no        no        -       -        -
  kafka-both        YES   -     -      -      YES    YES     no       YES      no        no        -       -        -
  kafka-star        YES   -     -      -      YES    YES     no       YES      no        no        -       -        -
  kafka-none        no    -     -      -      no     no      no       no       no        no        -       -        -
  kafka-at-kiosk    no    -     -      -      no     no      no       no       no        no        -       -        -
`;

/**
 * Says which user (row) may write in which way (column). The column `set` sets a key in a table, `target` derives
 * `sales` from another topic, and `via` calls `mesh.topic.append` at the keeper. `publish` writes to `devices`. The
 * columns after `publish` write to companion topics. `-` marks a case that does not apply: for example, a guest can
 * derive only topics of its own mesh, and a keeper does not call itself.
 */
const WRITING = `
  user              append  set  target  via  publish  toFailed  targetFailed  viaFailed  toRecords  toRetained  toSessions
  writer            YES     no   no      YES  YES      no        no            no         no         no          no
  reader            no      no   no      no   no       no        no            no         no         no          no
  writer-reader     YES     YES  YES     YES  YES      no        no            no         no         no          no
  keeper            YES     YES  YES     -    YES      no        no            -          no         no          no
  other-type        no      no   no      no   no       no        no            no         no         no          no
  no-type           no      no   no      no   no       no        no            no         no         no          no
  admitted-other    no      no   no      no   no       no        no            no         no         no          no
  admitted-writer   YES     no   no      YES  YES      no        no            no         no         no          no
  operator          no      no   no      YES  no       no        no            no         no         no          no
  older-pass        no      no   no      no   no       no        no            no         no         no          no
  older-console     no      no   no      YES  no       no        no            no         no         no          no
  leaf-allowed      YES     YES  -       YES  YES      no        -             no         no         no          no
  leaf-other        no      no   -       no   no       no        -             no         no         no          no
  was-off           no      no   no      no   no       no        no            no         no         no          no
  guest-offer       no      no   -       no   no       no        -             no         no         no          no
  guest-no-offer    no      no   -       no   no       no        -             no         no         no          no
  http-exact        YES     YES  -       -    YES      no        -             -          no         no          no
  http-reader       no      no   -       -    no       no        -             -          no         no          no
  http-writer       YES     YES  -       -    YES      no        -             -          no         no          no
  http-worker       no      no   -       -    no       no        -             -          no         no          no
  http-companions   no      no   -       -    no       no        -             -          no         no          no
  http-patterns     no      no   -       -    no       no        -             -          no         no          no
  http-both         YES     YES  -       -    YES      no        -             -          no         no          no
  http-star         YES     YES  -       -    YES      no        -             -          no         no          no
  http-none         no      no   -       -    no       no        -             -          no         no          no
  http-at-kiosk     no      no   -       -    no       no        -             -          no         no          no
  mqtt-owner        -       -    -       -    YES      -         -             -          -          YES         -
  mqtt-stranger     -       -    -       -    no       -         -             -          -          no          -
  kafka-exact       YES     -    -       -    YES      no        -             -          no         no          no
  kafka-reader      no      -    -       -    no       no        -             -          no         no          no
  kafka-writer      YES     -    -       -    YES      no        -             -          no         no          no
  kafka-worker      no      -    -       -    no       no        -             -          no         no          no
  kafka-companions  no      -    -       -    no       no        -             -          no         no          no
  kafka-patterns    no      -    -       -    no       no        -             -          no         no          no
  kafka-both        YES     -    -       -    YES      no        -             -          no         no          no
  kafka-star        YES     -    -       -    YES      no        -             -          no         no          no
  kafka-none        no      -    -       -    no       no        -             -          no         no          no
  kafka-at-kiosk    no      -    -       -    no       no        -             -          no         no          no
`;

function usersOf(shop: Shop): Record<string, Ways> {
  const node = (name: NodeName) => waysOfNode(shop, shop[name], name);
  // These HTTP clients connect to the keeper, whose node type has every right. Only their tokens can therefore restrict
  // them.
  const client = (name: ClientName) => waysOverHttp(shop.officeUrl, shop.tokens[name]);
  const kafka = (name: ClientName) => waysOverKafka(shop.officeKafka, name, shop.tokens[name]);
  return {
    writer: node("till"),
    reader: node("billing"),
    "writer-reader": node("clerk"),
    keeper: node("office"),
    "other-type": node("kiosk"),
    "no-type": node("untyped"),
    "admitted-other": node("admitted"),
    "admitted-writer": node("teller"),
    operator: node("operator"),
    "older-pass": node("older"),
    "older-console": node("console"),
    "leaf-allowed": node("van"),
    "leaf-other": node("truck"),
    "was-off": node("returned"),
    "guest-offer": node("lima"),
    "guest-no-offer": node("oslo"),
    "http-exact": client("exact"),
    "http-reader": client("reader"),
    "http-writer": client("writer"),
    "http-worker": client("worker"),
    "http-companions": client("companions"),
    "http-patterns": client("patterns"),
    "http-both": client("both"),
    "http-star": client("star"),
    "http-none": client("none"),
    "http-at-kiosk": waysOverHttp(shop.kioskUrl, shop.kioskToken),
    "mqtt-owner": waysOverMqtt(shop, "owner"),
    "mqtt-stranger": waysOverMqtt(shop, "stranger"),
    "kafka-exact": kafka("exact"),
    "kafka-reader": kafka("reader"),
    "kafka-writer": kafka("writer"),
    "kafka-worker": kafka("worker"),
    "kafka-companions": kafka("companions"),
    "kafka-patterns": kafka("patterns"),
    "kafka-both": kafka("both"),
    "kafka-star": kafka("star"),
    "kafka-none": kafka("none"),
    "kafka-at-kiosk": waysOverKafka(shop.kioskKafka, "star", shop.kioskToken),
  };
}

const REFUSALS = ["MESH_E_NOT_ADMITTED", "MESH_E_FORBIDDEN"];
/** The timeout of one attempt. It lets the test report which cell of the table hangs. */
const HANG_MS = 70_000;
/**
 * How many cells of the table are tested at once. All nodes share one process, so on a slow machine they would miss
 * their deadlines if all cells ran together.
 */
const CELLS_AT_ONCE = 8;

const hangsAfter = (ms: number) => setTimeout(ms, "the attempt hangs", { ref: false });

function cellsOf(table: string) {
  const [head, ...rows] = table
    .trim()
    .split("\n")
    .map((line) => line.trim().split(/ +/));
  return rows
    .flatMap(([user, ...cells], row) =>
      cells.map((expected, column) => {
        const way = head![column + 1]!;
        return { user: user!, way, expected, mark: `${way.toLowerCase()}-of-${row}-end` };
      }),
    )
    .filter(({ expected }) => expected !== "-");
}
type Cell = ReturnType<typeof cellsOf>[number];

/**
 * Tries the access that one cell of the table describes. Resolves with `YES` if it works, with `no` if it is refused,
 * and otherwise with a description of what happened.
 */
async function outcomeOf({ office }: Shop, ways: Ways, { way, mark, expected }: Cell): Promise<string> {
  try {
    const seen = String(await ways[way]!({ mark, shouldWork: expected === "YES" }));
    const target = TARGETS[way];
    if (target !== undefined) await untilStored(office, target, mark);
    const hasWorked = target !== undefined || seen.includes(way === "records" ? GROUP : SECRET);
    return hasWorked ? "YES" : `neither an error nor the secret: ${seen}`;
  } catch (error) {
    const { code, message } = error as Error & { code: string };
    return error instanceof Refusal || REFUSALS.includes(code) ? "no" : `${code}: ${message}`;
  }
}

const nodes: MeshNode[] = [];
let shop: Shop;
beforeAll(async () => {
  shop = await startShop(nodes);
});
afterAll(() => Promise.all(nodes.map((node) => node.close())));

test("each kind of user reaches a topic only in the ways that the table allows", async () => {
  const users = usersOf(shop);
  const wrong: string[] = [];
  const check = async (cell: Cell) => {
    const outcome = await Promise.race([outcomeOf(shop, users[cell.user]!, cell), hangsAfter(HANG_MS)]);
    if (outcome !== cell.expected) wrong.push(`${cell.user}, ${cell.way}: expected ${cell.expected}, got ${outcome}`);
  };
  // Test all reads before any write. A read counts as successful if it returns the event with the text `SECRET`. If the
  // writes ran earlier, a read through a new group might return one of their events first.
  for (const waiting of [READING, WRITING].map(cellsOf)) {
    const work = async () => {
      while (waiting.length > 0) await check(waiting.shift()!);
    };
    await Promise.all(Array.from({ length: CELLS_AT_ONCE }, work));
  }

  // The keeper must not store an event that it has refused.
  for (const { user, way, mark } of cellsOf(WRITING).filter(({ expected }) => expected === "no"))
    if ((await textsOf(shop.office, TARGETS[way]!)).includes(mark)) wrong.push(`${user}, ${way}: the event is stored`);
  expect(wrong.sort()).toEqual([]);
  expect(await textsOf(shop.office, "sales")).not.toContain(OFFLINE_SALE);
});

test("only readers find an MQTT topic and a device's address in the statistics", async () => {
  const device = await connectAsync(shop.mqttUrl, { username: "owner", password: shop.tokens.owner });
  onTestFinished(() => device.endAsync());
  await device.publishAsync("home/opened-by/anna", "1", { qos: 1 });
  const seen: string[] = [];
  for (const name of ["office", "till", "billing", "untyped", "admitted", "operator", "van", "truck"] as const) {
    const figures = (await shop[name].request(shop.office.name, TOPIC_OPERATIONS.figures, "")).json<TopicFigures[]>();
    const ofRuled = JSON.stringify(figures.filter(({ topic }) => /^(devices|sales)/.test(topic)));
    expect(ofRuled).toContain('"published":1');
    if (JSON.stringify(figures).includes("opened-by") || ofRuled.includes("127.0.0.1")) seen.push(name);
  }
  expect(seen).toEqual(["office", "billing", "van"]);
});

test("only operators and keepers change the groups of a topic with a rule", async () => {
  const allowed: string[] = [];
  for (const name of ["office", "billing", "admitted", "older", "operator", "console", "van"] as const) {
    const change = Buffer.from(JSON.stringify({ action: "discard", kind: "group", group: GROUP }));
    const body = encodeTopicChange({ topic: "sales", change });
    await shop[name].request(shop.office.name, TOPIC_OPERATIONS.change, body).then(
      () => allowed.push(name),
      (error) => expect(error.code).toBe("MESH_E_NOT_ADMITTED"),
    );
  }
  expect(allowed).toEqual(["office", "operator", "console"]);
});
