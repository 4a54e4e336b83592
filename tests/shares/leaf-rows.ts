/** Defines the flood tests for the operations of leaves, of their homes, and of members that call leaves. */
import { randomBytes } from "node:crypto";
import * as wire from "@meshwork/protocol";
import { LEAF_LIMITS, LEAF_OPERATIONS } from "@meshwork/protocol";
import type { Row } from "./checks.js";
import { operation, request, stream } from "./peer-rows.js";
import type { GreedyPeer, Stand } from "./stand.js";

const TOPICS = Array.from({ length: LEAF_LIMITS.topics }, (_, n) => `${n}`.padStart(63, "t"));

/**
 * Returns the signed record with which a leaf announces itself to its home. Each record differs from the previous one,
 * as after a restart with a new label.
 */
function presenceOf({ id, pass, sign }: GreedyPeer, home: string, n: number): wire.LeafPresence {
  const changing = { bootNonce: randomBytes(8).toString("hex"), tags: { label: `${n}` } };
  const record = wire.encodeRecord(
    wire.stableRecord({ id, mesh: "m", type: "greedy", addresses: [], credential: pass, ...changing }),
  );
  return { record, signature: sign(Buffer.concat([Buffer.from(`meshwork leaf presence ${home}\0`), record])) };
}

const visitOf = (peer: GreedyPeer, { node }: Stand, n: number) =>
  wire.LEAF_VISIT.encode({ presence: presenceOf(peer, node.id, n), topics: TOPICS });

/**
 * Builds a test case for requests that a home forwards to a leaf. The test's flooding peer first registers as a leaf of
 * the tested node. It then sends requests that the node must forward back to the peer, and never answers them.
 */
const forwarded = (entrance: string, bodyOf: (peer: GreedyPeer) => Uint8Array): Row => ({
  entrance,
  right: "member",
  inputs: (peer, stand) => [
    request(peer, "a visit", LEAF_OPERATIONS.visit, visitOf(peer, stand, 0)),
    request(peer, "a silent leaf", entrance, bodyOf(peer)),
  ],
});

export const LEAF_ROWS: readonly Row[] = [
  operation(LEAF_OPERATIONS.visit, "member", (peer, stand) => ({ "new visits": (n) => visitOf(peer, stand, n) })),
  operation(LEAF_OPERATIONS.find, "member", () => ({ "the longest name": "a".repeat(2 ** 20) })),
  forwarded(LEAF_OPERATIONS.dial, ({ id, silentAddress }) => wire.LEAF_DIAL.encode({ id, addresses: [silentAddress] })),
  forwarded(LEAF_OPERATIONS.status, ({ id }) =>
    wire.LEAF_STATUS.encode({ id, nonce: randomBytes(16), body: Buffer.alloc(16_000) }),
  ),
  {
    entrance: LEAF_OPERATIONS.report,
    right: "member",
    inputs: (peer) => {
      const reports = [{ presence: presenceOf(peer, peer.id, 0) }, {}].map((report) =>
        wire.encodeFrame(wire.LEAF_REPORT.encode({ id: peer.id, ...report })),
      );
      const unit = Buffer.concat(Array(100).fill(reports).flat());
      return [stream(peer, "a leaf that comes and goes", LEAF_OPERATIONS.report, "", () => unit)];
    },
  },
];
