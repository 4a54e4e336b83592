/** Shows up to when each important topic is complete, and which sites it waits for. */
import type { Overview, TopicPulse } from "@meshwork/console/api-types";
import { reasonText } from "../format/reason-text.js";
import { capitalized, countedText, rateText, shortName, UNKNOWN, untilText } from "../format/texts.js";
import { Pane, State } from "../parts/page.js";
import { routeHash } from "../state/route.js";
import { topicKey } from "../state/topic-routes.js";
import {
  hasRoster,
  isKeeperMissing,
  lagsByRoutine,
  notCountedText,
  shownUntilMs,
  yesterdayOf,
} from "./completeness-words.js";

/** Returns a function that formats a topic's name. It includes the mesh if the topics belong to several meshes. */
export function topicNamer(topics: readonly TopicPulse[]): (pulse: TopicPulse) => string {
  return new Set(topics.map(({ mesh }) => mesh)).size > 1 ? topicKey : ({ topic }) => topic;
}

export function CompletenessPane({ overview }: { readonly overview: Overview }) {
  const { topics, otherTopics, rosters, atMs } = overview;
  const nameOf = topicNamer(topics);
  const all = (
    <a href={routeHash("topics")}>{otherTopics > 0 ? countedText(otherTopics, "more topic") : "All topics"}</a>
  );
  return (
    <Pane title="Topics, complete until" testId="completeness" aside={all}>
      {isKeeperMissing(overview) && <p className="muted">No keeper answers, so topics may be missing here.</p>}
      {topics.length === 0 && !isKeeperMissing(overview) && (
        <p className="muted">
          No topic has events yet. Append one at a site with <code>mesh append sales --data 1</code>.
        </p>
      )}
      <ul className="pulses">
        {topics.map((pulse) => (
          <PulseRow
            key={topicKey(pulse)}
            {...{ pulse, atMs }}
            hasRoster={hasRoster(rosters, pulse)}
            name={nameOf(pulse)}
          />
        ))}
      </ul>
      {topics.some(({ completeness }) => completeness !== null && lagsByRoutine(completeness, atMs)) && (
        <p className="muted small">
          These times lag, because the keeper asks the online sites in turn, and each leaf only once an hour.
        </p>
      )}
    </Pane>
  );
}

interface PulseRowProps {
  readonly pulse: TopicPulse;
  readonly name: string;
  readonly atMs: number;
  readonly hasRoster: boolean;
}

function PulseRow({ pulse, name, atMs, hasRoster }: PulseRowProps) {
  const { completeness, why, eventsPerMinute } = pulse;
  const untilMs = completeness && shownUntilMs(completeness);
  const [tone, verdict] = completeness
    ? yesterdayOf(completeness, atMs)
    : [undefined, !hasRoster ? "Only a mesh with a roster can tell" : why === null ? "Checking…" : "Unknown"];
  const { waitsFor = [], awaited = 0 } = completeness ?? {};
  return (
    <li data-testid={`pulse-${pulse.topic}`} data-until={untilMs ?? undefined}>
      <div className="apart">
        <a className="name row-link cut" href={routeHash("topics", topicKey(pulse))}>
          <bdi>{name}</bdi>
        </a>
        <strong className={awaited > 0 ? "pulse-time warn" : "pulse-time"}>
          {untilMs === null ? UNKNOWN : untilText(untilMs, atMs)}
        </strong>
      </div>
      <div className="apart small">
        <State tone={tone}>{verdict}</State>
        {Boolean(eventsPerMinute) && <span className="muted">{rateText(eventsPerMinute)} a minute</span>}
      </div>
      {why !== null && <p className="muted small">{capitalized(why)}.</p>}
      {waitsFor.map((site) => (
        <p key={site.name} className="muted small">
          Waits for{" "}
          <a href={routeHash("sites", site.name)}>
            <bdi>{site.label ?? shortName(site.name)}</bdi>
          </a>
          , which {reasonText(site, atMs)}.
        </p>
      ))}
      {awaited > waitsFor.length && (
        <p className="muted small">It also waits for {countedText(awaited - waitsFor.length, "more site")}.</p>
      )}
      {completeness !== null && completeness.notCounted.count > 0 && (
        <p className="muted small">{notCountedText(completeness.notCounted)}.</p>
      )}
    </li>
  );
}
