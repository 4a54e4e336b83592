/** Shows a key of a topic as a link to the chart of its events. */
import { setParams } from "../hooks/use-query.js";
import { routeHash } from "../state/route.js";
import { type TopicRef, topicKey } from "../state/topic-routes.js";

export function ChartLink({ topic, eventKey }: { readonly topic: TopicRef | undefined; readonly eventKey: string }) {
  if (topic === undefined) return <bdi>{eventKey}</bdi>;
  const hash = routeHash("charts", topicKey(topic));
  return (
    <a
      className="chart-link"
      href={`?${new URLSearchParams({ key: eventKey })}${hash}`}
      title="Show a chart"
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        // Following a link with another query would load the whole page again.
        event.preventDefault();
        window.location.hash = hash;
        setParams({ key: eventKey });
      }}
    >
      <bdi>{eventKey}</bdi>
    </a>
  );
}
