/** The Work tab. It lists the groups and named readers of all topics. */
import type { TopicView } from "@meshwork/console/api-types";
import { useState } from "react";
import { countText } from "../format/texts.js";
import { PageHead, Totals } from "../parts/page.js";
import { SearchField } from "../parts/paging.js";
import { Empty } from "../parts/section.js";
import type { TabProps } from "../state/live-state.js";
import { groupIn } from "../state/topic-routes.js";
import { type GroupRow, GroupTable, groupRowsOf, standsStill } from "../topics/group-table.js";
import { sumOf } from "../topics/topic-kinds.js";
import { GroupsCutNote, namerOf, TopicsAge, TopicsNotes, useTopics } from "../topics/use-topics.js";
import { GroupPage } from "./group-page.js";

export function WorkTab({ item }: TabProps) {
  const topics = useTopics();
  const chosen = groupIn(item);
  if (chosen !== undefined) return <GroupPage key={item} group={chosen} topics={topics} />;
  return (
    <div className="page">
      <PageHead
        title="Work"
        about="Groups that share the events of a topic, and readers whose position the mesh remembers."
      >
        <TopicsAge topics={topics} />
      </PageHead>
      <TopicsNotes topics={topics} />
      {topics.data !== null && <GroupList all={topics.data.topics} onChange={topics.refresh} />}
    </div>
  );
}

const urgencyOf = (row: GroupRow): number => 2 * Number(row.failed > 0) + Number(standsStill(row));

function GroupList({ all, onChange }: { readonly all: readonly TopicView[]; readonly onChange: () => void }) {
  const [text, setText] = useState("");
  const nameOf = namerOf(all);
  const rows = groupRowsOf(all);
  if (rows.length === 0) {
    return (
      <Empty title="No group works on a topic">
        A program joins a group with <code>{'node.work("sales", { group: "fraud" }, handler)'}</code>
      </Empty>
    );
  }
  // Sort by urgency and name instead of by counts, so that a row does not move away from under the pointer.
  const shown = rows
    .filter((row) => `${row.name} ${nameOf(row)}`.includes(text.trim().toLowerCase()))
    .sort((one, other) => urgencyOf(other) - urgencyOf(one) || one.name.localeCompare(other.name));
  const failed = sumOf(rows, (row) => row.failed);
  return (
    <>
      <Totals
        totals={[
          ["groups and readers", countText(rows.length)],
          ["running", countText(sumOf(rows, (row) => row.running))],
          ["waiting", countText(sumOf(rows, (row) => row.waiting)), rows.some(standsStill) && "warn"],
          ["failed", countText(failed), failed > 0 && "bad"],
        ]}
      />
      <GroupsCutNote topics={all} />
      <div className="row controls">
        <SearchField value={text} placeholder="Search groups and topics" onText={setText} testId="work-contains" />
      </div>
      {shown.length === 0 ? (
        <Empty title="No such groups" />
      ) : (
        <GroupTable rows={shown} nameOf={nameOf} onChange={onChange} />
      )}
    </>
  );
}
