/** Checks the settings `keep` and `follow` against the rules that the node has stored in its data directory. */
import { whyForbidden } from "@meshwork/events";
import { readMembership, Verifier } from "@meshwork/node";
import { readStoredRules, type resolveOptions } from "@meshwork/node/parts";
import { Admission, classifyName, decodePass, isTopicName, rightsRuleFor } from "@meshwork/protocol";

/** Returns an explanation for each topic that a rule forbids the node to keep or follow. */
export function forbiddenByRules({ mesh, dataDir, keep, follow, ...own }: ReturnType<typeof resolveOptions>): string[] {
  if (keep.size + follow.length === 0) return [];
  const stored = readMembership(dataDir)?.meshes.get(mesh);
  if (stored === undefined) return [];
  const admission = new Admission({ mesh, root: stored.root, verify: new Verifier().verify });
  for (const document of [stored.charter, ...(readStoredRules(dataDir)?.get(mesh) ?? [])])
    if (document !== undefined) admission.offer(document);
  if (admission.mode !== "closed") return [];
  const type = stored.pass !== undefined && decodePass(stored.pass).types.length === 0 ? undefined : own.type;
  const explain = (option: "keep" | "follow") => (topic: string) =>
    whyForbidden(rightsRuleFor(admission.rules?.rules ?? [], topic), { topic, option, type }) ?? [];
  const kept = [...keep.keys()].filter((name) => isTopicName(name) && classifyName(name).kind === "ordinary");
  const followed = follow.filter((name) => !keep.has(name) && !keep.has("*"));
  return [...kept.flatMap(explain("keep")), ...followed.flatMap(explain("follow"))];
}
