/**
 * The request and the answer of the protocol `/meshwork-admission/1`, with which a node outside the mesh contacts a
 * member. The node normally exchanges its ticket for a pass. It can also send an empty request, and the member then
 * answers with the address from which that request came. The QUIC handshake has already authenticated both node ids.
 */
import { parseSeed } from "../seeds.js";
import {
  bytes,
  copied,
  exactBytes,
  list,
  Message,
  meshName,
  nodeType,
  optional,
  printableText,
  text,
} from "../wire/fields.js";
import { MAX_PASS_BYTES } from "../wire/hello.js";
import { required } from "../wire/protobuf.js";
import { MAX_CHARTER_BYTES } from "./charter.js";
import { TICKET_SECRET_BYTES } from "./ticket.js";

export const MAX_REDEEM_BYTES = 256;
/** This size is enough for a full charter, a pass, and 16 seeds with the longest host names. */
export const MAX_REDEEMED_BYTES = 12_288;

export interface RedeemRequest {
  readonly mesh: string;
  readonly type: string;
  readonly secret: Uint8Array;
}

export type RedeemAnswer =
  | {
      readonly kind: "admitted";
      readonly pass: Uint8Array;
      readonly charter: Uint8Array;
      /** The mesh's topic rules. They are included so that the new node can enforce them from its first call. */
      readonly rules?: Uint8Array | undefined;
      /** Members through which the node can join later, if the issuer is offline. */
      readonly seeds: readonly string[];
    }
  /**
   * `address` is the requesting node's address, as the answering member sees it. It is empty if the two nodes have no
   * direct path.
   */
  | { readonly kind: "seen"; readonly address: string }
  /** `why` gives the reason for the refusal, as one sentence for the operator of the refused node. */
  | { readonly kind: "refused"; readonly why: string };

const MAX_SEEDS = 16;
const MAX_SEED_BYTES = 384;
const MAX_WHY_BYTES = 512;

const REQUEST = new Message({
  mesh: meshName(1),
  type: nodeType(2),
  secret: exactBytes(3, TICKET_SECRET_BYTES, "secret"),
});
const ANSWER = new Message({
  pass: optional(copied(bytes(1, MAX_PASS_BYTES, "pass"))),
  charter: optional(copied(bytes(2, MAX_CHARTER_BYTES, "charter"))),
  seeds: list(
    MAX_SEEDS,
    "seeds",
    text(3, MAX_SEED_BYTES, "seed", (seed) => parseSeed(seed) !== undefined),
  ),
  why: optional(printableText(4, MAX_WHY_BYTES, "why")),
  seen: optional(printableText(5, MAX_SEED_BYTES, "seen")),
  rules: optional(copied(bytes(6, MAX_CHARTER_BYTES, "rules"))),
});

export function encodeRedeem(request: RedeemRequest): Uint8Array {
  return REQUEST.encode(request);
}

export function decodeRedeem(content: Uint8Array): RedeemRequest {
  return REQUEST.decode(content, MAX_REDEEM_BYTES, "redeem");
}

export function encodeRedeemAnswer(answer: RedeemAnswer): Uint8Array {
  if (answer.kind === "refused") return ANSWER.encode({ why: answer.why.slice(0, MAX_WHY_BYTES) });
  if (answer.kind === "seen") return ANSWER.encode({ seen: answer.address });
  // Drop seeds until the answer fits into `MAX_REDEEMED_BYTES`, because earlier versions refuse a longer answer. Nine
  // seeds fit even with a charter and rules of the maximum size.
  for (let seeds = MAX_SEEDS; ; seeds--) {
    const encoded = ANSWER.encode({ ...answer, seeds: answer.seeds.slice(0, seeds) });
    if (encoded.length <= MAX_REDEEMED_BYTES || seeds === 0) return encoded;
  }
}

export function decodeRedeemAnswer(content: Uint8Array): RedeemAnswer {
  const { pass, charter, seeds, why, seen, rules } = ANSWER.decode(content, MAX_REDEEMED_BYTES, "answer to redeem");
  if (seen !== undefined) return { kind: "seen", address: seen };
  if (why !== undefined) return { kind: "refused", why };
  return {
    kind: "admitted",
    pass: required(pass, "pass"),
    charter: required(charter, "charter"),
    seeds,
    ...(rules && { rules }),
  };
}
