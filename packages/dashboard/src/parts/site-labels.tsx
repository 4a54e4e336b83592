/**
 * Provides the labels of sites to every component that displays a node's name. The labels are reloaded only when one of
 * them has changed.
 *
 * The page has one provider, which holds at most one label per site.
 */
import { targetOf } from "@meshwork/console/client";
import { createContext, type ReactNode, useContext, useMemo } from "react";
import { idPrefix, shortName } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { useLive } from "../hooks/use-live.js";

const Labels = createContext<ReadonlyMap<string, string>>(new Map());
const Leaves = createContext<ReadonlySet<string>>(new Set());

/** True on the operator's pages, where the name of a site leads to the site's page instead of the map. */
export const LinksToSites = createContext(false);

export function SiteLabels({ children }: { readonly children: ReactNode }) {
  const revision = useLive().data?.cluster.value.sites?.labelsRevision ?? 0;
  const { data } = useApi(revision === 0 ? null : targetOf("GET /api/sites/labels"), revision);
  const labels = useMemo(() => new Map(Object.entries(data?.labels ?? {})), [data]);
  const leaves = useMemo(() => new Set(data?.leaves), [data]);
  return (
    <Labels value={labels}>
      <Leaves value={leaves}>{children}</Leaves>
    </Labels>
  );
}

/** Whether a link to this node leads to its site's page. That is always so for a leaf, which is not on the map. */
export function useLinksToSite(name: string): boolean {
  const [leaves, labels, prefersSites] = [useContext(Leaves), useContext(Labels), useContext(LinksToSites)];
  return leaves.has(name) || (prefersSites && labels.has(name));
}

/** Returns a map from each node's name to its label. */
export function useLabels(): ReadonlyMap<string, string> {
  return useContext(Labels);
}

export interface NodeTextProps {
  readonly name: string;
  /** If true, a node that has no label is shown by its type and id only. */
  readonly brief?: boolean;
  /** If true, the node's label is followed by its full name instead of just its id. */
  readonly whole?: boolean;
}

/**
 * Displays a node's label, or its name if it has no label. Two sites may have the same label, so the node's id follows
 * the label.
 */
export function NodeText({ name, brief = false, whole = false }: NodeTextProps) {
  const label = useLabels().get(name);
  if (label === undefined) return <bdi>{brief ? shortName(name) : name}</bdi>;
  return (
    <span title={name}>
      <bdi className="node-label">{label}</bdi>{" "}
      <span className="node-id">{whole ? name : idPrefix(name.split(".").at(-1) ?? "")}</span>
    </span>
  );
}
