/**
 * The Messages tab. It shows a live list of the latest requests and one-way messages, built from the spans of senders
 * and receivers.
 */

import type { MessageView, NodeView } from "@meshwork/console/api-types";
import { useMemo, useState } from "react";
import { FilterSelect, SearchBar } from "../filter/filter-bar.js";
import { groupsOf } from "../format/groups.js";
import { bytesText, countText, durationText, rateText } from "../format/texts.js";
import { useLive } from "../hooks/use-live.js";
import { useParams } from "../hooks/use-query.js";
import { Button } from "../parts/fields.js";
import { Empty, Section } from "../parts/section.js";
import { AsOf, NodeName, NodeNames } from "../parts/texts.js";
import type { Received, TabProps } from "../state/live-state.js";
import { isFiltering, MESSAGE_FILTER } from "../state/query.js";
import { NumberCell, num, RowHead, Table } from "../tables/table.js";
import { matchesMessageFilter } from "./message-filter.js";
import { MessageTable } from "./message-table.js";

const SHOWN = 100;

export function MessagesTab({ data, item }: TabProps) {
  const { lastEventAtMs } = useLive();
  const [held, setHeld] = useState<readonly Received<MessageView>[] | null>(null);
  const filter = useParams(MESSAGE_FILTER);
  const all = useMemo(() => (held ?? data.messages).toSorted(newestFirst), [held, data.messages]);
  const shown = all.filter(({ value }) => matchesMessageFilter(filter, value)).slice(0, SHOWN);
  return (
    <>
      <TrafficSection nodes={[...data.nodes.values()].map(({ value }) => value)} />
      <Section
        title="Messages"
        aside={
          held === null ? (
            <AsOf receivedAtMs={lastEventAtMs} />
          ) : (
            <span className="warn">paused: new messages are not shown</span>
          )
        }
      >
        <div className="row controls">
          <Button aria-pressed={held !== null} onClick={() => setHeld(held === null ? data.messages : null)}>
            {held === null ? "Pause" : "Resume"}
          </Button>
          <SearchBar
            of="Messages"
            keys={MESSAGE_FILTER}
            placeholder="Find messages  ( / )"
            about="Find messages by node, operation, outcome or trace"
            testId="message"
          >
            <FilterSelect param="outcome" options={["ok", "failed"]} testId="message-outcome" />
            <FilterSelect
              param="between"
              by="mesh"
              any="within and between meshes"
              options={[["meshes", "only between meshes"]]}
              testId="message-between"
            />
          </SearchBar>
          <span className="muted" role="status" data-testid="message-count">
            {shown.length} of the last {all.length}
          </span>
        </div>
        {shown.length === 0 ? (
          <Empty title={isFiltering(filter) && all.length > 0 ? "No matching messages" : "No messages yet"}>
            Send one with <code>npx mesh send NAME OPERATION --data hello</code>.
          </Empty>
        ) : (
          <MessageTable rows={shown} open={item} />
        )}
      </Section>
    </>
  );
}

/**
 * Orders messages by the time at which they were sent. The live stream orders them by the arrival of their spans, which
 * are exported only when a call ends. In that order, a long call would appear newer than it is.
 */
function newestFirst(a: Received<MessageView>, b: Received<MessageView>): number {
  return b.receivedAtMs - b.value.ageMs - (a.receivedAtMs - a.value.ageMs);
}

const MAX_NAMES = 3;
const MISSED = num("Missed", "Messages that subscribers lost because they were too slow");
const TOPIC_HEADS = ["Topic", "Mesh", "Subscribers", num("Published/min"), num("Received/min"), MISSED];
const STREAM_HEADS = ["Operation", "From", "To", num("Throughput"), num("Sent"), num("Open for")];

