/**
 * Builds valid frames for each kind of stream, as input for the fuzzer. The frames are created with the real codecs,
 * and signed with the key of the fuzzer's own node.
 */
import { createPrivateKey, sign } from "node:crypto";
import { createBLAKE3 } from "hash-wasm";
import * as protocol from "../../packages/protocol/dist/index.js";
import { StreamTag } from "../../packages/transport/dist/index.js";

const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");
const hasher = await createBLAKE3();
const hashHex = (bytes) => hasher.init().update(bytes).digest("hex");
/**
 * Returns the id of the swarm in which a mesh's members gossip. The id is computed in the same way as in a real node.
 */
export const topicOf = (mesh) => hashHex(text(mesh));
const text = (value) => new TextEncoder().encode(value);
const TRACEPARENT = `00-${"ab".repeat(16)}-${"cd".repeat(8)}-01`;

/**
 * Returns sample frames for the fuzzer, grouped by kind of stream. Each key is the byte that identifies a kind. Before
 * gossip frames are sent on a stream, a header must be sent that names their swarm.
 */
export function wireCorpus({ secretKey, id, victimId, topic }) {
  const privateKey = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, secretKey]), format: "der", type: "pkcs8" });
  const signed = (message) => sign(null, message, privateKey);
  const record = recordOf(id, victimId);
  const envelope = protocol.signRecord(record, signed).bytes;
  const accusation = { mesh: "mesh1", accused: victimId, generation: 1, sequence: 1 };
  const obituary = protocol.signObituary(accusation, id, signed, {
    id: victimId,
    signature: signed(new Uint8Array(1)),
  });
  const merged = protocol.signMerged(
    { mesh: "mesh1", issuer: id, contact: victimId, nonce: 7, buried: protocol.buriedBitmap([victimId]) },
    signed,
  );
  const rules = protocol.signRules(
    { mesh: "mesh1", root: id, serial: 1, rules: [{ topic: "sales", days: 1 }] },
    signed,
  );
  const page = protocol.signRevocationPage({ mesh: "mesh1", root: id, index: 0, revoked: [id.slice(0, 32)] }, signed);
  const documents = [rules.bytes, page.bytes];
  const exchange = protocol.encodeRulesExchange({ has: [1, 2 ** 47], documents });
  return {
    topicHeader: protocol.encodeTopicHeader(topic),
    [StreamTag.gossip]: gossipFrames({
      id,
      victimId,
      contents: [envelope, obituary.bytes, merged.bytes, ...documents],
    }),
    [StreamTag.probe]: [
      Uint8Array.of(2, 0),
      protocol.encodeProbeFrame({ kind: "indirect-request", accusation, budgetMs: 1_000 }),
      protocol.encodeProbeFrame({ kind: "indirect-reply", reply: { outcome: "reached", heardAgoMs: 5 } }),
      protocol.encodeProbeFrame({ kind: "obituary", obituary }),
    ],
    [StreamTag.sync]: syncFrames(id, victimId, envelope),
    [StreamTag.stats]: [text('{"intervalMs":250}'), text('{"intervalMs":1e9}')],
    [StreamTag.telemetry]: [
      protocol.encodeTelemetryBatch({ kind: "traces", hops: 0, body: text("{}") }),
      protocol.encodeTelemetryBatch({ kind: "metrics", hops: 1, body: new Uint8Array(1_000) }),
      protocol.encodeTelemetryAnswer("later"),
    ],
    [StreamTag.request]: [
      ...requestFrames(),
      protocol.encodeRequest({ requestId: 9, operation: protocol.RULES_OPERATION, deadlineMs: 1_000, body: exchange }),
    ],
    [StreamTag.message]: [
      protocol.encodeOneWay({ operation: "echo", body: text("x") }),
      protocol.encodeOneWay({ operation: "none", body: new Uint8Array(100), traceparent: TRACEPARENT }),
    ],
    [StreamTag.stream]: [text("x")],
    hello: [
      protocol.encodeHello({ ...helloOf(id), topics: [topic] }),
      protocol.encodeHello({ ...helloOf(id), mesh: "mesh2", topics: [], role: "observer" }),
    ],
  };
}

export function helloOf(id) {
  const name = `mesh1.fuzz.${id.slice(0, 6)}`;
  return { protocolVersion: 1, bootNonce: id.slice(0, 16), mesh: "mesh1", topics: [], role: "member", name };
}

function recordOf(id, neighbor) {
  return {
    id,
    bootNonce: id.slice(0, 16),
    mesh: "mesh1",
    type: "fuzz",
    generation: 1,
    sequence: 1,
    addresses: ["127.0.0.1:9"],
    version: "0.1.0",
    startedAtMs: 1,
    neighbors: [neighbor],
    loadClass: "idle",
    cpuUsedCores: 0.1,
    cpuBudgetCores: 1,
    ramUsedBytes: 1e6,
    ramBudgetBytes: 1e9,
    framesSent: 1,
    framesReceived: 1,
    refreshIntervalMs: 30_000,
    status: "alive",
  };
}

function gossipFrames({ id, victimId, contents }) {
  const peer = { id, data: new Uint8Array(8) };
  const messages = [
    { kind: "join", data: undefined },
    { kind: "forward-join", peer, ttl: 3 },
    { kind: "shuffle", origin: id, nodes: [peer, { id: victimId, data: undefined }], ttl: 3 },
    { kind: "shuffle-reply", nodes: [peer] },
    { kind: "neighbor", priority: "high", data: undefined },
    { kind: "neighbor", priority: "low", data: new Uint8Array(4) },
    { kind: "disconnect", alive: true },
    { kind: "prune" },
    { kind: "graft", id: undefined, round: 1 },
    { kind: "graft", id: "ab".repeat(32), round: 2 },
    { kind: "ihave", messages: [{ id: "cd".repeat(32), round: 1 }] },
    ...contents.map((content) => ({
      kind: "gossip",
      id: hashHex(content),
      content,
      scope: { kind: "swarm", round: 1 },
    })),
    ...contents.map((content) => ({ kind: "gossip", id: "ef".repeat(32), content, scope: { kind: "neighbors" } })),
  ];
  return messages.map(protocol.encodeTopicMessage);
}

function syncFrames(id, victimId, envelope) {
  const versions = [{ id, generation: 1, sequence: 1 }];
  return [
    { kind: "root", mesh: "mesh1", live: 3, digest: new Uint8Array(8) },
    { kind: "equal" },
    { kind: "refused", reason: "no" },
    { kind: "ids", bits: 0, buckets: [0], versions, last: true },
    { kind: "records", items: [{ envelope, ageMs: 5 }], last: true },
    { kind: "want", ids: [id, victimId], last: true },
  ].map(protocol.encodeSyncFrame);
}

/**
 * `fuzz self-test` makes the node crash on a request for the operation `planted`, to check that the fuzzer finds the
 * crash.
 */
function requestFrames() {
  const operations = ["echo", "none", "mesh.directory", "planted"];
  return [
    ...operations.map((operation, i) =>
      protocol.encodeRequest({
        requestId: i + 1,
        operation,
        deadlineMs: 500,
        body: text("{}"),
        traceparent: TRACEPARENT,
      }),
    ),
    protocol.encodeCancel(1),
    protocol.encodeReply({ requestId: 1, outcome: "ok" }),
  ];
}
