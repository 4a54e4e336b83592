/** Lists the Kafka clients of the nodes: what each client has produced, and how far behind it was at its last fetch. */
import type { TopicView } from "@meshwork/console/api-types";
import { ageText, countText } from "../format/texts.js";
import "../styles/topics.css";
import { Section } from "../parts/section.js";
import { NodeName } from "../parts/texts.js";
import { num, Table } from "../tables/table.js";

const HEADS = [
  { text: "Client", about: "Its client.id, and its name if it has logged in" },
  "Node",
  "Topic",
  num("Produced", "Records that it has sent since the node started"),
  num("Behind", "Records that it had not read at its last fetch"),
  { text: "Last request", about: "When it last produced to the topic or fetched from it" },
];

export function KafkaClients({ topics }: { readonly topics: readonly TopicView[] }) {
  const rows = topics.flatMap(({ topic, kafka = [] }) => kafka.map((client) => ({ ...client, topic })));
  if (rows.length === 0) return null;
  return (
    <Section title="Kafka clients">
      <Table heads={HEADS} className="stacked" testId="kafka-clients">
        {rows.map(({ id, user, address, node, topic, produced, behind, idleMs }, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: ids are cut, so they can be equal
          <tr key={at}>
            <td className="mqtt-client" title={address}>
              <bdi className="row-link">{id}</bdi>
              {user !== null && (
                <div className="muted">
                  user <bdi>{user}</bdi>
                </div>
              )}
            </td>
            <td data-label="node">
              <NodeName name={node} />
            </td>
            <td data-label="topic" className="wrap">
              <bdi>{topic}</bdi>
            </td>
            <td className="num" data-label="produced">
              {produced === 0 ? "" : countText(produced)}
            </td>
            <td className="num" data-label="behind">
              {behind === null ? "" : countText(behind)}
            </td>
            <td data-label="last request">{ageText(idleMs)} ago</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
