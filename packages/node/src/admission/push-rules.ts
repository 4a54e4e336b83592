/** Sends the topic rules and the lists of revoked nodes to one node, by calling its operation `mesh.rules`. */
import {
  decodeRulesExchange,
  encodeRulesExchange,
  lackedDocuments,
  MAX_EXCHANGED_DOCUMENTS,
  type SignedBytes,
} from "@meshwork/protocol";

/** Calls the operation `mesh.rules` on the other node, and returns the body of the reply. */
export type AskRules = (body: Uint8Array) => Promise<Uint8Array>;

/**
 * Sends the documents that the other node lacks. Returns whether that node has all documents afterwards. Rejects if the
 * node does not answer.
 */
export async function pushRules(ask: AskRules, documents: readonly SignedBytes[]): Promise<boolean> {
  let has: readonly number[] = [];
  let lacked: readonly Uint8Array[] | undefined;
  for (;;) {
    const sent = lacked?.slice(0, MAX_EXCHANGED_DOCUMENTS) ?? [];
    ({ has } = decodeRulesExchange(await ask(encodeRulesExchange({ has, documents: sent }))));
    const before = lacked?.length ?? Number.POSITIVE_INFINITY;
    lacked = lackedDocuments(documents, has);
    if (lacked.length === 0 || lacked.length >= before) return lacked.length === 0;
  }
}
