import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { decodeRecord, encodeBody, keyOf, type RosterRecord } from "./records.js";
import { Roster } from "./roster.js";
import { viewOf } from "./site-view.js";

const [id, site] = ["ab".repeat(32), "ab".repeat(8)];
const contact = {
  id,
  type: "till",
  version: "1",
  label: "Paris",
  state: "away",
  firstMs: 1,
  cameMs: 2,
  lastMs: 3,
} as const;

/** These keys and bodies are stored data, so later versions have to read them. */
const RECORDS: [string, RosterRecord][] = [
  [`contact/${site}/${site}`, { kind: "contact", witness: site, site, value: contact }],
  [`witness/${site}`, { kind: "witness", witness: site, value: { id, atMs: 4 } }],
  [`label/${site}`, { kind: "label", site, value: { label: "Berlin, till 2" } }],
  [`retired/${site}`, { kind: "retired", site, value: { atMs: 5 } }],
  [`expect/${site}/writes`, { kind: "expect", site, field: "writes", value: { writes: ["sales"] } }],
  ["type/till/withinMs", { kind: "type", type: "till", field: "withinMs", value: { withinMs: 6 } }],
  [`mark/${site}/sales`, { kind: "mark", site, topic: "sales", value: { untilMs: 7, end: "", stoppedMs: 8 } }],
];

test.each(RECORDS)("the record %s is read as it was written", (key, record) => {
  expect([keyOf(record), decodeRecord(key, encodeBody(record))]).toEqual([key, record]);
});

test("no damaged record makes the decoder or the list of sites throw", () => {
  const random = new Random(1, "records");
  const odd = [null, -1, 1.5, 1e99, "", "A B", "x".repeat(300), [], [1], {}, true];
  const viewpoint = {
    ...{ mesh: "shop", witness: site, nowMs: () => 9, knowsMembers: () => true, contactOf: () => undefined },
    ...{
      isMember: () => false,
      troublesOf: () => ({}),
      isRevoked: () => false,
      homeOf: () => undefined,
      mayBeReconnecting: () => false,
      hasHadTime: () => true,
    },
  };
  const roster = new Roster();
  let refused = 0;
  for (let round = 0; round < 5_000; round++) {
    const [ownKey, { value }] = random.pick(RECORDS);
    const key = random.chance(0.8) ? ownKey : `${random.pick(RECORDS)[0]}${random.pick(["", "/", "/x"])}`;
    const text = JSON.stringify({ ...value, [random.pick(Object.keys(value))]: random.pick(odd) });
    const body = Buffer.from(random.chance(0.9) ? text : text.slice(0, random.int(text.length)));
    const record = decodeRecord(key, body);
    if (record === undefined) refused++;
    else roster.apply(key, record, { changedAtMs: round, id: `${id}/1/${round}` }, body.length);
    expect(viewOf(roster, site, viewpoint)?.site.id ?? id).toBe(id);
  }
  expect(refused).toBeGreaterThan(2_500);
});
