/**
 * Lets a leaf use a keeper of an earlier version as a last resort. Such a keeper cannot answer the leaf's request for a
 * home (`mesh.leaf.visit`), so the leaf builds the answer itself from the keeper's directory.
 */
import { LEAF_LIMITS, type LeafWelcome, type NodeRecord, SITES_TOPIC, stableRecord } from "@meshwork/protocol";
import { decodeRemoteDirectory } from "../directory/remote-directory.js";
import { DIRECTORY_OPERATION } from "../targets/directory-answers.js";
import { ask, type LeafParts } from "./leaf-parts.js";

const UNKNOWN_BOOT = "0".repeat(16);

/**
 * Builds the list of keepers that a leaf normally gets from its home. The node `asked` runs an earlier version of
 * meshwork and cannot send this list, so the list is built from that node's directory. `isEarlier` returns whether the
 * leaf has found that a keeper runs an earlier version. The leaf tries such keepers last.
 */
export async function welcomeOfEarlier(
  parts: LeafParts,
  asked: string,
  topics: readonly string[],
  isEarlier: (id: string) => boolean,
): Promise<LeafWelcome> {
  const { mesh } = parts.options;
  const keepers = new Map<string, NodeRecord>();
  const add = async (filter: object, kept: readonly string[]) => {
    for (const { id, type, addresses, relayUrl } of decodeRemoteDirectory(
      await ask(parts, asked, DIRECTORY_OPERATION, filter),
    )) {
      const hello = parts.transport.peer(id)?.hello;
      const credential = hello?.credentials?.find((each) => each.mesh === mesh)?.pass;
      keepers.set(
        id,
        stableRecord({
          ...{ id, mesh, type, addresses, bootNonce: hello?.bootNonce ?? UNKNOWN_BOOT, servesGroups: true },
          keeps: [...(keepers.get(id)?.keeps ?? []), ...kept],
          ...(relayUrl !== undefined && { relayUrl }),
          ...(credential && { credential }),
          ...(id !== asked && !isEarlier(id) && { takesLeaves: true }),
        }),
      );
    }
  };
  await add({ id: asked }, []);
  // Besides the keepers of the leaf's topics, always ask for the keepers of the roster (`SITES_TOPIC`). A leaf that has
  // used no topic yet would otherwise learn of no keeper. Its only possible home would then be the node that it is
  // asking.
  for (const topic of [...topics, SITES_TOPIC]) await add({ keeps: topic }, [topic]);
  const listed = [...keepers.values()].slice(0, LEAF_LIMITS.keepers);
  return {
    isHome: keepers.has(asked),
    keepers: listed,
    keepersDigest: 0,
    isPartial: true,
    rulesSerial: 0,
    rulesDigest: 0,
  };
}
