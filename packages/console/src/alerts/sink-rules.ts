/**
 * The alert rule for sinks whose targets fail. The alert does not quote a target's address, because that address should
 * not reach the chat channels to which alerts are forwarded.
 */
import { isLocalTarget } from "@meshwork/base";
import { parseName } from "@meshwork/protocol";
import type { TopicFacts } from "./facts.js";
import { type Verdict, verdict } from "./verdict.js";

/** Returns one verdict for each kept topic. Each keeper of a topic reports the same sinks. */
export function judgeSinks(topics: readonly TopicFacts[]): Verdict[] {
  const worst = new Map<string, TopicFacts>();
  for (const facts of topics) {
    const subject = `${facts.mesh}/${facts.topic}`;
    if ((facts.failingSinks?.length ?? -1) > (worst.get(subject)?.failingSinks?.length ?? -1))
      worst.set(subject, facts);
  }
  return [...worst].map(([subject, facts]) => {
    const { mesh, topic, ageMs, failingSinks = [] } = facts;
    const [first] = failingSinks;
    const place = { name: first && parseName(first.node) ? first.node : null, mesh };
    const sinks = failingSinks.length === 1 ? `a sink of ${topic}` : `${failingSinks.length} sinks of ${topic}`;
    const cause = `${sinks} cannot store events, because the target is unreachable or refuses them`;
    return {
      ...verdict("M037", subject, place, { value: failingSinks.length, ageMs }, 0, first ? "bad" : "good", cause),
      ...{ headline: `A sink of ${topic} cannot store events`, about: { mesh, topic }, fault: sinkFaultOf(facts) },
      parts: failingSinks.map(({ node }) => [node]),
    };
  });
}

/** Names the databases, servers or buckets that fail. The last part of a target is a table, a stream or a folder. */
export function sinkFaultOf({ failingSinks = [] }: TopicFacts): string | undefined {
  const servers = failingSinks.map(
    ({ target, node }) => `${target.replace(/\/[^/]*$/, "")}${isLocalTarget(target) ? ` at ${node}` : ""}`,
  );
  return servers.length === 0 ? undefined : `sink ${[...new Set(servers)].sort().join()}`;
}
