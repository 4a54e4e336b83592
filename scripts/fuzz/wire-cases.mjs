/** Generates streams and datagrams. `wireCaseOf(corpus, seed, index)` always returns the same case for the same corpus. */

import { Random } from "../../packages/protocol/dist/testing/index.js";
import { StreamTag } from "../../packages/transport/dist/index.js";
import { joined, mutateBytes } from "./bytes.mjs";
import { mutateProtobuf } from "./protobuf-tree.mjs";

const KINDS = Object.entries(StreamTag);
const OTHER_TAGS = [0x00, 0x06, 0x0f, 0x13, 0x7f, 0x80, 0xff];
const MAX_FRAME_BYTES = 70_000;

/**
 * Returns one fuzz case: a stream `{ id, index, how: "stream", bi, bytes, chunks, ending, waitMs }`, a datagram, or a
 * new connection that begins with a fuzzed hello message or uses the plain gossip protocol.
 */
export function wireCaseOf(corpus, seed, index) {
  const random = new Random(seed, index);
  switch (random.weighted({ stream: 88, datagram: 6, hello: 4, gossipAlpn: 2 })) {
    case "datagram":
      return { id: "datagram", index, how: "datagram", bytes: datagramOf(random, corpus) };
    case "hello":
      return { id: "hello", index, how: "hello", ...sending(random, framed(random, framesOf(random, corpus.hello))) };
    case "gossipAlpn":
      return { id: "gossip ALPN", index, how: "gossip-alpn", ...sending(random, gossipBytes(random, corpus)) };
    default:
      return streamOf(random, corpus, index);
  }
}

function streamOf(random, corpus, index) {
  const known = random.chance(0.93);
  const [name, tag] = known ? random.pick(KINDS) : ["other tags", random.pick(OTHER_TAGS)];
  const usual = tag === StreamTag.gossip || tag === StreamTag.message ? 0.1 : 0.9;
  const body =
    tag === StreamTag.gossip
      ? gossipBytes(random, corpus)
      : framed(random, framesOf(random, corpus[tag] ?? [new Uint8Array(3)]));
  const bytes = random.chance(0.02) ? new Uint8Array(0) : joined(Uint8Array.of(tag), body);
  return { id: name, index, how: "stream", bi: random.chance(usual), ...sending(random, bytes) };
}

/** Splits the bytes into chunks and chooses how the stream ends. */
function sending(random, bytes) {
  const chunks = [];
  for (let at = 0; at < bytes.length; ) {
    const size = random.chance(0.8) ? bytes.length : random.intBetween(1, Math.max(1, bytes.length - at));
    chunks.push(bytes.subarray(at, at + size));
    at += size;
  }
  const ending = random.weighted({ finish: 6, reset: 2, abandon: 1, stop: 1 });
  return { chunks, ending, waitMs: random.chance(0.1) ? random.intBetween(1, 200) : 0 };
}

function gossipBytes(random, corpus) {
  const header = random.chance(0.9) ? corpus.topicHeader : mutateBytes(random, corpus.topicHeader);
  return framed(random, [header, ...framesOf(random, corpus[StreamTag.gossip])]);
}

/** Frames for one stream: valid, mutated or random ones. */
function framesOf(random, valid) {
  const changes = {
    valid: (frame) => frame,
    // Some frames have one or two bytes before their protobuf fields.
    protobuf(frame) {
      const lead = random.intBetween(0, 2);
      return joined(frame.subarray(0, lead), mutateProtobuf(random, frame.subarray(lead)));
    },
    bytes: (frame) => mutateBytes(random, frame),
    random: () => random.bytes(random.length(2_000)),
    empty: () => new Uint8Array(0),
    large: () => new Uint8Array(random.intBetween(4_000, MAX_FRAME_BYTES)).fill(random.intBetween(0, 255)),
  };
  const shares = { valid: 3, protobuf: 4, bytes: 4, random: 2, empty: 0.5, large: 0.3 };
  return Array.from({ length: random.intBetween(1, 5) }, () => changes[random.weighted(shares)](random.pick(valid)));
}

/** Puts the length (u32, big-endian) before each frame. Some lengths are wrong. */
function framed(random, frames) {
  const parts = frames.flatMap((frame) => {
    const lies = [0, 1, frame.length + 1, 0x7fffffff, 0xffffffff, 4_097, 5_000_000];
    const length = Buffer.alloc(4);
    length.writeUInt32BE(random.chance(0.96) ? frame.length : random.pick(lies));
    return [length, frame];
  });
  return joined(...parts);
}

function datagramOf(random, corpus) {
  const probe = random.pick(corpus[StreamTag.probe]);
  const changed = random.chance(0.7) ? mutateBytes(random, probe) : random.bytes(random.length(1_100));
  const bytes = random.chance(0.5) ? probe : changed;
  return bytes.length === 0 ? Uint8Array.of(2) : bytes;
}
