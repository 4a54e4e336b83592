/** Shows a chart of events, what it leaves out, and its numbers as a table. */
import type { EventChart, TopicView } from "@meshwork/console/api-types";
import { useState } from "react";
import { clockText, countedText, minuteText } from "../format/texts.js";
import { setParams } from "../hooks/use-query.js";
import { valueText } from "../parts/chart-scales.js";
import { Button } from "../parts/fields.js";
import { Pane } from "../parts/page.js";
import { useLabels } from "../parts/site-labels.js";
import { TimeChart, type TimeSeries } from "../parts/time-chart.js";
import { routeHash } from "../state/route.js";
import { type TopicRef, topicKey } from "../state/topic-routes.js";
import { num, Table } from "../tables/table.js";
import {
  type Choices,
  fieldText,
  limitText,
  omissionsOf,
  RECENT_MS,
  recentSpanOf,
  STATS,
  savedRowOf,
  seriesNamesOf,
  spanText,
  titleOf,
  unreadFromMs,
  zoneText,
} from "./chart-words.js";

/** This many fields are offered as buttons. The form's list has all of them. */
const MAX_OFFERED = 12;

interface ChartPaneProps {
  readonly topic: TopicRef;
  readonly view: TopicView | undefined;
  readonly choices: Choices;
  readonly chart: EventChart;
}

export function ChartPane({ topic, view, choices: { field, key }, chart }: ChartPaneProps) {
  const { stat, edgesMs, untilMs, atMs, events, fields } = chart;
  const names = seriesNamesOf(chart, key || topic.topic, useLabels());
  const series = chart.series.map(({ values, overall }, at) => ({ values, overall, name: names[at]! }));
  const [title, partly, unreadMs] = [titleOf(chart, field), limitText(chart), unreadFromMs(chart)];
  const hasLines = stat !== "count" && stat !== "sum";
  const period = `${minuteText(edgesMs[0]!)} to ${minuteText(Math.min(untilMs, atMs))}`;
  const omissions = omissionsOf(chart, field, view);
  const notes = partly === undefined ? omissions : [partly, ...omissions];
  const recent = recentSpanOf(chart);
  const aside = (
    <>
      {recent && <Button onClick={() => setParams({ since: recent })}>Zoom to {spanText(RECENT_MS[recent])}</Button>}
      <span>{period}</span>
      <a href={routeHash("topics", topicKey(topic))}>{countedText(events, "event")}</a>
    </>
  );
  return (
    <Pane title={title} aside={aside} testId="chart">
      {partly !== undefined && (
        <p className="note is-partial" role="status" data-testid="chart-limit">
          {partly}{" "}
          {unreadMs !== undefined && unreadMs >= edgesMs[1]! && (
            <Button onClick={() => setParams({ since: new Date(unreadMs).toISOString() })}>Show the next part</Button>
          )}
        </p>
      )}
      {events === 0 && <p className="muted">No event of this period passes the filters.</p>}
      {series.length > 0 && (
        <TimeChart
          label={`${title}, ${period}`}
          {...{ series, edgesMs, hasLines }}
          overallText={hasLines ? `${STATS[stat]} of the period` : "in all"}
          unreadFromMs={unreadMs}
        />
      )}
      {omissions.map((text) => (
        <p key={text} className="muted small">
          {text}
        </p>
      ))}
      {(field === "" || series.length === 0) && fields.length > 0 && (
        <p className="row small" data-testid="chart-fields">
          <span className="muted">Chart a number of these events:</span>
          {fields.slice(0, MAX_OFFERED).map(({ name, example }) => (
            <Button key={name} onClick={() => setParams({ field: name })}>
              <bdi>{fieldText(name)}</bdi> <span className="muted">{valueText(example)}</span>
            </Button>
          ))}
        </p>
      )}
      {series.length > 0 && <ChartNumbers {...{ series, edgesMs, stat, notes }} />}
    </Pane>
  );
}

/** The table serves people who cannot see the chart, and can be saved. */
function ChartNumbers({
  series,
  edgesMs,
  stat,
  notes,
}: {
  readonly series: readonly TimeSeries[];
  readonly edgesMs: readonly number[];
  readonly stat: EventChart["stat"];
  readonly notes: string[];
}) {
  const [isOpen, setOpen] = useState(false);
  const steps = edgesMs.slice(0, -1).flatMap((atMs, at) => {
    const values = series.map((each) => each.values[at] ?? null);
    const from = `${minuteText(atMs)}${clockText(atMs).slice(5, 8)}`;
    return values.some((value) => value !== null) ? { atMs, from, zone: zoneText(atMs), values } : [];
  });
  const names = series.map(({ name }) => name);
  const saved = () => steps.map((step) => ({ value: savedRowOf(step, stat, names, notes), receivedAtMs: 0 }));
  const showsZones = steps.some(({ zone }) => zone !== steps[0]!.zone);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary className="muted small">Numbers</summary>
      {isOpen && (
        <Table
          heads={["From", ...names.map((name) => num(name))]}
          saved={saved}
          scrolls="Numbers of the chart"
          testId="chart-numbers"
        >
          {steps.map(({ atMs, from, zone, values }) => (
            <tr key={atMs}>
              <td>{showsZones ? `${from} ${zone}` : from}</td>
              {values.map((value, at) => (
                <td key={names[at]} className="num">
                  {value}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
    </details>
  );
}
