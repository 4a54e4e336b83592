/** Tests broadcasts, probe frames and syncs with damaged and random bytes. */

import { DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeBroadcast } from "../wire/broadcast.js";
import { buriedBitmap, signMerged, verifyMerged } from "../wire/merged.js";
import { verifyObituary } from "../wire/obituary.js";
import { decodeProbeFrame, encodeProbeFrame, type ProbeFrame } from "../wire/probe.js";
import { decodeSyncFrame, encodeSyncFrame, type SyncFrame } from "../wire/sync.js";
import { damaged, decodes } from "../wire/testing/damaged.js";
import { Directory } from "./directory.js";
import { readSyncOpening, SyncSession } from "./sync.js";
import { testHash, testId, testSigned } from "./testing/records.js";
import { testObituary, testSignedBy, testSigner, testVerify } from "./testing/signatures.js";
import { makeTopic } from "./testing/topic.js";

const [SELF, PEER, ISSUER, WITNESS] = [0, 1, 2, 3].map(testId) as [string, string, string, string];
const accusation = { mesh: "mesh1", accused: PEER, generation: 1, sequence: 1 };
const obituary = testObituary(accusation, ISSUER, WITNESS);
const BROADCASTS = [
  testSignedBy({ id: PEER, sequence: 7, relayUrl: "https://relay", credential: new Uint8Array(9), cpuUsedCores: 0.5 }),
  testSignedBy({ id: PEER, sequence: 9, status: "leaving", neighbors: [ISSUER, WITNESS], addresses: [] }),
  obituary,
  testObituary({ ...accusation, accused: SELF, sequence: 3 }, ISSUER, WITNESS),
  signMerged(
    { mesh: "mesh1", issuer: ISSUER, contact: PEER, nonce: 3, buried: buriedBitmap([SELF]) },
    testSigner(ISSUER),
  ),
].map(({ bytes }) => bytes);
const PROBES: Uint8Array[] = (
  [
    { kind: "indirect-request", accusation, budgetMs: 1_000 },
    { kind: "indirect-reply", reply: { outcome: "reached", heardAgoMs: 12 } },
    {
      kind: "indirect-reply",
      reply: { outcome: "unreached", generation: 1, sequence: 2, signature: new Uint8Array(64).fill(3) },
    },
    { kind: "indirect-reply", reply: { outcome: "declined" } },
    { kind: "obituary", obituary },
  ] satisfies ProbeFrame[]
).map(encodeProbeFrame);
const SYNCS: Uint8Array[] = (
  [
    { kind: "root", mesh: "mesh1", live: 3, digest: new Uint8Array(8) },
    { kind: "equal" },
    { kind: "refused", reason: "mesh_mismatch: mesh2" },
    { kind: "buckets", live: 3, bits: 4, digests: new Uint8Array(128).fill(7) },
    { kind: "ids", bits: 4, buckets: [0, 3], versions: [{ id: PEER, generation: 1, sequence: 2 }], last: true },
    { kind: "records", items: BROADCASTS.map((envelope) => ({ envelope, ageMs: 5 })), last: false },
    { kind: "records", items: [], last: true },
    { kind: "want", ids: [PEER, ISSUER], last: true },
  ] satisfies SyncFrame[]
).map(encodeSyncFrame);

test("A broadcast is read or refused with DecodeError, and what was read can be verified", () => {
  decodes(BROADCASTS, (bytes) => {
    const read = decodeBroadcast(bytes);
    if (read.kind === "obituary") verifyObituary(read.obituary, testVerify);
    if (read.kind === "merged") verifyMerged(read.merged, testVerify);
  });
});

test("A probe frame is read or refused with DecodeError", () => {
  decodes(PROBES, (bytes) => {
    const frame = decodeProbeFrame(bytes);
    if (frame.kind === "obituary") verifyObituary(frame.obituary, testVerify);
  });
});

test("A sync frame is read or refused with DecodeError, and so is the mesh that it opens for", () => {
  decodes(SYNCS, decodeSyncFrame);
  decodes(SYNCS.slice(0, 2), readSyncOpening);
});

test("A sync of damaged frames succeeds or fails, but never throws", () => {
  // `turns` lists, in order, the valid frames that each side of a directory sync receives. The test sends some of them
  // before the damaged frames, so that damage can occur at every stage of a sync.
  const [root, , , buckets, ids, records, last, want] = SYNCS as [Uint8Array, ...Uint8Array[]];
  const turns = { initiator: [buckets, records, last, want], responder: [root, ids, records, last] };
  const frames = fc.array(fc.oneof(fc.constantFrom(...SYNCS), damaged(SYNCS)), { maxLength: 8 });
  const ends = new Map<string, number>();
  fc.assert(
    fc.property(frames, fc.nat(4), fc.boolean(), (rest, valid, initiates) => {
      const directory = new Directory({ mesh: "mesh1", self: SELF, hash: testHash });
      for (const id of [SELF, ISSUER, WITNESS]) directory.apply(testSigned({ id }), {}, 0);
      const before = directory.entries();
      const session = new SyncSession(directory);
      if (initiates) session.start();
      const first = initiates ? turns.initiator : turns.responder;
      let isOver = false;
      for (const frame of [...first.slice(0, valid), ...rest].filter((bytes) => bytes !== undefined)) {
        const outputs = session.handle(frame, 1_000);
        if (isOver) expect(outputs).toEqual([]);
        for (const output of outputs) {
          isOver ||= output.kind === "done" || output.kind === "failed";
          ends.set(output.kind, (ends.get(output.kind) ?? 0) + 1);
          if (output.kind === "failed") expect(output.error).toBeInstanceOf(DecodeError);
        }
      }
      // A sync session only outputs the records that it receives. It must not change the directory itself.
      expect(directory.entries()).toEqual(before);
    }),
  );
  for (const kind of ["send", "verify", "done", "failed"])
    expect([kind, (ends.get(kind) ?? 0) > 5]).toEqual([kind, true]);
});

test("Readable content never breaks a membership, even if all signatures count as valid", () => {
  let applied = 0;
  fc.assert(
    fc.property(fc.array(damaged(BROADCASTS), { minLength: 1, maxLength: 12 }), (contents) => {
      const topic = makeTopic({ self: SELF, members: [PEER, ISSUER, WITNESS], verify: () => true });
      topic.hand({ kind: "neighbor-up", peer: PEER });
      const before = topic.of("change").length;
      for (const content of contents) {
        topic.receive(content, PEER);
        topic.runTo(topic.nowMs + 300);
      }
      applied += topic.of("change").length - before;
      // The name of every accepted member must contain its type. The directory must also have the member's signed
      // record, so that the node can forward it.
      for (const { id, name, record } of topic.machine.directory.entries()) {
        expect(name).toContain(record.type);
        expect(topic.machine.directory.envelopeOf(id, topic.nowMs)?.signed.bytes.length).toBeGreaterThan(0);
      }
      topic.runTo(topic.nowMs + 120_000);
      expect(topic.machine.version.sequence).toBeGreaterThan(0);
    }),
  );
  expect(applied).toBeGreaterThan(0);
});
