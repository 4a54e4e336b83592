/** Topics that keep their events: where they are stored, who is behind, and what is in them. */

import type { TopicView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useEffect, useRef } from "react";
import { bytesText, countText, rateText } from "../format/texts.js";
import { useApi, useThrottled } from "../hooks/use-api.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { AsOf } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { NumberCell, num, Table } from "../tables/table.js";
import { ClientTable, clientsOf } from "./client-table.js";
import { MqttClients, mqttOf } from "./mqtt-table.js";
import { TopicDetail, troublesOf } from "./topic-detail.js";
import { TopicEventsSection } from "./topic-events.js";

/** Each load asks all nodes. */
const AGAIN_MS = 5_000;

/** It loads again when a member joins or leaves. */
export function TopicsTab({ data: live, item }: TabProps) {
  const newest = live.events.find(({ value }) => value.kind.startsWith("node."))?.value.id ?? 0;
  const result = useApi(targetOf("GET /api/topics"), useThrottled(newest, AGAIN_MS));
  const { data } = result;
  const chosen = data?.topics.find((topic) => keyOf(topic) === item);
  const clients = clientsOf(data?.topics ?? []);
  const query = chosen && { mesh: chosen.mesh, topic: chosen.topic };
  // With the list, so that both tell of the same time.
  const activity = useApi(query ? targetOf("GET /api/topics/activity", { query }) : null, result.receivedAtMs);
  const detail = useRef<HTMLDivElement>(null);
  const shown = chosen && keyOf(chosen);
  // On small screens, the list of topics fills the page.
  useEffect(() => {
    if (shown !== undefined) detail.current?.scrollIntoView({ block: "nearest" });
  }, [shown]);
  const aside = (
    <>
      <AsOf receivedAtMs={data === null ? null : result.receivedAtMs} />{" "}
      <button type="button" onClick={result.refresh} data-testid="topics-refresh">
        Refresh
      </button>
    </>
  );
  return (
    <>
      <Section title="Topics" aside={aside}>
        <FailureNote failure={result.failure} what="Could not load the topics" />
        {data === null && result.loading && <Empty title="Asking the nodes…" />}
        {data !== null && data.topics.length === 0 && (
          <Empty title="No node stores events">
            Start a node that keeps a topic: <code>npx mesh node --keep sales</code>. Then append an event:{" "}
            <code>npx mesh append sales --data tea</code>
          </Empty>
        )}
        {data !== null && data.topics.length > 0 && <TopicTable topics={data.topics} chosen={item} />}
        {data !== null && data.silent.length > 0 && (
          <p className="muted">No answer from {data.silent.join(", ")}. Their events are missing here.</p>
        )}
      </Section>
      {chosen === undefined && clients.length > 0 && (
        <Section title={`Clients (${clients.length})`}>
          <ClientTable rows={clients} />
        </Section>
      )}
      {chosen === undefined && <MqttClients all={mqttOf(data?.topics ?? [])} />}
      {chosen !== undefined && (
        <>
          <Section title={chosen.topic} aside={<a href={routeHash("topics")}>close</a>}>
            <div ref={detail}>
              <TopicDetail topic={chosen} activity={activity.data} nowMs={Date.now()} />
            </div>
          </Section>
          <TopicEventsSection key={keyOf(chosen)} mesh={chosen.mesh} topic={chosen.topic} count={chosen.events} />
        </>
      )}
    </>
  );
}

const HEADS = [
  "Topic",
  "Mesh",
  num("Events", "Since the topic began, also those that were deleted"),
  num("A minute", "New events within the last five minutes"),
  num("Writers"),
  num("Keepers", "Nodes that store the events of all writers"),
  num("Stored", "By the keeper that has most"),
  num("Readers", "Groups, named readers, and nodes that have read within the last week"),
  "State",
];

/** All topics, one row each. What needs attention is in words. */
const keyOf = ({ mesh, topic }: TopicView) => `${mesh}/${topic}`;

function TopicTable({ topics, chosen }: { readonly topics: readonly TopicView[]; readonly chosen: string | null }) {
  return (
    <Table heads={HEADS} className="stacked" testId="topics">
      {topics.map((topic) => {
        const key = keyOf(topic);
        const troubles = troublesOf(topic);
        return (
          <tr key={key} className={key === chosen ? "chosen" : undefined} data-testid="topic-row">
            <td>
              <a className="mono name" href={routeHash("topics", key === chosen ? null : key)}>
                <bdi>{topic.topic}</bdi>
              </a>
            </td>
            <td>{topic.mesh}</td>
            <NumberCell label="events">{countText(topic.events)}</NumberCell>
            <NumberCell label="a minute">{rateText(topic.eventsPerMinute)}</NumberCell>
            <NumberCell label="writers">{countText(topic.writers)}</NumberCell>
            <NumberCell label="keepers">{countText(topic.keepers.length)}</NumberCell>
            <NumberCell label="stored">{bytesText(Math.max(0, ...topic.keepers.map(({ bytes }) => bytes)))}</NumberCell>
            <NumberCell label="readers">{countText(topic.readers.length + topic.groups.length)}</NumberCell>
            <td className={troubles.length > 0 ? "wrap warn" : "wrap"}>{troubles.join("; ") || "complete"}</td>
          </tr>
        );
      })}
    </Table>
  );
}
