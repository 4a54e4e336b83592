import { expect, test } from "vitest";
import { testSession } from "../testing/test-session.js";
import type { Delivery } from "./delivery.js";
import type { SessionRecord } from "./session-record.js";

function connect(record?: SessionRecord) {
  const packetIds: (number | undefined)[] = [];
  return { session: testSession({ record }, (_, packetId) => packetIds.push(packetId) > 0), packetIds };
}

/** A message from a shared subscription, which the session does not store. */
const share: Delivery = {
  message: {
    topic: "a",
    payload: new Uint8Array(1),
    qos: 2,
    retain: false,
    expiresAtMs: undefined,
    sender: undefined,
    properties: {},
  },
  qos: 2,
  retain: false,
  identifiers: undefined,
  eventId: undefined,
  share: {},
};

test("after a reconnect, new messages get other packet ids than those that the client may still hold", () => {
  const first = connect();
  for (let count = 0; count < 3; count++) first.session.offer(share);
  const record = first.session.record(1_000);
  first.session.close();
  const { session, packetIds } = connect(record);
  session.offer(share);
  expect([first.packetIds, packetIds]).toEqual([[1, 2, 3], [4]]);
});

test("a session remembers a crash of its hub over several connections, because the client repeats its messages later", () => {
  const record = connect().session.record(undefined);
  const next = connect({ ...record, hasCrashed: true }).session.record(undefined);
  expect(connect(next).session.hasCrashed).toBe(true);
});
