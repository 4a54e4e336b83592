/** Answers whether a day of a topic is complete, and names the sites whose events may be missing. */
import type { TopicCheck } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { reasonText } from "../format/reason-text.js";
import { capitalized, countedText, deliveredText, minuteText, shortName, whenText } from "../format/texts.js";
import { usePolledApi } from "../hooks/use-api.js";
import { Button, Select } from "../parts/fields.js";
import { Pane, State, type Tone } from "../parts/page.js";
import { FailureNote } from "../parts/section.js";
import { NodeName, NodeNames } from "../parts/texts.js";
import { routeHash } from "../state/route.js";
import type { TopicRef } from "../state/topic-routes.js";

type Result = NonNullable<TopicCheck["result"]>;

const AGAIN_MS = 4_000;
const DAYS_OFFERED = 7;
const FIRST_SHOWN = 5;
/** The check of today ends this long ago, because this device's clock may be a little ahead of the keeper's. */
const SKEW_MS = 1_000;

/** Returns the last millisecond of the day that was `days` days before the day of `nowMs`. */
function dayEndMs(nowMs: number, days: number): number {
  const now = new Date(nowMs);
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() - days + 1).getTime() - 1;
}

export function verdictOf({ isComplete, isLost, writers, complete, awaited }: Result): [Tone | undefined, string] {
  const share = deliveredText(complete, writers);
  if (isLost) return ["bad", "No. Events are lost."];
  if (isComplete) return ["good", writers === 0 ? "Yes. All writers are retired." : `Yes. ${share}.`];
  if (awaited === 0 && writers > 0) return ["warn", "Not confirmed, because a keeper does not answer."];
  if (awaited === 0) return [undefined, "The topic has no events up to that time, and no declared writer."];
  return ["warn", `Not yet. ${share}.`];
}

export function TopicCheckPane({ topic: { mesh, topic } }: { readonly topic: TopicRef }) {
  const [{ days, chosenAtMs }, choose] = useState({ days: 1, chosenAtMs: 0 });
  const [showsAll, setShowsAll] = useState(false);
  const nowMs = Date.now();
  // "Until now" stays at the time of the choice, because a new time would make the keeper ask every site again.
  const until = days === 0 ? chosenAtMs - SKEW_MS : dayEndMs(nowMs, days);
  const target = targetOf("GET /api/topics/completeness", { query: { mesh, topic, until } });
  const { data, failure } = usePolledApi(target, AGAIN_MS);
  const nameOf = (ago: number) => ["today", "yesterday"][ago] ?? minuteText(dayEndMs(nowMs, ago)).slice(0, 10);
  const { result = null, why = null } = data ?? {};
  const [tone, verdict] = result ? verdictOf(result) : [undefined, why === null ? "Checking…" : "Nobody can tell now."];
  const shown = result?.waitsFor.slice(0, showsAll ? undefined : FIRST_SHOWN) ?? [];
  const aside = (
    <Select
      aria-label="Day to check"
      value={String(days)}
      options={Array.from({ length: DAYS_OFFERED + 1 }, (_, ago) => [String(ago), capitalized(nameOf(ago))])}
      onChoose={(ago) => choose({ days: Number(ago), chosenAtMs: Date.now() })}
    />
  );
  const title = `Is ${nameOf(days)} complete${days === 0 ? ` until ${whenText(until, nowMs)}` : ""}?`;
  return (
    <Pane title={title} aside={aside} testId="topic-check">
      <FailureNote failure={failure} what="Could not check the topic" />
      <p className="verdict" role="status">
        <State tone={tone}>{verdict}</State>
      </p>
      {why !== null && <p className="muted">{capitalized(why)}.</p>}
      {shown.map((site) => (
        <p key={`${site.name} ${site.reason}`}>
          <a href={routeHash("sites", site.name)}>
            <bdi>{site.label ?? shortName(site.name)}</bdi>
          </a>{" "}
          {reasonText(site, nowMs)}.{" "}
          {Boolean(site.deliveredUntilMs) && (
            <span className="muted">It has delivered everything until {whenText(site.deliveredUntilMs!, nowMs)}.</span>
          )}
        </p>
      ))}
      {result !== null && result.awaited > shown.length && (
        <p className="muted">
          The topic waits for {countedText(result.awaited - shown.length, "more site")}.{" "}
          {shown.length < result.waitsFor.length && <Button onClick={() => setShowsAll(true)}>Show more</Button>}
        </p>
      )}
      {result !== null && result.notCounted.length > 0 && (
        <p>
          These sites are offline and not counted, although they may have events:{" "}
          <NodeNames names={result.notCounted} />.
        </p>
      )}
      {result?.undated.slice(0, FIRST_SHOWN).map(({ name, events }) => (
        <p key={name}>
          <NodeName name={name} /> wrote {countedText(events, "event")} while its clock was wrong, which a read by time
          may miss.
        </p>
      ))}
      {result !== null && result.undated.length > FIRST_SHOWN && (
        <p className="muted">Further sites have such events.</p>
      )}
      {result?.losses.slice(0, FIRST_SHOWN).map((loss) => (
        <Loss key={`${loss.writer} ${loss.state} ${loss.fromMs}`} loss={loss} nowMs={nowMs} />
      ))}
      {result !== null && result.losses.length > FIRST_SHOWN && <p className="muted">There are further losses.</p>}
      {result?.isLost && (
        <p className="muted small">
          Restore a backup, or give the events up with <code>mesh accept-loss {topic}</code>.
        </p>
      )}
    </Pane>
  );
}

const LOSS_WORDS: Readonly<Record<string, string>> = { lost: "Lost", accepted: "Given up", repairing: "Being fetched" };

function Loss({ loss, nowMs }: { readonly loss: Result["losses"][number]; readonly nowMs: number }) {
  const { state, events, fromMs, toMs, writer, mayHave } = loss;
  return (
    <p>
      {LOSS_WORDS[state] ?? "Missing"}: {events > 0 ? countedText(events, "event") : "events"} of{" "}
      {writer === null ? "the archive" : <NodeName name={writer} />}, appended{" "}
      {fromMs > 0 ? `between ${whenText(fromMs, nowMs)} and` : "before"} {whenText(toMs, nowMs)}.
      {mayHave.map((name) => (
        <span key={name}>
          {" "}
          <NodeName name={name} /> is switched off, and may have them.
        </span>
      ))}
    </p>
  );
}
