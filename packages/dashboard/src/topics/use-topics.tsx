/** Loads the list of all stored topics. The views Topics, Work, Tables and Devices build their rows from this list. */
import type { TopicList } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useEffect } from "react";
import { countText } from "../format/texts.js";
import { type ApiResult, usePolledApi } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { Empty, FailureNote } from "../parts/section.js";
import { AsOf } from "../parts/texts.js";
import { type TopicRef, topicKey } from "../state/topic-routes.js";

/**
 * The delay between an answer and the next query. It is long because each query makes the console send a request to
 * every node.
 */
const AGAIN_MS = 5_000;

export type Topics = ApiResult<TopicList>;

/** Polls the list of topics as long as the page is visible. */
export function useTopics(): Topics {
  return usePolledApi(targetOf("GET /api/topics"), AGAIN_MS);
}

/** Shows how long ago the list of topics was loaded, and a button that reloads the list. */
export function TopicsAge({ topics }: { readonly topics: Topics }) {
  return (
    <>
      <AsOf receivedAtMs={topics.data === null ? null : topics.receivedAtMs} />{" "}
      <Button onClick={topics.refresh} data-testid="topics-refresh">
        Refresh
      </Button>
    </>
  );
}

/** Tells the user why the list of topics is missing or incomplete. */
export function TopicsNotes({ topics: { data, failure } }: { readonly topics: Topics }) {
  return (
    <>
      <FailureNote failure={failure} what="Could not load the topics" />
      {data === null && failure === null && <Empty title="Asking the nodes…" />}
      {data !== null && data.silent.length > 0 && (
        <p className="note">No answer from {data.silent.join(", ")}. What these nodes store is missing here.</p>
      )}
      {data?.cutAt !== undefined && (
        <p className="note" data-testid="topics-cut">
          A node reports at most 200 topics, so smaller topics of {data.cutAt.join(", ")} may be missing here.{" "}
          <code>mesh topics TOPIC</code> shows any topic.
        </p>
      )}
      {data?.unasked !== undefined && (
        <p className="note">
          The console asks 200 nodes, keepers first. What the other {countText(data.unasked)} store is missing here.
        </p>
      )}
    </>
  );
}

/**
 * A keeper reports at most 50 groups and named readers per topic. This component warns that some may be missing from
 * the page, and names the affected topics.
 */
export function GroupsCutNote({ topics }: { readonly topics: TopicList["topics"] }) {
  const names = topics.filter(({ areGroupsCut }) => areGroupsCut).map(({ topic }) => topic);
  if (names.length === 0) return null;
  return (
    <p className="note" data-testid="groups-cut">
      A keeper reports at most 50 groups and named readers of a topic, and 50 sinks and Kafka groups, so some of{" "}
      {names.join(", ")} may be missing here.
    </p>
  );
}

/** Returns a function that formats a topic's name. The name includes the mesh if `all` has topics of several meshes. */
export function namerOf(all: TopicList["topics"]): (ref: TopicRef) => string {
  return new Set(all.map(({ mesh }) => mesh)).size > 1 ? topicKey : ({ topic }) => topic;
}

/** Scrolls to the top when a page opens, because the user may have clicked a link far down in a list. */
export function useTopOfPage(): void {
  useEffect(() => void window.scrollTo(0, 0), []);
}
