/** Lists the test cases that the test of all entrances and `bench/entrances.mjs` share. */
import type { Row } from "./checks.js";
import { FRAME_ROWS } from "./frame-rows.js";
import { HTTP_ROWS } from "./http-rows.js";
import { KAFKA_ROWS } from "./kafka-rows.js";
import { LEAF_ROWS } from "./leaf-rows.js";
import { MQTT_ROWS } from "./mqtt-rows.js";
import { PEER_ROWS, request, stream } from "./peer-rows.js";
import { RECORD_ROWS } from "./record-rows.js";

export const ROWS = [
  ...PEER_ROWS,
  ...LEAF_ROWS,
  ...FRAME_ROWS,
  ...RECORD_ROWS,
  ...HTTP_ROWS,
  ...MQTT_ROWS,
  ...KAFKA_ROWS,
];

export const titleOf = ({ entrance, right }: Row): string => `${entrance}, as ${right}`;

/** Builds the test case that floods a deliberately faulty handler. */
export const plantedRow = (entrance: string, kind: "request" | "stream"): Row => ({
  entrance,
  right: "member",
  inputs: (peer) => [{ request, stream }[kind](peer, "planted", entrance, "")],
});
