/** The addresses of a topic's and a group's page. */
import { routeHash } from "./route.js";

export interface TopicRef {
  readonly mesh: string;
  readonly topic: string;
}

export interface GroupRef extends TopicRef {
  readonly group: string;
}

/** Names a topic in the page's URL. */
export const topicKey = ({ mesh, topic }: TopicRef): string => `${mesh}/${topic}`;

/**
 * Returns the URL fragment of a group's page. A colon separates the group from the topic, because a topic's name can
 * contain a slash but no colon.
 */
export const groupHash = (ref: GroupRef): string => routeHash("work", `${topicKey(ref)}:${ref.group}`);

export function groupIn(item: string | null): GroupRef | undefined {
  const [, mesh, topic, group] = /^([^/]+)\/(.+):([^:]+)$/.exec(item ?? "") ?? [];
  return mesh === undefined ? undefined : { mesh, topic: topic!, group: group! };
}

/** The page that shows the cause of a finding. */
export function causeHash({ group, ...ref }: TopicRef & { readonly group?: string | undefined }): string {
  return group === undefined ? routeHash("topics", topicKey(ref)) : groupHash({ ...ref, group });
}
