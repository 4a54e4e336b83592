/** Display texts that say who may join a mesh, and that describe a node's pass. */
import type { MeshRules, NodeView } from "@meshwork/console/api-types";
import { minuteText, UNKNOWN } from "../format/texts.js";

const MODE_TEXT: Readonly<Record<MeshRules["mode"], string>> = {
  closed: "Only nodes with a pass may join",
  ask: "Every node may join, and those without a pass are marked",
  open: "Every node may join",
};

/** Returns the mesh's admission mode and its explanation, or undefined if the mesh has no authority. */
export function modeOf(admission: readonly MeshRules[], mesh: string) {
  const rules = admission.find((each) => each.mesh === mesh);
  return rules && { mode: rules.mode, meaning: MODE_TEXT[rules.mode] };
}

/**
 * Returns the admission mode of the meshes, such as `closed`, or `mesh1 closed, mesh2 open` if they differ. Returns an
 * empty string if no mesh has an authority.
 */
export function modesText(admission: readonly MeshRules[], meshes: readonly string[]): string {
  if (admission.length === 0) return "";
  const modes = meshes.map((mesh) => modeOf(admission, mesh)?.mode ?? "open");
  if (new Set(modes).size === 1) return modes[0] ?? "";
  return meshes.map((mesh, at) => `${mesh} ${modes[at]}`).join(", ");
}

export interface PassText {
  /** When the pass was issued, or why there is none. */
  readonly text: string;
  /** The node or authority that issued the pass. */
  readonly from: string | null;
  readonly detail: string;
  /** True if the node has no valid pass, although its mesh has an authority. */
  readonly isMissing: boolean;
}

/** Describes the node's pass. Returns undefined if the node's mesh has no authority. */
export function passText(
  { mesh, live, pass, revoked }: NodeView,
  admission: readonly MeshRules[],
): PassText | undefined {
  if (modeOf(admission, mesh) === undefined) return undefined;
  if (revoked) return { ...MISSING, text: "removed", detail: "The authority removed the node from its mesh" };
  if (!live) return { text: UNKNOWN, from: null, detail: "Known only for live nodes", isMissing: false };
  if (pass === null) return { ...MISSING, text: "none", detail: "The node has no valid pass" };
  const from = pass.issuer === "authority" ? "the authority" : pass.issuer;
  return { text: minuteText(pass.issuedAtMs), from, detail: `Issued by ${from}`, isMissing: false };
}

const MISSING = { from: null, isMissing: true };
