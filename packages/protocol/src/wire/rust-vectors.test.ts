/**
 * Compares our codec with iroh-gossip 0.101.0. `testing/iroh-gossip-vectors.jsonl` holds messages that the crate's own
 * types encoded. `testing/iroh-gossip-captured.jsonl` holds what a live peer sent on its streams. The code in
 * `interop/` generates both files, and `npm run test:interop` checks that the crate still produces the first file.
 */
import { readFileSync } from "node:fs";
import { bytesToHex, hexToBytes } from "@meshwork/base";
import { expect, test } from "vitest";
import { decodeTopicHeader, decodeTopicMessage, encodeTopicHeader, encodeTopicMessage } from "./gossip-codec.js";
import { decodeAddrInfo, encodeAddrInfo } from "./peer-data.js";
import { messageOf, type RustVector } from "./testing/rust-notation.js";

function load(name: string): RustVector[] {
  const text = readFileSync(new URL(`./testing/${name}.jsonl`, import.meta.url), "utf8");
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as RustVector);
}

const encoded = load("iroh-gossip-vectors");
const captured = load("iroh-gossip-captured");
const messages = encoded.filter(({ kind }) => kind === "message");
const peerData = encoded.filter(({ kind }) => kind === "peer-data");
const frames = captured.filter(({ name }) => name !== "stream header");

test("the files contain every kind of message", () => {
  const kinds = (vectors: readonly RustVector[]) => new Set(vectors.map(({ value }) => messageOf(value).kind));
  expect(kinds(messages).size).toBe(10);
  expect(kinds(frames).size).toBe(10);
  expect(messages.length).toBeGreaterThan(50);
  expect(peerData.length).toBeGreaterThan(9);
});

test.each(messages)("$name", ({ hex, value }) => {
  const message = messageOf(value);
  expect(decodeTopicMessage(hexToBytes(hex))).toEqual(message);
  // The flag `_respond`, which is the last byte of a Disconnect message, is unused. Our encoder always writes it as
  // false.
  const written = value.Swarm?.Disconnect?._respond ? hex.replace(/01$/, "00") : hex;
  expect(bytesToHex(encodeTopicMessage(message))).toBe(written);
});

test.each(peerData)("$name", ({ hex, value }) => {
  const info = { relayUrl: value.relayUrl ?? undefined, directAddresses: value.directAddresses };
  expect(decodeAddrInfo(hexToBytes(hex))).toEqual(info);
  expect(bytesToHex(encodeAddrInfo(info))).toBe(hex);
  // The encoder sorts the addresses.
  expect(bytesToHex(encodeAddrInfo({ ...info, directAddresses: info.directAddresses.toReversed() }))).toBe(hex);
});

test.each(frames)("captured: $name", ({ hex, value }) => {
  const length = Number.parseInt(hex.slice(0, 8), 16);
  const payload = hex.slice(8);
  expect(payload).toHaveLength(2 * length);
  expect(decodeTopicMessage(hexToBytes(payload))).toEqual(messageOf(value));
  expect(bytesToHex(encodeTopicMessage(messageOf(value)))).toBe(payload);
});

test("captured: the addresses of a live peer", () => {
  const join = captured.find(({ name }) => name === "Join")!;
  const info = decodeAddrInfo(hexToBytes(join.value.Swarm.Join));
  expect(info.relayUrl).toBeUndefined();
  expect(info.directAddresses).toHaveLength(1);
  expect(info.directAddresses[0]).toMatch(/^127\.0\.0\.1:\d+$/);
  expect(bytesToHex(encodeAddrInfo(info))).toBe(join.value.Swarm.Join);
});

test("captured: a stream's header", () => {
  const { hex, value } = captured.find(({ name }) => name === "stream header")!;
  expect(hex.slice(0, 8)).toBe("00000020");
  expect(decodeTopicHeader(hexToBytes(hex.slice(8)))).toBe(value.topic);
  expect(bytesToHex(encodeTopicHeader(value.topic))).toBe(hex.slice(8));
});
