/**
 * Encodes the tags that tell the members of a backbone how to reach a speaker's mesh. The tags hold the seed of the
 * node that started the speaker. A tag has at most 64 bytes, so the seed is split across several tags.
 */
import { isNodeId } from "@meshwork/base";
import { isTagValue, parseSeed, type Seed } from "@meshwork/protocol";

const [ID, ADDRESS, RELAY] = ["home-id", "home", "home-relay"] as const;

export function homeTags(seed: string): Readonly<Record<string, string>> {
  const { id, address, relay } = parseSeed(seed);
  return { [ID]: id, [ADDRESS]: address, ...(relay !== undefined && isTagValue(relay) && { [RELAY]: relay }) };
}

/**
 * Returns a seed of the mesh that a speaker represents. The seed is read from the speaker's tags. Returns undefined if
 * the node is not a speaker.
 */
export function homeOf({
  tags = {},
}: {
  readonly tags?: Readonly<Record<string, string>> | undefined;
}): Seed | undefined {
  const { [ID]: id = "", [ADDRESS]: address, [RELAY]: relay } = tags;
  if (!isNodeId(id) || address === undefined) return undefined;
  try {
    return parseSeed(`${id}@${address}${relay === undefined ? "" : `+${relay}`}`);
  } catch {
    return undefined;
  }
}
