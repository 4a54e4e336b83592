/**
 * Throws if a leaf has an option that only full members support, or a full member has an option that only leaves
 * support.
 */
import { MeshError } from "@meshwork/base";
import { LABEL_LIMITS } from "@meshwork/protocol";
import type { ResolvedOptions } from "./options.js";
import { LEAVES } from "./rows/events.js";

export function checkLeafOptions(options: ResolvedOptions): void {
  const { isLeaf, keep, observe, contacts, backbone, network, homeTags } = options;
  const tagCount = Object.keys(homeTags).length;
  if (tagCount > LABEL_LIMITS.tags)
    throw new MeshError("MESH_E_BAD_OPTION", `homeTags has ${tagCount} tags, at most ${LABEL_LIMITS.tags}`);
  if (!isLeaf) {
    const times = ["sendEveryMs", "syncEveryMs", "keepAliveMs"] as const;
    const name = tagCount > 0 ? "homeTags" : times.find((each) => options[each] !== LEAVES[each].default);
    if (name === undefined) return;
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      `${name} (${LEAVES[name].variable}) is only for leaves; add --leaf, or leaf: true`,
    );
  }
  const reasons = [
    keep.size > 0 && "it keeps no topics and runs no MQTT hub, because other nodes cannot connect to it",
    network.relay !== undefined && "it serves no relay, because other nodes cannot connect to it",
    (observe.length > 0 || contacts.size > 0 || backbone !== undefined) &&
      "it reaches only its own mesh; remove observe, contacts and backbone",
    network.discovery.length > 0 && "it finds its home by its seeds, because discovery would cost bytes all the time",
  ];
  const reason = reasons.find((each) => each !== false);
  if (reason !== undefined) throw new MeshError("MESH_E_LEAF", reason);
}
