/**
 * The table of the frames that each node has sent and received since it started, by kind. If a node does not report a
 * kind, the cell shows a dash.
 */
import type { NodeView } from "@meshwork/console/api-types";
import { useRef } from "react";
import { bytesText, countText, displayName } from "../format/texts.js";
import { useWindowRows } from "../hooks/use-window-rows.js";
import { Empty } from "../parts/section.js";
import { AgeCell, NodeName } from "../parts/texts.js";
import type { Received } from "../state/live-state.js";
import { SpacerRow } from "../tables/table.js";

const ROW_PX = 27;
const WAYS = [
  { way: "tx", look: "num kind", about: "Frames sent", count: "sent", bytes: "sentBytes" },
  { way: "rx", look: "num", about: "Frames received", count: "received", bytes: "receivedBytes" },
] as const;

export function FramesTable({ rows }: { readonly rows: readonly Received<NodeView>[] }) {
  const ref = useRef<HTMLDivElement>(null);
  const { from, to, abovePx, belowPx } = useWindowRows(ref, rows.length, ROW_PX);
  const kinds = frameKinds(rows.map((row) => row.value));
  if (kinds.length === 0)
    return (
      <Empty title="No frame counts yet">
        They arrive with the first metrics of a node, within seconds of its start.
      </Empty>
    );
  return (
    <div className="box table-frame" ref={ref}>
      <table className="frames-table named">
        <thead>
          <tr>
            <th rowSpan={2}>Name</th>
            {kinds.map((kind) => (
              <th key={kind} colSpan={2} scope="colgroup" className="kind">
                {kind}
              </th>
            ))}
            <th rowSpan={2} className="num">
              Metrics age
            </th>
          </tr>
          <tr>
            {kinds.flatMap((kind) =>
              WAYS.map(({ way, look, about }) => (
                <th key={`${kind}-${way}`} className={look} title={`${about}: ${kind}`}>
                  {way.toUpperCase()}
                </th>
              )),
            )}
          </tr>
        </thead>
        <tbody>
          <SpacerRow heightPx={abovePx} />
          {rows.slice(from, to).map(({ value: node, receivedAtMs }) => {
            const name = displayName(node);
            return (
              <tr key={node.key} className={`state-${node.state}`}>
                <th scope="row">
                  <NodeName name={name} />
                </th>
                {kinds.flatMap((kind) =>
                  WAYS.map(({ way, look, count, bytes }) => (
                    <td
                      key={`${kind}-${way}`}
                      className={look}
                      title={bytesText(node.frames?.[kind]?.[bytes])}
                      data-testid={`frames-${kind}-${way}-${name}`}
                    >
                      {countText(node.frames?.[kind]?.[count])}
                    </td>
                  )),
                )}
                <AgeCell ageMs={node.statsAgeMs} receivedAtMs={receivedAtMs} />
              </tr>
            );
          })}
          <SpacerRow heightPx={belowPx} />
        </tbody>
      </table>
    </div>
  );
}

/** Returns a node's row for an export of the table. The row has one field for each frame counter. */
export function framesOf({ value, receivedAtMs }: Received<NodeView>): Received<object> {
  const counts = Object.entries(value.frames ?? {}).flatMap(([kind, of]) =>
    Object.entries(of).map(([what, count]) => [`${kind} ${what}`, count]),
  );
  return { value: { name: value.name, ...Object.fromEntries(counts) }, receivedAtMs };
}

const FAMILIAR = ["message", "request", "gossip", "probe", "sync", "stats", "telemetry", "stream", "hello"];

/** The kinds of frames that nodes report. Common kinds come first. */
export function frameKinds(nodes: Iterable<NodeView>): string[] {
  const seen = new Set<string>();
  for (const node of nodes) for (const kind of Object.keys(node.frames ?? {})) seen.add(kind);
  const rest = [...seen].filter((kind) => !FAMILIAR.includes(kind)).sort();
  return [...FAMILIAR.filter((kind) => seen.has(kind)), ...rest];
}
