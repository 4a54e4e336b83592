/** Builds what nodes tell the console about themselves and their topics. */
import type { TopicFigures } from "@meshwork/protocol";
import type { NodeReport } from "../src/status/report.js";

export function reportOf(id: string, parts: Partial<NodeReport> = {}): NodeReport {
  const empty = { startedAtMs: 0, madeAtMs: 0, requests: new Map(), topics: new Map() };
  return { id, mesh: "mesh1", type: "broker", ...empty, ...parts };
}

/** Returns a keeper's figures of a topic. */
export function kept(topic: string, events: number): TopicFigures {
  return { topic, events, keeps: true, bytes: 1, writers: 1, waiting: 0, damagedFiles: 0, forks: [], readers: [] };
}
