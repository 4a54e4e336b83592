/** The table of nodes. Each row shows a node's state, uptime, gossip connections, CPU, memory and frame rates. */
import type { MeshRules, NodeView } from "@meshwork/console/api-types";
import type { ReactNode } from "react";
import { countText, displayName, rateText, UNKNOWN } from "../format/texts.js";
import { useSize } from "../hooks/use-size.js";
import { useWindowRows } from "../hooks/use-window-rows.js";
import { passText } from "../model/admission.js";
import { consumerRank } from "../model/consumers.js";
import { linkReport } from "../model/link-kind.js";
import { BudgetBar } from "../parts/budget-bar.js";
import { AgeCell, NodeName, NodeState, Opinions, TypeMark } from "../parts/texts.js";
import type { Received } from "../state/live-state.js";
import type { Sorting } from "../tables/sorting.js";
import { num, SpacerRow, Table } from "../tables/table.js";
import { NAME_ORDER } from "./node-order.js";
import { ConsumerMark, useCpuLines } from "./node-tiles.js";
import type { ShownNodes } from "./shown-nodes.js";

export interface NodeTableProps {
  readonly shown: ShownNodes;
  readonly chosen: string | null;
  /** The sort order. Null means the default order by mesh, type and name. */
  readonly order: Sorting | null;
  readonly onOrder: (order: Sorting) => void;
}

const PASS = { by: "pass", text: "Pass", about: "When the node's pass was issued. Point at a time to see by whom" };
const LINKS_ABOUT =
  "Links to other members of the mesh that either end reports. In brackets: links that only one end reports";

const headsOf = (admission: readonly MeshRules[], withLines: boolean) => [
  { by: "name", text: "Name" },
  { by: "state", text: "State" },
  { by: "type", text: "Type" },
  { by: "mesh", text: "Mesh" },
  ...(admission.length > 0 ? [PASS] : []),
  { by: "up", ...num("Uptime", "Time since the node's start, by its own clock") },
  { by: "links", ...num("Links", LINKS_ABOUT) },
  {
    by: "cpu",
    text: withLines ? "CPU (cores), last hour" : "CPU (cores)",
    about: "CPU cores used, on average over a minute / the node's budget",
    isFalling: true,
  },
  { by: "ram", text: "Memory", about: "Memory used / the node's budget", isFalling: true },
  { by: "tx", ...num("TX/min", "Frames sent per minute, over the last 60 s") },
  { by: "rx", ...num("RX/min", "Frames received per minute, over the last 60 s") },
  num("Sent", "Frames sent since the node's start"),
  num("Received", "Frames received since the node's start"),
  { by: "age", ...num("Metrics age", "Age of the node's metrics") },
  num("Record age", "Age of the node's record in the console's directory"),
];

/** The normal height of a row. A row is taller if nodes disagree about the state of its node. */
const ROW_PX = 36;
/** From this width on, the table has room for the CPU sparklines. */
const ROOMY_PX = 1_380;

export function NodeTable({ shown, chosen, order, onOrder }: NodeTableProps) {
  const { rows, admission } = shown;
  const [ref, { width }] = useSize<HTMLDivElement>();
  const { from, to, abovePx, belowPx } = useWindowRows(ref, rows.length, ROW_PX);
  const isRoomy = width >= ROOMY_PX;
  const lines = useCpuLines({ wanted: isRoomy });
  const sorting = order ?? NAME_ORDER;
  return (
    <div ref={ref}>
      <Table
        heads={headsOf(admission, isRoomy)}
        order={{ sorting, onSort: onOrder }}
        className="nodes-table named"
        saved={() => rows}
      >
        <SpacerRow heightPx={abovePx} />
        {rows.slice(from, to).map((row) => (
          <NodeRow key={row.value.key} row={row} shown={shown} chosen={chosen}>
            {lines.get(row.value.name) ?? (isRoomy && <span className="cpu-line" />)}
          </NodeRow>
        ))}
        <SpacerRow heightPx={belowPx} />
      </Table>
    </div>
  );
}

interface NodeRowProps {
  readonly shown: ShownNodes;
  readonly chosen: string | null;
  readonly row: Received<NodeView>;
  /** The node's CPU sparkline, if the table has room for it. */
  readonly children: ReactNode;
}

function NodeRow({ row, shown, chosen, children }: NodeRowProps) {
  const { links, consumers, admission } = shown;
  const { value: node, receivedAtMs } = row;
  const name = displayName(node);
  const own = node.id === null ? undefined : links.get(node.id);
  // Show an uptime only for live nodes. The displayed value grows every second, which would be wrong for a departed
  // node.
  const uptimeMs = node.live && node.uptimeMs !== null ? node.uptimeMs + (node.statsAgeMs ?? 0) : null;
  const oneSided = own?.filter((link) => linkReport(link) !== "both").length ?? 0;
  const pass = passText(node, admission);
  const rank = consumerRank(consumers, node.key);
  const classes = [`state-${node.state}`, chosen === name && "chosen", rank !== null && `stands-${rank}`];
  return (
    <tr data-testid={`node-row-${name}`} className={classes.filter(Boolean).join(" ")}>
      <th scope="row">
        <NodeName name={name} /> <ConsumerMark consumers={consumers} rowKey={node.key} />
      </th>
      <td className="state-cell" data-testid={`state-${name}`}>
        <NodeState row={row} brief />
        <Opinions row={row} brief />
      </td>
      <td>
        <TypeMark type={node.type} />
      </td>
      <td>{node.mesh}</td>
      {admission.length > 0 && (
        <td className={pass?.isMissing ? "bad" : undefined} title={pass?.detail} data-testid={`pass-${name}`}>
          {pass?.text ?? "not needed"}
        </td>
      )}
      <AgeCell ageMs={uptimeMs} receivedAtMs={receivedAtMs} />
      <td
        className="num"
        title={oneSided === 0 ? undefined : `${oneSided} of them reported by only one end`}
        data-testid={`links-${name}`}
      >
        {node.statsAgeMs === null ? UNKNOWN : countText(own?.length ?? 0)}
        {oneSided > 0 && <span className="warn"> ({oneSided})</span>}
      </td>
      <td>
        <div className="cpu-cell">
          <BudgetBar node={node} of="CPU" />
          {children}
        </div>
      </td>
      <td>
        <BudgetBar node={node} of="memory" />
      </td>
      <td className="num" data-testid={`tx-rate-${name}`}>
        {rateText(node.framesSentPerMinute)}
      </td>
      <td className="num" data-testid={`rx-rate-${name}`}>
        {rateText(node.framesReceivedPerMinute)}
      </td>
      <td className="num" data-testid={`tx-total-${name}`}>
        {countText(node.framesSent)}
      </td>
      <td className="num">{countText(node.framesReceived)}</td>
      <AgeCell ageMs={node.statsAgeMs} receivedAtMs={receivedAtMs} />
      <AgeCell ageMs={node.recordAgeMs} receivedAtMs={receivedAtMs} />
    </tr>
  );
}
