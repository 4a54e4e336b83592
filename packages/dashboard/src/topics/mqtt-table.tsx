/**
 * Lists the MQTT clients of the nodes: how long each client has been connected, what it publishes, and how far behind
 * it is.
 */
import type { TopicView } from "@meshwork/console/api-types";
import { ageText, countText } from "../format/texts.js";
import { ChartLink } from "../parts/chart-link.js";
import { State } from "../parts/page.js";
import "../styles/topics.css";
import { Section } from "../parts/section.js";
import { NodeName } from "../parts/texts.js";
import type { TopicRef } from "../state/topic-routes.js";
import { num, Table } from "../tables/table.js";

type Hubs = NonNullable<TopicView["mqtt"]>;
/** `storedIn` is the topic in which the client's hub stores its messages. */
type Client = Hubs["clients"][number] & { readonly storedIn?: TopicRef };
type Clients = Omit<Hubs, "clients"> & { readonly clients: readonly Client[] };

const HEADS = [
  { text: "Client", about: "Its id, and the user name if it has logged in" },
  "Node",
  { text: "State", about: "The hub keeps the session of a disconnected client until it returns" },
  num("Published", "Messages of its last connection"),
  { text: "Newest", about: "The MQTT topic of its newest message" },
  { text: "Receives", about: "Whether the client keeps up with its subscriptions" },
];

/** Combines the MQTT clients of all meshes and topics. */
export function mqttOf(topics: readonly TopicView[]): Clients {
  const all = topics.flatMap(({ mqtt }) => mqtt ?? []);
  return {
    connected: all.reduce((sum, { connected }) => sum + connected, 0),
    away: all.reduce((sum, { away }) => sum + away, 0),
    clients: topics.flatMap(
      ({ mesh, topic, mqtt }) => mqtt?.clients.map((each) => ({ ...each, storedIn: { mesh, topic } })) ?? [],
    ),
  };
}

/**
 * Describes whether a client keeps up with its subscriptions. Returns an empty string for a client that only publishes.
 */
export function receivesText({ connectedMs, subscriptions, unconfirmed, behind, lost }: Client): string {
  const troubles = [
    behind > 0 ? `up to ${countText(behind)} behind` : "",
    unconfirmed > 0 ? `${countText(unconfirmed)} unconfirmed` : "",
    lost > 0 ? `${countText(lost)} lost` : "",
  ].filter((text) => text !== "");
  if (troubles.length > 0) return troubles.join(", ");
  if (subscriptions === 0) return "";
  return connectedMs === null ? "nothing waits" : "in time";
}

function stateText({ connectedMs, awayMs, leftMs }: Client): string {
  if (connectedMs !== null) return `connected for ${ageText(connectedMs)}`;
  return awayMs === null ? `left ${ageText(leftMs)} ago` : `away for ${ageText(awayMs)}`;
}

/** Returns a sentence on how many clients the table leaves out, or an empty string if it shows all clients. */
export function othersText({ connected, away, clients }: Clients): string {
  const others = [
    [connected - clients.filter(({ connectedMs }) => connectedMs !== null).length, "connected"],
    [away - clients.filter(({ awayMs }) => awayMs !== null).length, "away"],
  ] as const;
  const texts = others.flatMap(([count, state]) => (count > 0 ? [`${countText(count)} more ${state}`] : []));
  return texts.length === 0 ? "" : `And ${texts.join(", ")}. The table shows the most notable clients.`;
}

export function MqttClients({ all }: { readonly all: Clients }) {
  const { connected, away, clients } = all;
  if (connected + away + clients.length === 0) return null;
  const others = othersText(all);
  return (
    <Section title="MQTT clients">
      <Table heads={HEADS} className="stacked" testId="mqtt-clients">
        {clients.map((client, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: ids are cut, so they can be equal
          <tr key={at}>
            <td className="mqtt-client">
              <bdi className="row-link">{client.id}</bdi>
              {client.user !== null && (
                <div className="muted">
                  user <bdi>{client.user}</bdi>
                </div>
              )}
            </td>
            <td data-label="node">
              <NodeName name={client.node} />
            </td>
            <td title={client.address ?? undefined}>
              <State tone={client.connectedMs === null ? undefined : "good"}>{stateText(client)}</State>
            </td>
            <td className="num" data-label="published">
              {client.published === 0 ? "" : countText(client.published)}
            </td>
            <td data-label="newest" className="wrap">
              {client.topic !== null && (
                <>
                  <ChartLink topic={client.storedIn} eventKey={client.topic} />, {ageText(client.idleMs)} ago
                </>
              )}
            </td>
            <td data-label="receives" className={isSlow(client) ? "wrap warn" : "wrap"}>
              {receivesText(client)}
            </td>
          </tr>
        ))}
      </Table>
      {others !== "" && <p className="muted">{others}</p>}
    </Section>
  );
}

const isSlow = ({ connectedMs, behind, lost }: Client): boolean => connectedMs !== null && (behind > 0 || lost > 0);
