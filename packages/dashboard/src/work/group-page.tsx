/**
 * The page of one group. It lists the group's failed events, even if no keeper currently reports the group to the
 * console.
 */
import { ageText, countText } from "../format/texts.js";
import { Button } from "../parts/fields.js";
import { PageHead, Totals } from "../parts/page.js";
import { RewindDialog } from "../repairs/rewind-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import { routeHash } from "../state/route.js";
import { type GroupRef, topicKey } from "../state/topic-routes.js";
import { type GroupRow, GroupState, groupRowsOf, standsStill } from "../topics/group-table.js";
import { type Topics, TopicsAge, TopicsNotes, useTopOfPage } from "../topics/use-topics.js";
import { FailedJobsSection } from "./failed-jobs.js";

export function GroupPage({ group, topics }: { readonly group: GroupRef; readonly topics: Topics }) {
  const { mayRepair, asked, ask, handlers, note } = useRepairs<GroupRow>(topics.refresh);
  const row = groupRowsOf(topics.data?.topics ?? []).find(
    (each) => topicKey(each) === topicKey(group) && each.kind === "group" && each.name === group.group,
  );
  useTopOfPage();
  const about = (
    <>
      A group of{" "}
      <a href={routeHash("topics", topicKey(group))}>
        <bdi>{group.topic}</bdi>
      </a>
      {row !== undefined && ` with ${countText(row.programs)} ${row.programs === 1 ? "program" : "programs"}`}.{" "}
      {row !== undefined && <GroupState group={row} />}
    </>
  );
  return (
    <div className="page">
      <PageHead parent={["Work", routeHash("work")]} title={group.group} about={about}>
        <TopicsAge topics={topics} />
        {mayRepair && row !== undefined && <Button onClick={() => ask(row)}>Rewind…</Button>}
      </PageHead>
      <TopicsNotes topics={topics} />
      {note}
      {row === undefined && topics.data !== null && <p className="note">No running keeper reports this group.</p>}
      {row !== undefined && (
        <Totals
          totals={[
            ["done", countText(row.done)],
            ["running", countText(row.running)],
            ["waiting", countText(row.waiting), standsStill(row) && "warn"],
            ["failed", countText(row.failed), row.failed > 0 && "bad"],
          ]}
        />
      )}
      {row !== undefined && standsStill(row) && (
        <p className="note">
          The group has done nothing for {ageText(row.standstillMs)}.{" "}
          {row.programs === 0 ? "Start one of its programs." : "Restart its programs if they hang."}
        </p>
      )}
      {topics.data !== null && <FailedJobsSection group={group} row={row} onChange={topics.refresh} />}
      {asked !== null && <RewindDialog group={asked} {...handlers} />}
    </div>
  );
}
