/** Charts the events that have reached the keepers within the last day or hour. */
import type { Overview } from "@meshwork/console/api-types";
import { useSearchParam } from "../hooks/use-query.js";
import { Pane, Switch } from "../parts/page.js";
import { TimeChart } from "../parts/time-chart.js";
import { topicNamer } from "./completeness-pane.js";

const SPANS = {
  day: { field: "hours", stepMs: 3_600_000, each: "hour" },
  hour: { field: "minutes", stepMs: 60_000, each: "minute" },
} as const;

const sumOf = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0);

export function ArrivalsPane({ overview: { topics, atMs } }: { readonly overview: Overview }) {
  const [chosen, choose] = useSearchParam("span");
  const nameOf = topicNamer(topics);
  const known = topics.flatMap((pulse) => (pulse.arrivals === null ? [] : { name: nameOf(pulse), ...pulse.arrivals }));
  if (topics.length === 0) return null;
  // In a mesh whose events all belong to the last hour, the chart of the day would be a single bar.
  const isYoung = known.every(({ hours, minutes }) => sumOf(hours) === sumOf(minutes));
  const span = chosen === "day" || chosen === "hour" ? chosen : isYoung && known.length > 0 ? "hour" : "day";
  const { field, stepMs, each } = SPANS[span];
  const series = known.map((topic) => ({ name: topic.name, values: topic[field], overall: sumOf(topic[field]) }));
  const steps = series[0]?.values.length ?? 0;
  const choices = [
    ["day", "Last day"],
    ["hour", "Last hour"],
  ] as const;
  return (
    <Pane
      title={`Arrived events, by the ${each}`}
      testId="arrivals"
      aside={<Switch label="Period" choices={choices} value={span} onChoose={choose} />}
    >
      {series.length === 0 ? (
        <p className="muted">No keeper has answered yet.</p>
      ) : (
        <TimeChart
          label={`Events in each ${each} of the last ${span}`}
          series={series}
          edgesMs={Array.from({ length: steps + 1 }, (_, at) => (Math.floor(atMs / stepMs) + 1 - steps + at) * stepMs)}
        />
      )}
    </Pane>
  );
}
