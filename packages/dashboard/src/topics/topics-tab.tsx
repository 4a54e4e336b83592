/** The Topics tab. It shows where each topic is stored, which readers are behind, and the topic's events. */
import type { TopicView } from "@meshwork/console/api-types";
import { useState } from "react";
import { bytesText, countText, rateText } from "../format/texts.js";
import { PageHead, Totals } from "../parts/page.js";
import { SearchField } from "../parts/paging.js";
import { Empty } from "../parts/section.js";
import type { TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { topicKey } from "../state/topic-routes.js";
import { NumberCell, num, Table } from "../tables/table.js";
import { TopicState, troublesOf } from "./topic-detail.js";
import { isInternal, storedBytes, sumOf } from "./topic-kinds.js";
import { TopicPage } from "./topic-page.js";
import { briefKeptText } from "./topic-terms.js";
import { namerOf, TopicsAge, TopicsNotes, useTopics } from "./use-topics.js";

export function TopicsTab({ item }: TabProps) {
  const topics = useTopics();
  const all = topics.data?.topics;
  if (item !== null) return <TopicPage key={item} item={item} topics={topics} />;
  return (
    <div className="page">
      <PageHead title="Topics" about="Events that the mesh keeps, and the nodes that write, store and read them.">
        <TopicsAge topics={topics} />
      </PageHead>
      <TopicsNotes topics={topics} />
      {all?.length === 0 && (
        <Empty title="No node stores events">
          Start a node that keeps a topic: <code>npx mesh node --keep sales</code>. Then append an event:{" "}
          <code>npx mesh append sales --data tea</code>
        </Empty>
      )}
      {all !== undefined && all.length > 0 && <TopicList all={all} />}
    </div>
  );
}

const HEADS = [
  "Topic",
  num("Events", "All events since the topic began, including deleted events"),
  num("A minute", "New events within the last five minutes"),
  num("Writers"),
  num("Keepers", "Nodes that store the events of all writers"),
  num("Stored", "Reported by the keeper with the most events"),
  { text: "Kept for", about: "The longest time for which a keeper keeps events" },
  num("Readers", "Groups, named readers, and nodes that have read within the last week"),
  "State",
];

const isTroubled = (topic: TopicView): boolean => troublesOf(topic).length > 0;

/**
 * Lists the topics, starting with those that have problems. The mesh's internal topics are hidden by default, unless
 * they have problems.
 */
function TopicList({ all }: { readonly all: readonly TopicView[] }) {
  const [text, setText] = useState("");
  const [showsInternal, setShowsInternal] = useState(false);
  const nameOf = namerOf(all);
  const usual = all.filter((topic) => isTroubled(topic) || !isInternal(topic));
  const shown = (showsInternal ? all : usual)
    .filter((topic) => nameOf(topic).includes(text.trim().toLowerCase()))
    .sort((one, other) => Number(isTroubled(other)) - Number(isTroubled(one)));
  const troubled = all.filter(isTroubled).length;
  return (
    <>
      <Totals
        totals={[
          ["topics", countText(usual.length)],
          ["events", countText(sumOf(usual, ({ events }) => events))],
          ["stored", bytesText(sumOf(all, storedBytes))],
          ["need attention", countText(troubled), troubled > 0 && "warn"],
        ]}
      />
      <div className="row controls">
        <SearchField value={text} placeholder="Search topics" onText={setText} testId="topics-contains" />
        {usual.length < all.length && (
          <label className="muted" title="Positions of groups, failed events, and what MQTT hubs remember">
            <input type="checkbox" checked={showsInternal} onChange={() => setShowsInternal(!showsInternal)} /> show{" "}
            {countText(all.length - usual.length)} internal
          </label>
        )}
      </div>
      {shown.length === 0 ? (
        <Empty title="No such topics" />
      ) : (
        <Table heads={HEADS} className="stacked" testId="topics">
          {shown.map((topic) => (
            <tr key={topicKey(topic)} data-testid="topic-row">
              <td className="wrap key-cell">
                <a className="row-link" href={routeHash("topics", topicKey(topic))}>
                  <bdi>{nameOf(topic)}</bdi>
                </a>{" "}
                {topic.compacts === true && <span className="badge">table</span>}
                {topic.mqtt !== null && <span className="badge">MQTT</span>}
              </td>
              <NumberCell label="events">{countText(topic.events)}</NumberCell>
              <NumberCell label="a minute">{rateText(topic.eventsPerMinute)}</NumberCell>
              <NumberCell label="writers">{countText(topic.writers)}</NumberCell>
              <NumberCell label="keepers">{countText(topic.keepers.length)}</NumberCell>
              <NumberCell label="stored">{bytesText(storedBytes(topic))}</NumberCell>
              <td data-label="kept for">{briefKeptText(topic)}</td>
              <NumberCell label="readers">{countText(topic.readers.length + topic.groups.length)}</NumberCell>
              <td className="wrap">
                <TopicState topic={topic} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </>
  );
}
