import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { NodeProfile } from "../api/profile-types.js";
import type { CpuProfile } from "./cpu-profile.js";
import { decodeProfile, decodeProfileRequest, encodeProfile, encodeProfileRequest } from "./profile-wire.js";

const profile = JSON.parse(readFileSync(new URL("../../test/small.cpuprofile", import.meta.url), "utf8")) as CpuProfile;
const window = {
  durationMs: 100,
  cpuMs: 12.5,
  connectionsOpened: 0,
  threads: [{ name: "node", role: "main" as const, cpuMs: 12, wakeUps: 31 }],
  frames: { gossip: { sent: 1, received: 2, sentBytes: 30, receivedBytes: 40 } },
};
const result: NodeProfile = {
  node: "mesh1.broker.aaaaaa",
  process: { pid: 7, shared: false },
  samplingIntervalUs: 1_000,
  quiet: window,
  sampled: { ...window, threads: null },
  profile,
};
const bytes = (text: string) => new TextEncoder().encode(text);
const packed = (value: unknown) => gzipSync(JSON.stringify(value));

test("a request and a profile survive encoding, and compression saves more than two thirds of the profile's size", async () => {
  expect(decodeProfileRequest(bytes(encodeProfileRequest(1_500)))).toBe(1_500);
  const body = await encodeProfile(result);
  expect(await decodeProfile(body)).toEqual(result);
  expect(body.byteLength).toBeLessThan(JSON.stringify(result).length / 3);
});

test.each([
  "",
  "{}",
  "null",
  "7",
  '{"durationMs":99}',
  '{"durationMs":60001}',
  '{"durationMs":"500"}',
  '{"durationMs":500.5}',
  "{",
  " ".repeat(300),
])("the request %j is rejected", (text) => {
  expect(() => decodeProfileRequest(bytes(text))).toThrow(expect.objectContaining({ code: "MESH_E_REFUSED" }));
});

test("the profiled node rejects a profile that has too many call sites or is too large after compression", async () => {
  const [first] = profile.nodes;
  if (first === undefined) throw new Error("the recorded profile is empty");
  const many = { ...profile, nodes: new Array(20_001).fill(first) };
  const refusal = { code: "MESH_E_BODY_TOO_LARGE", message: expect.stringContaining("take a shorter one") };
  await expect(encodeProfile({ ...result, profile: many })).rejects.toMatchObject(refusal);
  // Use random function names, so that gzip cannot shrink the profile enough to fit into a reply.
  const random = new Random(1);
  const noise = Array.from({ length: 20_000 }, (_, id) => ({
    ...first,
    id,
    callFrame: { ...first.callFrame, functionName: Buffer.from(random.bytes(80)).toString("base64") },
  }));
  await expect(encodeProfile({ ...result, profile: { ...profile, nodes: noise } })).rejects.toMatchObject(refusal);
});

test.each([
  ["data that is not gzip", bytes("{}")],
  ["invalid JSON", gzipSync("{")],
  ["another object", packed({ hello: 1 })],
  ["an invalid profile", packed({ ...result, profile: { nodes: [] } })],
  ["a window without CPU time", packed({ ...result, quiet: { ...window, cpuMs: null } })],
  ["invalid threads", packed({ ...result, quiet: { ...window, threads: [{ name: "x" }] } })],
  ["invalid frames", packed({ ...result, sampled: { ...window, frames: { gossip: {} } } })],
  ["a process without a pid", packed({ ...result, process: { shared: false } })],
  ["64 MB of unpacked data", gzipSync(Buffer.alloc(64 * 1024 * 1024))],
])("a reply with %s is a protocol error of the peer", async (_title, body) => {
  await expect(decodeProfile(body)).rejects.toMatchObject({ code: "MESH_E_PROTOCOL" });
});
