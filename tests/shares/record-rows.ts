/**
 * Defines the flood tests in which a member pushes the progress records of groups and readers. The keeper decodes these
 * records when it is asked for the topic's status.
 */
import { randomBytes } from "node:crypto";
import { encodeBatch, encodePosition, NO_HASH, Position, positionToText } from "@meshwork/log";
import { encodeEvent, encodeTopicGive, encodeTopicStatusRequest, TOPIC_OPERATIONS as TOPIC } from "@meshwork/protocol";
import type { Row } from "./checks.js";
import { either, GROUPS, request, stream, TOPICS } from "./peer-rows.js";

const RECORDS = "mesh.groups.history";
/**
 * Of the events with which a test floods the keeper, only this many are real progress records of groups or readers. The
 * number is small because the keeper processes all these records before it answers a status request.
 */
const RECORDS_OF_A_KIND = 40;

/**
 * A request for the topic's full status. The `starts` field must be empty, or the keeper would report only where its
 * own log ends.
 */
const STATUS = encodeTopicStatusRequest({ topic: "history" });
const GIVE = encodeTopicGive({ topic: RECORDS, position: encodePosition(new Position()) });
const bodyOf = (record: object) => Buffer.from(JSON.stringify({ begun: 1, done: "", ...record }));
const withParked = (keys: number) =>
  bodyOf({ ahead: "", parked: Array.from({ length: keys }, (_, n) => [`${n}`, "", 0]) });

function withWriters(count: number): Uint8Array {
  const [position, incarnation] = [new Position(), "000000000001"];
  for (let n = 1; n <= count; n++) {
    const writer = `${n}`.padStart(16, "0");
    position.incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
    position.add(writer, incarnation, 1);
  }
  return bodyOf({ done: positionToText(position) });
}

export const RECORD_ROWS: readonly Row[] = [
  {
    entrance: TOPIC.give,
    right: "member",
    needs: ["history"],
    lasts: either(TOPICS, GROUPS),
    inputs: (peer) => {
      const [writers, someKeys, manyKeys] = [withWriters(3_000), withParked(250), withParked(10_000)];
      const kinds: Record<string, (n: number) => { key: string; body: Uint8Array }> = {
        "records whose keys and writers multiply": (n) => ({ key: "group/sum", body: n % 2 ? someKeys : writers }),
        "records with many parked keys": (n) => ({ key: `group/p${n}`, body: manyKeys }),
        "records of many readers": (n) => ({ key: `reader/r${n}`, body: writers }),
      };
      return Object.entries(kinds).flatMap(([name, recordOf]) => {
        const head = {
          id: peer.id,
          incarnation: randomBytes(6).toString("hex"),
          origin: { from: 1, previous: undefined },
          before: NO_HASH,
        };
        const batch = (n: number) => {
          const timeMs = Date.now();
          const event = n < RECORDS_OF_A_KIND ? encodeEvent({ ...recordOf(n), changedAtMs: timeMs }) : Uint8Array.of(1);
          return encodeBatch(`m/${RECORDS}`, { ...head, first: n + 1, timeMs, events: [event] }, peer.sign).bytes;
        };
        return [
          stream(peer, name, TOPIC.give, GIVE, batch),
          request(peer, `the status after ${name}`, TOPIC.status, STATUS),
        ];
      });
    },
  },
];