/** Shows the topics with their subscribers and rates, and the running byte streams. An empty table is left out. */
function TrafficSection({ nodes }: { readonly nodes: readonly NodeView[] }) {
  const topics = topicRows(nodes);
  const streams = streamRows(nodes);
  return (
    <>
      {topics.length > 0 && (
        <Section title="Topics">
          <Table heads={TOPIC_HEADS} className="stacked">
            {topics.map((row) => (
              <tr key={`${row.mesh}/${row.topic}`} data-testid={`topic-${row.topic}`}>
                <RowHead>{row.topic}</RowHead>
                <td>{row.mesh}</td>
                <td className="wrap">
                  <Subscribers names={row.subscribers} />
                </td>
                <NumberCell label="published/min">{rateText(row.publishedPerMinute)}</NumberCell>
                <NumberCell label="received/min">{rateText(row.receivedPerMinute)}</NumberCell>
                <NumberCell label="missed" warns={row.missed > 0}>
                  {countText(row.missed)}
                </NumberCell>
              </tr>
            ))}
          </Table>
        </Section>
      )}
      {streams.length > 0 && (
        <Section title="Byte streams">
          <Table heads={STREAM_HEADS} scrolls="Byte streams">
            {streams.map((row) => (
              <tr key={row.key} data-testid={`stream-${row.operation}`}>
                <RowHead>{row.operation}</RowHead>
                <td>
                  {row.from === null ? (
                    <span
                      className="muted"
                      title="The console does not list the sender, for example a `mesh cp` command"
                    >
                      not listed
                    </span>
                  ) : (
                    <NodeName name={row.from} />
                  )}
                </td>
                <td>{row.to === null ? "–" : <NodeName name={row.to} />}</td>
                <td className="num">{bytesText(row.bytesPerSecond)}/s</td>
                <td className="num">{bytesText(row.bytes)}</td>
                <td className="num">{durationText(row.ageMs)}</td>
              </tr>
            ))}
          </Table>
        </Section>
      )}
    </>
  );
}

function Subscribers({ names }: { readonly names: readonly string[] }) {
  const others = names.slice(MAX_NAMES);
  return (
    <>
      {countText(names.length)}
      {names.length > 0 && ": "}
      <NodeNames names={names.slice(0, MAX_NAMES)} brief />
      {others.length > 0 && <span title={others.join("\n")}> and {countText(others.length)} more</span>}
    </>
  );
}

/** Builds one row per topic, with the sums of the message rates that the live nodes report. */
export function topicRows(nodes: readonly NodeView[]) {
  const told = nodes.flatMap(({ live, topics, name, key: node }) =>
    live ? Object.entries(topics ?? {}).map(([key, stats]) => ({ ...stats, key, node: name ?? node })) : [],
  );
  return [...groupsOf(told, ({ key }) => key)]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([key, reports]) => {
      const [mesh = "", topic = ""] = key.split("/", 2);
      const sum = (of: "publishedPerMinute" | "receivedPerMinute" | "missed") =>
        reports.reduce((total, report) => total + report[of], 0);
      return {
        mesh,
        topic,
        subscribers: reports.filter(({ subscriptions }) => subscriptions > 0).map(({ node }) => node),
        publishedPerMinute: sum("publishedPerMinute"),
        receivedPerMinute: sum("receivedPerMinute"),
        missed: sum("missed"),
      };
    });
}

/**
 * Returns one row for each byte stream, although both ends report the stream. A row uses the report of the node that
 * opened the stream. If that node sends no reports, the row uses the other end's report. Streams that nodes open
 * internally, for example to a keeper, are left out. A row's field `from` names the node that opened the stream. It is
 * null if the console does not list that node, such as the temporary node of `mesh cp`.
 */
export function streamRows(nodes: readonly NodeView[]) {
  const reporting = nodes.filter(({ live, streams }) => live && streams !== null);
  const openers = new Set(reporting.map(({ name }) => name));
  return reporting.flatMap((node) =>
    (node.streams ?? []).flatMap((stream, index) => {
      const { operation, direction, peer, bytesPerSecond, ageMs, sentBytes, receivedBytes } = stream;
      if (operation.startsWith("mesh.")) return [];
      if (direction === "inbound" && peer !== null && openers.has(peer)) return [];
      const own = node.name ?? node.key;
      const [from, to] = direction === "outbound" ? [own, peer] : [peer, own];
      return [{ key: `${own}/${index}`, operation, from, to, bytesPerSecond, bytes: sentBytes + receivedBytes, ageMs }];
    }),
  );
}
