/**
 * Lists the client programs that use topics over HTTP: what each client appends and reads, and how far behind it is.
 */
import type { TopicView } from "@meshwork/console/api-types";
import { ageText, countText } from "../format/texts.js";
import { NodeName } from "../parts/texts.js";
import { Table } from "../tables/table.js";
import { isBehind, readerState } from "./topic-detail.js";

const HEADS = ["Client", "Node", "Appends", "Reads"];

export interface ClientRow {
  readonly name: string;
  readonly node: string;
  readonly appends: readonly { readonly topic: string; readonly events: number; readonly idleMs: number }[];
  readonly reads: readonly { readonly topic: string; readonly reader: TopicView["readers"][number] }[];
}

/**
 * Collects the clients that append to or read these topics. Returns one row for each combination of a client and the
 * node that it uses.
 */
export function clientsOf(topics: readonly TopicView[]): readonly ClientRow[] {
  const rows = new Map<
    string,
    ClientRow & { appends: ClientRow["appends"][number][]; reads: ClientRow["reads"][number][] }
  >();
  const rowOf = (name: string, node: string) => {
    const row = rows.get(`${name} ${node}`) ?? { name, node, appends: [], reads: [] };
    rows.set(`${name} ${node}`, row);
    return row;
  };
  for (const { topic, clients, readers } of topics) {
    for (const { name, node, events, idleMs } of clients) rowOf(name, node).appends.push({ topic, events, idleMs });
    // Keepers report a Kafka group like a client's reader, but it does not use HTTP.
    for (const reader of readers)
      if (reader.client !== null && !reader.client.name.startsWith("Kafka/"))
        rowOf(reader.client.name.replace(/\/.*/, ""), reader.client.node).reads.push({ topic, reader });
  }
  return [...rows.values()].sort(
    (one, other) => one.name.localeCompare(other.name) || one.node.localeCompare(other.node),
  );
}

/**
 * Returns the suffix that shows a client's reader name. For `delivery/billing`, which is the reader `billing` of the
 * client `delivery`, the suffix is " as billing".
 */
function ownNameOf({ client }: ClientRow["reads"][number]["reader"]): string {
  const at = client?.name.indexOf("/") ?? -1;
  return at < 0 ? "" : ` as ${client!.name.slice(at + 1)}`;
}

export function ClientTable({ rows }: { readonly rows: readonly ClientRow[] }) {
  return (
    <Table heads={HEADS} className="stacked" testId="clients">
      {rows.map(({ name, node, appends, reads }) => (
        <tr key={`${name} ${node}`}>
          <td>
            <bdi className="row-link">{name}</bdi>
          </td>
          <td data-label="node">
            <NodeName name={node} />
          </td>
          <td data-label="appends" className="wrap">
            {appends.map(({ topic, events, idleMs }) => (
              <div key={topic}>
                <bdi>{topic}</bdi>: {countText(events)}, {ageText(idleMs)} ago
              </div>
            ))}
          </td>
          <td data-label="reads" className="wrap">
            {reads.map(({ topic, reader }) => (
              <div key={`${topic} ${reader.name}`} className={isBehind(reader) ? "warn" : undefined}>
                <bdi>{topic}</bdi>
                {ownNameOf(reader)}: {countText(reader.behind)} behind, {readerState(reader)}
              </div>
            ))}
          </td>
        </tr>
      ))}
    </Table>
  );
}
