/** Pure helpers that sum figures over topics and recognize the mesh's internal topics. */
import type { TopicView } from "@meshwork/console/api-types";

export const sumOf = <T>(all: readonly T[], numberOf: (each: T) => number): number =>
  all.reduce((sum, each) => sum + numberOf(each), 0);

/** Returns the topic's size at the keeper that stores the most bytes of it. */
export const storedBytes = ({ keepers }: TopicView): number => Math.max(0, ...keepers.map(({ bytes }) => bytes));

/**
 * Whether the topic holds meshwork's internal data: positions of groups, failed events, or the retained messages and
 * sessions of MQTT hubs.
 */
export function isInternal({ mesh, topic }: Pick<TopicView, "mesh" | "topic">, all: readonly TopicView[]): boolean {
  const [, ofHubs] = /^(.+)\.(?:retained|sessions)$/.exec(topic) ?? [];
  const owns = (other: TopicView) =>
    (other.topic === ofHubs && other.mqtt !== null) ||
    other.groups.some(({ name }) => topic === `${other.topic}.${name}.failed`);
  const mayBelong = ofHubs !== undefined || topic.endsWith(".failed");
  return topic.startsWith("mesh.") || (mayBelong && all.some((other) => other.mesh === mesh && owns(other)));
}
