/** Asks the keepers what the overview and the page of a site show, and validates their answers. */
import { z } from "@hono/zod-openapi";
import { MeshError } from "@meshwork/base";
import { writerOf } from "@meshwork/log";
import type { MeshNode } from "@meshwork/node";
import {
  encodeTopicActivityRequest,
  keepsTopic,
  SITES_TOPIC,
  TOPIC_OPERATIONS,
  type TopicActivity,
  type TopicActivityRequest,
} from "@meshwork/protocol";
import { topicActivityOf } from "../schemas/member-answers.js";
import type { RosterCopy } from "../sites/roster-copy.js";
import { keepersOf } from "../topics/topic-keepers.js";

/** Before a keeper of the roster answers, it waits up to 15 seconds for other keepers and for writers. */
const ROSTER_MS = 20_000;
const ACTIVITY_MS = 5_000;
const MAX_KEEPERS = 3;
/** A keeper of an earlier version answers only for a time that has passed by its own clock. */
const SKEW_MS = 1_000;

export interface Asker {
  readonly node: MeshNode;
  readonly signal: AbortSignal;
}

const time = z.number().nonnegative();
const Named = z.object({ id: z.string(), name: z.string(), label: z.string().optional() });
type Named = z.infer<typeof Named>;

const Check = z.object({
  isComplete: z.boolean(),
  untilMs: time,
  /** Keepers of earlier versions omit it. */
  completeUntilMs: time.optional(),
  unconfirmedUntilMs: time.optional(),
  writers: time.int(),
  complete: time.int(),
  missing: z.array(
    Named.extend({
      reason: z.string(),
      lastContactMs: time.optional(),
      deliveredUntilMs: time.optional(),
      events: time.optional(),
    }),
  ),
  missingKeepers: z.array(Named.extend({ lastContactMs: time })),
  absentKeepers: z.array(Named).optional(),
  absentSites: z.array(Named).optional(),
  losses: z.array(z.object({ state: z.string(), events: time.int() })).default([]),
});
export type Check = z.infer<typeof Check>;

/** Leaves out the keepers that are also among `writers`. A hub is both, and its entry as a writer says more. */
export function keepersBeside<T extends { readonly id: string }>(
  writers: readonly { readonly id: string }[],
  keepers: readonly T[],
): T[] {
  const listed = new Set(writers.map(({ id }) => writerOf(id)));
  return keepers.filter(({ id }) => !listed.has(writerOf(id)));
}

/** Lists the offline sites that may have events of the topic, and for which the check does not wait. */
export function notCountedIn(check: {
  readonly missing: readonly Named[];
  readonly absentKeepers?: readonly Named[] | undefined;
  readonly absentSites?: readonly Named[] | undefined;
}): Named[] {
  return [...(check.absentSites ?? []), ...keepersBeside(check.missing, check.absentKeepers ?? [])];
}

const History = z.object({
  sinceMs: time,
  outages: z.array(z.object({ fromMs: time, toMs: time, isClean: z.boolean() })).max(1_000),
});
const Histories = z.object({ site: History, keeper: History });

/** Asks up to which time the topic is complete. The keeper asks only those writers whose last answer is old. */
export async function askCompleteness(
  asker: Asker,
  copy: RosterCopy,
  {
    topic,
    wallMs,
    maxAgeMs,
  }: { readonly topic: string; readonly wallMs: number; readonly maxAgeMs?: number | undefined },
): Promise<Check> {
  const request = { ask: "complete", topic, untilMs: Math.floor(wallMs) - SKEW_MS, isRoutine: true, maxAgeMs };
  return (await askRoster(asker, copy, request, Check)).result;
}

/** Asks for the outages of a site, and for those of the keeper that answers. */
export function askOutages(asker: Asker, copy: RosterCopy, id: string) {
  return askRoster(asker, copy, { ask: "outages", id }, Histories);
}

/** Sends a request to the keeper that has last sent the roster. */
async function askRoster<T>({ node, signal }: Asker, copy: RosterCopy, request: object, schema: z.ZodType<T>) {
  const keeper = copy.why === undefined ? copy.answer?.list.keeper : undefined;
  if (keeper === undefined) throw new MeshError("MESH_E_NO_ROSTER", copy.why ?? "no keeper has answered yet");
  const reply = await node.request(keeper, TOPIC_OPERATIONS.sites, JSON.stringify(request), {
    timeoutMs: ROSTER_MS,
    signal,
  });
  const { result, error } = (reply.json() ?? {}) as { result?: unknown; error?: { detail?: unknown } };
  const { data } = schema.safeParse(result);
  if (data !== undefined) return { keeper, result: data };
  throw new MeshError("MESH_E_NO_ROSTER", String(error?.detail ?? `the answer of ${keeper} has an unexpected format`));
}

/**
 * Asks a few keepers of the topic about its past. Keepers of the roster are preferred, because the topic's other keepers
 * may be shops on metered uplinks.
 */
export async function askActivity(
  { node, signal }: Asker,
  mesh: string,
  request: TopicActivityRequest,
): Promise<TopicActivity[]> {
  const all = keepersOf(node, mesh, request.topic);
  const central = all.filter(({ record }) => keepsTopic(record.keeps, SITES_TOPIC));
  const body = encodeTopicActivityRequest(request);
  const ask = async ({ id }: { readonly id: string }) =>
    topicActivityOf(
      (await node.request(id, TOPIC_OPERATIONS.activity, body, { timeoutMs: ACTIVITY_MS, signal })).json(),
    );
  const keepers = (central.length > 0 ? central : all).slice(0, MAX_KEEPERS);
  const answers = await Promise.all(keepers.map((keeper) => ask(keeper).catch(() => undefined)));
  const known = answers.filter((answer) => answer !== undefined);
  if (known.length === 0) throw new MeshError("MESH_E_NO_CANDIDATE", `no keeper of ${request.topic} answers`);
  return known;
}
