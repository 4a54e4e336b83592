/**
 * Defines the flood tests in which a member pushes compressed frames. Such frames cost the keeper far more memory and
 * time than their size suggests.
 */
import { randomBytes } from "node:crypto";
import { encodeBatch, encodePosition, NO_HASH, Position, QUESTION } from "@meshwork/log";
import { encodeTopicGive, FRAMES, TOPIC_OPERATIONS as TOPIC } from "@meshwork/protocol";
import { FRAME_BYTES, FrameEncoder } from "../../packages/replicator/src/frames.js";
import type { Row } from "./checks.js";
import { stream, TOPICS } from "./peer-rows.js";

const GIVE = encodeTopicGive({ topic: "greedy.a", position: encodePosition(new Position()), frames: FRAMES.wanted });
const CHUNK_BYTES = 60_000;

/**
 * Compresses `plain` into frames, and fills a chunk with copies of these frames. Each copy is valid, because its first
 * frame does not depend on earlier data.
 */
function chunkOf(plain: Uint8Array): Buffer {
  const frames = new FrameEncoder({ plainBytes: 0, framedBytes: 0 }).encode(plain);
  return Buffer.alloc(CHUNK_BYTES - (CHUNK_BYTES % frames.length), frames);
}

export const FRAME_ROWS: readonly Row[] = [
  {
    entrance: TOPIC.give,
    right: "member",
    lasts: TOPICS,
    inputs: (peer) => {
      const head = {
        id: peer.id,
        incarnation: randomBytes(6).toString("hex"),
        origin: { from: 1, previous: undefined },
      };
      const content = { before: NO_HASH, first: 1, timeMs: Date.now(), events: [Buffer.alloc(15 * FRAME_BYTES)] };
      const chunks = {
        "tiny frames that expand to large batches": chunkOf(
          encodeBatch("m/greedy.a", { ...head, ...content }, peer.sign).bytes,
        ),
        "tiny frames that expand to 64 KiB of questions": chunkOf(Buffer.alloc(FRAME_BYTES, QUESTION)),
        "thousands of frames in a chunk": chunkOf(Buffer.alloc(32, QUESTION)),
      };
      return Object.entries(chunks).map(([name, chunk]) => stream(peer, name, TOPIC.give, GIVE, () => chunk));
    },
  },
];
