/**
 * No user can stop a node for the others, at any entrance (docs/security.md, "Limits"). The entrances come from the
 * running code, so a new one fails this test until it has a row. `checks.ts` says what is checked for each row.
 *
 * `SHARES_TRACE=1` prints the figures of each flood, and `SHARES_ONLY` is a pattern for the floods that run.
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

/** Rows share a node, until one of them leaves something behind. */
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
  // A record is the broadcast without a leading byte. The leading byte of probes belongs to their stream.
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

// Only Linux tells the processor time of one thread.
describe.runIf(existsSync("/proc/self/schedstat"))("every entrance", () => {
  test("has a row, and every row has an entrance", async () => {
    expect(sorted(ROWS.map(({ entrance }) => entrance))).toEqual(sorted(await onStand(entrancesOf, () => true)));
  });

  test.each((process.env.MESH_TEST_FULL === "1" ? ROWS : []).map((row) => [row.entrance, row.right, row] as const))(
    "%s, as %s",
    async (_, __, row) => {
      let failures = await check(row);
      // Like a flood, the end of a row gets a second attempt if only a turn was too long.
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
