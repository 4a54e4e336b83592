/** Connects a log's `ChangeTimes` to its node. */
import { type LogOptions, SmallFile } from "@meshwork/log";
import { classifyName } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import type { KeptSet } from "../kept-set.js";
import type { TopicFolders } from "./topic-folders.js";

interface Context {
  readonly host: EventsHost;
  readonly kept: KeptSet;
  readonly folders: TopicFolders;
  readonly futureKeys: { size: number };
}

/** Returns undefined for an internal topic, whose writers read the last change of a key before they date the next. */
export function changeTimesOf(topic: string, context: Context, onNews: () => void): LogOptions["changeTimes"] {
  const { host, kept, folders, futureKeys: count } = context;
  if (classifyName(topic).kind !== "ordinary") return undefined;
  const onOverruled = (id: string) => {
    // Without compaction, the keys may only serve to filter the events or to order jobs.
    if (kept.limitsOf(topic)?.compact)
      host.report({ kind: "change-overruled", topic, writer: host.members.byId(id)?.name ?? id });
  };
  return { file: () => new SmallFile(folders.of(topic), "future-keys", "future-keys"), count, onOverruled, onNews };
}
