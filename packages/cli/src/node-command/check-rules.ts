/** Checks the settings `type`, `keep` and `follow` against the pass and the rules in the node's data directory. */
import { MeshError } from "@meshwork/base";
import { whyForbidden } from "@meshwork/events";
import { readMembership, Verifier } from "@meshwork/node";
import { readStoredRules, type resolveOptions } from "@meshwork/node/parts";
import { Admission, classifyName, decodePass, isTopicName, rightsRuleFor } from "@meshwork/protocol";

type Resolved = ReturnType<typeof resolveOptions>;

/** Returns undefined unless the node knows that its mesh is closed. */
function closedMeshOf({ mesh, dataDir }: Resolved) {
  const stored = readMembership(dataDir)?.meshes.get(mesh);
  if (stored === undefined) return undefined;
  const admission = new Admission({ mesh, root: stored.root, verify: new Verifier().verify });
  for (const document of [stored.charter, ...(readStoredRules(dataDir)?.get(mesh) ?? [])])
    if (document !== undefined) admission.offer(document);
  return admission.mode === "closed" ? { admission, pass: stored.pass && decodePass(stored.pass) } : undefined;
}

/** Throws if the node's pass does not name its type. The node would start, and every member would refuse it. */
export function checkTypeOfPass(resolved: Resolved): void {
  const { mesh, type } = resolved;
  const types = closedMeshOf(resolved)?.pass?.types ?? [];
  if (types.length === 0 || types.includes(type)) return;
  throw new MeshError(
    "MESH_E_NOT_ADMITTED",
    `the node's pass is for the type ${types.join(" or ")}, so ${mesh} would refuse it as ${type}`,
  );
}

/** Returns an explanation for each topic that a rule forbids the node to keep or follow. */
export function forbiddenByRules(resolved: Resolved): string[] {
  const { keep, follow } = resolved;
  const closed = keep.size + follow.length === 0 ? undefined : closedMeshOf(resolved);
  if (closed === undefined) return [];
  const { admission, pass } = closed;
  const type = pass?.types.length === 0 ? undefined : resolved.type;
  const explain = (option: "keep" | "follow") => (topic: string) =>
    whyForbidden(rightsRuleFor(admission.rules?.rules ?? [], topic), { topic, option, type }) ?? [];
  const kept = [...keep.keys()].filter((name) => isTopicName(name) && classifyName(name).kind === "ordinary");
  const followed = follow.filter((name) => !keep.has(name) && !keep.has("*"));
  return [...kept.flatMap(explain("keep")), ...followed.flatMap(explain("follow"))];
}
