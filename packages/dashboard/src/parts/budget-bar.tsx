import type { NodeView } from "@meshwork/console/api-types";
import { bytesText, coresText, shareOf } from "../format/texts.js";
import { steadyCpuCores } from "../model/consumers.js";

/**
 * Shows how much of its CPU or memory budget a node uses, as text and as a bar. If the usage is unknown, it shows a
 * dash and no bar.
 */
export function BudgetBar({ node, of }: { readonly node: NodeView; readonly of: "CPU" | "memory" }) {
  const [used, budget, text] =
    of === "CPU"
      ? [steadyCpuCores(node), node.cpuBudgetCores, coresText]
      : [node.ramUsedBytes, node.ramBudgetBytes, bytesText];
  const share = shareOf(used, budget);
  const known = share === null ? `${of}: unknown` : `${of}: ${Math.round(share * 1_000) / 10} % of its budget`;
  const shared = "Unknown for a single node: several nodes share the process, see the note above";
  return (
    <div className="budget" title={node.process?.shared === true ? shared : known}>
      <span className="budget-text small">
        {text(used)} <span className="muted">/ {text(budget)}</span>
      </span>
      <ShareBar share={share} />
    </div>
  );
}

export function ShareBar({ share }: { readonly share: number | null }) {
  const level = share === null ? "" : share >= 0.8 ? "bad" : share >= 0.5 ? "warn" : "good";
  return (
    <span className="bar" aria-hidden="true">
      {share !== null && <span className={`fill tone-${level}`} style={{ width: `${Math.min(100, share * 100)}%` }} />}
    </span>
  );
}
