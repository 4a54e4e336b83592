/** What `mesh topics --retry` and `--forget` do. Both change the records of a group through the calls of a program. */
import { failedTopicOf, groupsTopicOf } from "@meshwork/protocol";
import type { ReadTopicOptions, TableOptions, TopicEvents, TopicTable } from "../api/types.js";
import { recordKey } from "../state/records.js";

interface Program {
  read(topic: string, options: ReadTopicOptions): TopicEvents;
  table(topic: string, options: TableOptions): Promise<TopicTable>;
}

export interface GroupChange {
  readonly mesh?: string | undefined;
  readonly topic: string;
  readonly group: string;
  /** The change has to reach a keeper. That takes one copy, or none if this node is a keeper. */
  readonly copies: number;
}

/** Lets all failed events of a group run again. Resolves with false if the group has no failed events. */
export function retryFailed(node: Program, change: GroupChange): Promise<boolean> {
  const { mesh, topic, group, copies } = change;
  return withRecords(node, change, async (records) => {
    let failed: string | undefined;
    const options = { mesh, live: false, last: 1, looks: true };
    for await (const { position } of node.read(failedTopicOf(topic, group), options)) failed = position;
    if (failed !== undefined) await records.set(recordKey("again", group), { done: failed }, { copies });
    return failed !== undefined;
  });
}

/** Deletes a group or a named reader. The next one of this name begins like a new one. */
export function forgetConsumer(node: Program, kind: "group" | "reader", change: GroupChange): Promise<void> {
  const { group, copies } = change;
  return withRecords(node, change, async (records) => {
    for (const each of kind === "group" ? (["again", kind] as const) : [kind])
      if (records.has(recordKey(each, group))) await records.delete(recordKey(each, group), { copies });
  });
}

async function withRecords<T>(
  node: Program,
  { topic, mesh }: GroupChange,
  change: (records: TopicTable) => Promise<T>,
) {
  const records = await node.table(groupsTopicOf(topic), { mesh });
  try {
    return await change(records);
  } finally {
    await records.close();
  }
}
