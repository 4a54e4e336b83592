/** Pure helpers that sum figures over topics and recognize the mesh's internal topics. */
import type { TopicView } from "@meshwork/console/api-types";

export const sumOf = <T>(all: readonly T[], numberOf: (each: T) => number): number =>
  all.reduce((sum, each) => sum + numberOf(each), 0);

/** Returns the topic's size at the keeper that stores the most bytes of it. */
export const storedBytes = ({ keepers }: TopicView): number => Math.max(0, ...keepers.map(({ bytes }) => bytes));

/** Whether the topic holds meshwork's own data, such as failed events or the sessions of MQTT hubs. */
export const isInternal = ({ kind }: Pick<TopicView, "kind">): boolean => kind !== "ordinary";
