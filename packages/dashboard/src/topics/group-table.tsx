/** Lists the groups that share the work of a topic, and the named readers, whose cursors the mesh stores. */
import type { TopicView } from "@meshwork/console/api-types";
import { ageText, countText } from "../format/texts.js";
import { Button } from "../parts/fields.js";
import { State } from "../parts/page.js";
import { RewindDialog } from "../repairs/rewind-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import { routeHash } from "../state/route.js";
import { groupHash, type TopicRef, topicKey } from "../state/topic-routes.js";
import { ACTIONS_HEAD, ActionsCell, NumberCell, num, Table } from "../tables/table.js";

type Group = TopicView["groups"][number];

export type GroupRow = Group & TopicRef;

export const groupRowsOf = (topics: readonly TopicView[]): GroupRow[] =>
  topics.flatMap(({ mesh, topic, groups }) => groups.map((group) => ({ ...group, mesh, topic })));

const HEADS = [
  num("Done"),
  num("Running"),
  num("Waiting"),
  num("Oldest", "How long the oldest unfinished event has waited"),
  num("Failed", "Events that were set aside after their last attempt"),
  num("Programs", "Programs that are in the group now"),
  "State",
];
/**
 * A group without running jobs is shown as stalled if its waiting events have made no progress for this long. The alert
 * for stalled groups (M025) waits longer, but a user who is watching the page should see the problem early.
 */
const STILL_MS = 60_000;
/** A group with running jobs is shown as stalled only after this time, because a handler may take ten minutes. */
const BUSY_MS = 1_800_000;

export const standsStill = ({ running, standstillMs }: Group): boolean =>
  standstillMs > (running > 0 ? BUSY_MS : STILL_MS);

export function groupState(group: Group): string {
  const { kind, running, waiting, programs, idleMs, delayed } = group;
  if (running + waiting === 0) return delayed ? `${countText(delayed)} delayed` : "all done";
  if (kind === "reader") return `last read ${ageText(idleMs)} ago`;
  if (programs === 0) return "no program";
  return standsStill(group) ? `stands still for ${ageText(group.standstillMs)}` : "at work";
}

export function GroupState({ group }: { readonly group: Group }) {
  const words = groupState(group);
  if (group.failed === 0) {
    const isResting = words !== "all done" && words !== "at work";
    return <State tone={standsStill(group) ? "warn" : isResting ? undefined : "good"}>{words}</State>;
  }
  return <State tone="bad">{`${countText(group.failed)} failed${words === "all done" ? "" : `, ${words}`}`}</State>;
}

interface GroupTableProps {
  readonly rows: readonly GroupRow[];
  /** Formats a topic's name. If this function is given, the table has a column for the topic. */
  readonly nameOf?: (ref: TopicRef) => string;
  /** Called after the user has changed a group, for example by rewinding it. */
  readonly onChange: () => void;
}

export function GroupTable({ rows, nameOf, onChange }: GroupTableProps) {
  const { mayRepair, asked, ask, handlers, note } = useRepairs<GroupRow>(onChange);
  const heads = ["Group", ...(nameOf ? ["Topic"] : []), ...HEADS, ...(mayRepair ? [ACTIONS_HEAD] : [])];
  return (
    <>
      {note}
      <Table heads={heads} className="stacked" testId="topic-groups">
        {rows.map((row) => {
          const { mesh, topic, name, kind, done, running, waiting, oldestMs, failed, programs } = row;
          const isReader = kind === "reader";
          return (
            <tr key={`${topicKey(row)} ${kind} ${name}`}>
              <td>
                {isReader ? (
                  <>
                    <bdi className="row-link">{name}</bdi> <span className="badge">reader</span>
                  </>
                ) : (
                  <a className="row-link" href={groupHash({ mesh, topic, group: name })}>
                    <bdi>{name}</bdi>
                  </a>
                )}
              </td>
              {nameOf !== undefined && (
                <td>
                  <a className="name" href={routeHash("topics", topicKey(row))}>
                    <bdi>{nameOf(row)}</bdi>
                  </a>
                </td>
              )}
              <NumberCell label="done">{countText(done)}</NumberCell>
              <NumberCell label="running">{isReader ? "" : countText(running)}</NumberCell>
              <NumberCell label="waiting">{countText(waiting)}</NumberCell>
              <NumberCell label="oldest">{oldestMs === null ? "" : ageText(oldestMs)}</NumberCell>
              <NumberCell label="failed">{isReader ? "" : countText(failed)}</NumberCell>
              <NumberCell label="programs">{isReader ? "" : countText(programs)}</NumberCell>
              <td className="wrap">
                <GroupState group={row} />
              </td>
              {mayRepair && (
                <ActionsCell>
                  <Button aria-label={`Rewind ${name}`} onClick={() => ask(row)}>
                    Rewind…
                  </Button>
                </ActionsCell>
              )}
            </tr>
          );
        })}
      </Table>
      {asked !== null && <RewindDialog group={asked} {...handlers} />}
    </>
  );
}
