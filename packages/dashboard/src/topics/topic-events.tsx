/** Shows a topic's latest events, its events since a time, or its events that contain a string. */
import type { TopicView } from "@meshwork/console/api-types";
import { useState } from "react";
import { countText, localTime, minuteText } from "../format/texts.js";
import { TextInput } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { EventTable } from "../topic-events/event-table.js";
import { KeyTable } from "../topic-events/key-table.js";
import { type TopicAnswer, type TopicQuestion, useTopicEvents } from "../topic-events/use-topic-events.js";

const TEN_MINUTES_MS = 600_000;
/** A search returns at most this many events. */
const MAX_FOUND = 100;

export function TopicEventsSection({ view }: { readonly view: TopicView }) {
  const { mesh, topic } = view;
  const [since, setSince] = useState("");
  const [contains, setContains] = useState("");
  const [question, setQuestion] = useState<TopicQuestion>({ mesh, topic });
  const [isFollowing, setFollowing] = useState(false);
  const [isStopped, setStopped] = useState(false);
  const [isTable, setTable] = useState(false);
  const answer = useTopicEvents(question, isFollowing, isStopped);
  const { events, receivedAtMs, failure, next, search } = answer;
  const isSearching = search?.isDone === false && !isStopped;
  const read = (from: string, follows = false) => {
    const sinceMs = Date.parse(from);
    setSince(from);
    const filter = { ...(Number.isFinite(sinceMs) && { since: sinceMs }), ...(contains !== "" && { contains }) };
    setQuestion({ mesh, topic, ...filter });
    setFollowing(follows);
    setStopped(false);
    answer.refresh();
  };
  const tableButton = (
    <button
      type="button"
      aria-pressed={isTable}
      title="The newest value of each key"
      onClick={() => setTable(!isTable)}
      data-testid="topic-as-table"
    >
      Table
    </button>
  );
  if (isTable) {
    return (
      <Section title={`Newest values of ${topic}`} aside={tableButton}>
        <KeyTable table={view} />
      </Section>
    );
  }
  return (
    <Section title={`Events of ${topic}`} aside={tableButton}>
      <form
        className="row controls"
        onSubmit={(event) => {
          event.preventDefault();
          read(since);
        }}
      >
        <TextInput
          label="from"
          type="datetime-local"
          step="1"
          value={since}
          onText={setSince}
          data-testid="topic-since"
        />
        <TextInput
          label="with"
          value={contains}
          placeholder="text, key or writer"
          maxLength={200}
          onText={setContains}
          data-testid="topic-contains"
        />
        <button type="submit" data-testid="topic-read">
          Read
        </button>
        <button type="button" onClick={() => read(localTime(Date.now() - TEN_MINUTES_MS))} data-testid="topic-minutes">
          10 minutes ago
        </button>
        <button
          type="button"
          aria-pressed={isFollowing}
          title="Shows new events as they arrive"
          onClick={() => read("", !isFollowing)}
          data-testid="topic-follow"
        >
          Follow
        </button>
        {next !== null && !isFollowing && (
          <button type="button" onClick={() => setQuestion({ ...question, after: next })} data-testid="topic-next">
            Later events
          </button>
        )}
        {search?.isDone === false && (
          <button type="button" onClick={() => setStopped(!isStopped)} data-testid="topic-stop">
            {isStopped ? "Go on" : "Stop"}
          </button>
        )}
        <span className="muted" role="status" data-testid="topic-looked">
          {events !== null && <Looked events={events.length} search={search} isSearching={isSearching} />}
        </span>
      </form>
      <FailureNote failure={failure} what="Could not read the topic" />
      {events === null && failure === null && <Empty title="Reading…" />}
      {events?.length === 0 && (
        <Empty title={search?.isDone === false ? "None found yet" : isFollowing ? "No events yet" : "No such events"} />
      )}
      {events !== null && events.length > 0 && (
        <EventTable mesh={mesh} topic={topic} events={events} receivedAtMs={receivedAtMs} />
      )}
    </Section>
  );
}

interface LookedProps {
  readonly search: TopicAnswer["search"];
  readonly events: number;
  readonly isSearching: boolean;
}

function Looked({ events, search, isSearching }: LookedProps) {
  const count = `${countText(events)} ${events === 1 ? "event" : "events"}`;
  if (search === null) return count;
  const { looked, lookedAtMs, isDone } = search;
  if (isDone) return events === MAX_FOUND ? `the newest ${MAX_FOUND}` : `${count} among ${countText(looked)}`;
  const upTo = lookedAtMs === null ? "" : `, up to ${minuteText(lookedAtMs)}`;
  return `${count} among ${countText(looked)} so far${upTo}${isSearching ? "…" : ""}`;
}
