/** The Tables tab. It lists the mesh's tables, which are topics that hold the newest value of each key. */
import type { TopicView } from "@meshwork/console/api-types";
import { bytesText, countText, rateText } from "../format/texts.js";
import { PageHead } from "../parts/page.js";
import { Empty } from "../parts/section.js";
import type { TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { topicKey } from "../state/topic-routes.js";
import { NumberCell, num, Table } from "../tables/table.js";
import { KeyTable } from "../topic-events/key-table.js";
import { TopicState } from "../topics/topic-detail.js";
import { isInternal, storedBytes } from "../topics/topic-kinds.js";
import { namerOf, type Topics, TopicsAge, TopicsNotes, useTopics, useTopOfPage } from "../topics/use-topics.js";

export function TablesTab({ item }: TabProps) {
  const topics = useTopics();
  if (item !== null) return <TablePage key={item} item={item} topics={topics} />;
  return (
    <div className="page">
      <PageHead title="Tables" about="Topics that hold the newest value of each key, for all nodes to read.">
        <TopicsAge topics={topics} />
      </PageHead>
      <TopicsNotes topics={topics} />
      {topics.data !== null && <TableList all={topics.data.topics} />}
    </div>
  );
}

const HEADS = [
  "Table",
  num("Changes", "Since the table began"),
  num("A minute", "Changes within the last five minutes"),
  num("Writers"),
  num("Keepers"),
  num("Stored", "Reported by the keeper with the most events"),
  "State",
];

function TableList({ all }: { readonly all: readonly TopicView[] }) {
  const nameOf = namerOf(all);
  const usual = all.filter((topic) => !isInternal(topic));
  const tables = usual.filter(({ compacts }) => compacts);
  const others = usual.filter(({ compacts, mqtt }) => !compacts && mqtt === null);
  return (
    <>
      {tables.length === 0 ? (
        <Empty title="No keeper compacts a topic">
          {others.length > 0 && "Choose a topic below to open it as a table. "}
          To list a table here and delete its old values, add <code>prices=compact</code> to the topics that its keeper
          already keeps, and restart the keeper. After <code>mesh init</code>, the line in <code>mesh.env</code> becomes{" "}
          <code>MESH_KEEP=*,prices=compact</code>.
        </Empty>
      ) : (
        <Table heads={HEADS} className="stacked" testId="tables">
          {tables.map((table) => (
            <tr key={topicKey(table)}>
              <td className="wrap key-cell">
                <a className="row-link" href={routeHash("tables", topicKey(table))}>
                  <bdi>{nameOf(table)}</bdi>
                </a>
              </td>
              <NumberCell label="changes">{countText(table.events)}</NumberCell>
              <NumberCell label="a minute">{rateText(table.eventsPerMinute)}</NumberCell>
              <NumberCell label="writers">{countText(table.writers)}</NumberCell>
              <NumberCell label="keepers">{countText(table.keepers.length)}</NumberCell>
              <NumberCell label="stored">{bytesText(storedBytes(table))}</NumberCell>
              <td className="wrap">
                <TopicState topic={table} />
              </td>
            </tr>
          ))}
        </Table>
      )}
      {others.length > 0 && (
        <div className="row below muted other-topics">
          <span>Open any topic with keys as a table:</span>
          {others.map((topic) => (
            <a key={topicKey(topic)} href={routeHash("tables", topicKey(topic))}>
              <bdi>{nameOf(topic)}</bdi>
            </a>
          ))}
        </div>
      )}
    </>
  );
}

function TablePage({ item, topics }: { readonly item: string; readonly topics: Topics }) {
  const all = topics.data?.topics ?? [];
  const table = all.find((topic) => topicKey(topic) === item);
  useTopOfPage();
  const about = table && (
    <>
      Each change is an event of <a href={routeHash("topics", item)}>the topic</a>, which all its readers get.
    </>
  );
  return (
    <div className="page">
      <PageHead parent={["Tables", routeHash("tables")]} title={table ? namerOf(all)(table) : item} about={about}>
        <TopicsAge topics={topics} />
      </PageHead>
      <TopicsNotes topics={topics} />
      {table === undefined && topics.data !== null && <Empty title="No running node reports this table" />}
      {table !== undefined && <KeyTable table={table} />}
    </div>
  );
}
