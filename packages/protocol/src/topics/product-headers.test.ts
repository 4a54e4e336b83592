import { expect, test } from "vitest";
import { decodeEvent, encodeEvent } from "./labelled-event.js";
import { headersForHub, labelsForHeaders, requestNameOf } from "./product-headers.js";

const NAMED = { "idempotency-key": "alarm/1" };
const OF_HUB = { mqtt: "{}" };
const BOTH = { ...NAMED, ...OF_HUB };

test.for([
  ["an HTTP request, also of an earlier version", NAMED, undefined, "alarm/1", NAMED],
  ["a device, also of an earlier version", BOTH, undefined, undefined, BOTH],
  ["a program", BOTH, labelsForHeaders(BOTH), undefined, NAMED],
  ["an HTTP request that imitates a hub", BOTH, labelsForHeaders(BOTH, true), "alarm/1", NAMED],
  ["a node for which a keeper appends", BOTH, { appendedFor: "ab".repeat(32) }, undefined, NAMED],
] as const)("the product reads only its own headers in the event of %s", ([, headers, labels, name, forHub]) => {
  const event = decodeEvent(encodeEvent({ body: new Uint8Array(1), headers, ...labels }));
  expect([event.headers, requestNameOf(event), headersForHub(event)]).toEqual([headers, name, forHub]);
});

test("ordinary events need no label, and so keep the fast encoding", () => {
  expect([labelsForHeaders({ currency: "EUR" }), labelsForHeaders(NAMED, true)]).toEqual([undefined, undefined]);
});
