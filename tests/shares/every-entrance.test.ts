/**
 * Tests that no peer or client can make a node unavailable to others (docs/security.md, "Limits"). The test floods
 * every "entrance" of a node: each kind of stream, broadcast, operation, HTTP route and MQTT packet. The entrances are
 * read from the running code, so a new one fails this test until it has a test case (`Row`). `checks.ts` describes what
 * is checked for each flood.
 *
 * `SHARES_TRACE=1` prints the figures of each flood. If `SHARES_ONLY` is set to a pattern, only the matching floods
 * run.
 */
import { existsSync } from "node:fs";
import * as protocol from "@meshwork/protocol";
import { StreamTag } from "@meshwork/transport";
import { afterAll, describe, expect, test } from "vitest";
import { PacketType } from "../../packages/mqtt/src/packets/packet-types.js";
import { failuresOf, type Row } from "./checks.js";
import { FRAME_ROWS } from "./frame-rows.js";
import { HTTP_ROWS } from "./http-rows.js";
import { LEAF_ROWS } from "./leaf-rows.js";
import { MQTT_ROWS } from "./mqtt-rows.js";
import { PEER_ROWS, request, stream } from "./peer-rows.js";
import { RECORD_ROWS } from "./record-rows.js";
import { Stand } from "./stand.js";

const ROWS = [...PEER_ROWS, ...LEAF_ROWS, ...FRAME_ROWS, ...RECORD_ROWS, ...HTTP_ROWS, ...MQTT_ROWS];

let current: Stand | undefined;
afterAll(() => current?.stop());

/** Runs `use` on a node that the test cases share. If a case leaves state behind, the next case gets a new node. */
async function onStand<T>(use: (stand: Stand) => Promise<T>, isClean: (result: T) => boolean): Promise<T> {
  const stand = current ?? (await Stand.start());
  current = undefined;
  const result = await use(stand).catch((error) => stand.stop().then(() => Promise.reject(error)));
  if (isClean(result)) current = stand;
  else await stand.stop();
  return result;
}

const check = (row: Row) =>
  onStand(
    (stand) => failuresOf(row, stand),
    (failures) => failures.length === 0 && row.lasts === undefined,
  );

async function entrancesOf(stand: Stand): Promise<string[]> {
  const headers = { authorization: `Bearer ${stand.client().token}` };
  const { paths } = await (await fetch(`http://127.0.0.1:${stand.ports.http}/openapi.json`, { headers })).json();
  const routes = Object.entries<object>(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  // Find the kinds of broadcast through the constants whose names end in `_LEAD`. Each such constant is the first byte
  // of one kind. Member records have no such constant, and are added below. The constant for probes is skipped, because
  // probes are already listed among the streams (`StreamTag`).
  const leads = Object.keys(protocol).flatMap((name) => /^(?!PROBE)(\w+)_LEAD$/.exec(name)?.[1]?.toLowerCase() ?? []);
  return [
    ...Object.keys(StreamTag).map((tag) => `stream ${tag}`),
    ...["record", ...leads].map((kind) => `broadcast ${kind}`),
    ...stand.node.operations,
    ...["HTTP without a token", "GET /openapi.json", "GET /mqtt", ...routes],
    ...Object.keys(PacketType).map((type) => `MQTT ${type}`),
  ];
}

const sorted = (names: readonly string[]) => [...new Set(names)].sort();

// These tests measure the CPU time of a single thread, which only Linux reports.
describe.runIf(existsSync("/proc/self/schedstat"))("every entrance", () => {
  test("has a row, and every row has an entrance", async () => {
    expect(sorted(ROWS.map(({ entrance }) => entrance))).toEqual(sorted(await onStand(entrancesOf, () => true)));
  });

  test.each((process.env.MESH_TEST_FULL === "1" ? ROWS : []).map((row) => [row.entrance, row.right, row] as const))(
    "%s, as %s",
    async (_, __, row) => {
      let failures = await check(row);
      // Retry the test case once if its only failure was a slow turn of the node's event loop after the test's peer or
      // client had disconnected.
      if (failures.length > 0 && failures.every(({ what }) => what.startsWith("after the user has gone, a turn")))
        failures = await check(row);
      if (process.env.SHARES_TRACE) for (const { check, what } of failures) console.log(`FAILS ${check}: ${what}`);
      expect(failures).toEqual([]);
    },
  );

  test.each([
    ["time", "planted.freeze"],
    ["memory", "planted.hoard"],
    ["others", "planted.jam"],
    ["leftovers", "planted.leak"],
  ])("the check of %s finds its planted fault", async (expected, operation) => {
    const isStream = operation === "planted.hoard" || operation === "planted.jam";
    const inputs: Row["inputs"] = (peer: never) => [
      isStream ? stream(peer, "planted", operation, "") : request(peer, "planted", operation, ""),
    ];
    const failures = await check({ entrance: operation, right: "member", inputs } as Row);
    expect(sorted(failures.map(({ check }) => check))).toEqual([expected]);
  });
});
