/** Builds and parses the URLs of the pages for a topic and for a group. */
import { routeHash } from "./route.js";

export interface TopicRef {
  readonly mesh: string;
  readonly topic: string;
}

export interface GroupRef extends TopicRef {
  readonly group: string;
}

/** Returns the string that identifies a topic in the page's URL. */
export const topicKey = ({ mesh, topic }: TopicRef): string => `${mesh}/${topic}`;

export function topicIn(item: string | null): TopicRef | undefined {
  const [, mesh, topic] = /^([^/]+)\/(.+)$/.exec(item ?? "") ?? [];
  return mesh === undefined ? undefined : { mesh, topic: topic! };
}

/**
 * Returns the URL fragment of a group's page. A colon separates the group from the topic, because a topic's name can
 * contain a slash but no colon.
 */
export const groupHash = (ref: GroupRef): string => routeHash("work", `${topicKey(ref)}:${ref.group}`);

export function groupIn(item: string | null): GroupRef | undefined {
  const [, mesh, topic, group] = /^([^/]+)\/(.+):([^:]+)$/.exec(item ?? "") ?? [];
  return mesh === undefined ? undefined : { mesh, topic: topic!, group: group! };
}

/** Returns the URL fragment of the page for the topic or group that a reported problem concerns. */
export function causeHash({ group, ...ref }: TopicRef & { readonly group?: string | undefined }): string {
  return group === undefined ? routeHash("topics", topicKey(ref)) : groupHash({ ...ref, group });
}
