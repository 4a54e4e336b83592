/** Defines a leaf's handlers for the requests that its home and the console send. */
import { isSocketAddress } from "@meshwork/base";
import { LEAF_DIAL, LEAF_OPERATIONS, LEAF_STATUS, LEAF_STATUS_REPLY } from "@meshwork/protocol";
import { CloseCode } from "@meshwork/transport";
import type { Handler, IncomingRequest, NodeStats } from "../api/types.js";
import type { Leaf } from "./leaf.js";
import type { LeafParts } from "./leaf-parts.js";
import { statusMessage } from "./proofs.js";

/** Answers `mesh.topic.status`. */
type AnswerStatus = (call: Pick<IncomingRequest, "from" | "body" | "signal">) => Promise<Uint8Array>;

export function leafHandlers(
  { identity, transport, liveness }: LeafParts,
  leaf: Leaf,
  status: AnswerStatus,
  statsFor: (peerId: string) => NodeStats,
): Readonly<Record<string, Handler>> {
  return {
    [LEAF_OPERATIONS.news]: () => leaf.visitAgain(),
    [LEAF_OPERATIONS.usage]: ({ from }) => {
      const { uptimeMs, disk, problems, leaf: { sentBytes, receivedBytes, bytesPerMonth } = {} } = statsFor(from.id);
      const usage = { uptimeMs, disk, sentBytes, receivedBytes, bytesPerMonth };
      return { body: JSON.stringify(problems?.open.length ? { ...usage, problems } : usage) };
    },
    [LEAF_OPERATIONS.dial]: async ({ body }) => {
      const { id, addresses, relayUrl } = LEAF_DIAL.decode(body);
      // The member `id` has no connection to this leaf, and asks through the leaf's home to be dialled. If the leaf
      // still has a connection to that member, the connection may date from before the member restarted. Probe the
      // connection, and close it if it is dead.
      if (transport.isConnected(id) && !(await liveness.isAlive(id))) transport.disconnect(id, CloseCode.probeTimeout);
      await leaf.dialer.connect({ id, addresses: addresses.filter(isSocketAddress), relayUrl });
    },
    [LEAF_OPERATIONS.status]: async ({ from, body: question, signal }) => {
      const body = await status({ from, body: LEAF_STATUS.decode(question).body, signal });
      return { body: LEAF_STATUS_REPLY.encode({ body, signature: identity.sign(statusMessage(question, body)) }) };
    },
  };
}
