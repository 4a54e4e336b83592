/** `GET /api/topics` and what is in them. The console reads topics like any other node, but it only looks, so keepers do not list it as a reader. */
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { MeshNode, ReadTopicOptions, TopicEvent } from "@meshwork/node";
import { FAILED_HEADER, MeshError } from "@meshwork/protocol";
import type * as api from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";
import * as endpoints from "../schemas/topic-schemas.js";
import { activityOf, keepersOf, TopicQuestions } from "../topics/topic-questions.js";
import { FoundEvents, MAX_EVENTS, NEWEST, TopicSearches } from "../topics/topic-search.js";
import { topicViews } from "../topics/topic-views.js";
import type { ApiContext } from "./context.js";

const MAX_TEXT = 2_000;
const MAX_ROWS = 500;
/** Less than a client waits. */
const SEARCH_MS = 5_000;
/** A position grows with each writer, and has to fit into an address. */
const MAX_POSITION = 8_000;

export function topicRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const { node, live } = model;
  const questions = new TopicQuestions(model);
  const searches = new TopicSearches(node);

  routes.openapi(endpoints.topics, async (c) => {
    const { answers, silent } = await questions.ask();
    const nameOf = (id: string) => live.find(id).row?.name ?? undefined;
    return c.json({ topics: topicViews(answers, nameOf), silent }, 200);
  });

  routes.openapi(endpoints.topicActivity, async (c) => {
    const { mesh, topic } = c.req.valid("query");
    return c.json(await activityOf(model, mesh, topic), 200);
  });

  routes.openapi(endpoints.topicEvents, async (c) => {
    const { mesh, topic, since, after, contains = "", last = NEWEST } = c.req.valid("query");
    const isOpen = since === undefined && after === undefined;
    const signal = AbortSignal.any([AbortSignal.timeout(SEARCH_MS), c.req.raw.signal]);
    const events = read(node, mesh, topic, {
      signal,
      ...(isOpen && { last: contains === "" ? MAX_EVENTS : last }),
      ...(since !== undefined && { since }),
      ...(after !== undefined && { after }),
    });
    const found = new FoundEvents();
    // The last matching events, otherwise the first ones.
    const isFull = () => !isOpen && found.events.length === MAX_EVENTS;
    await found.collect(events, contains, isFull).catch((error: unknown) => {
      // The next call goes on from here.
      if (!signal.aborted || found.last === undefined) throw error;
    });
    const position = isFull() || signal.aborted ? found.last?.position : undefined;
    const next = position !== undefined && position.length <= MAX_POSITION ? position : null;
    return c.json({ events: found.events.map(eventOf), next }, 200);
  });

  routes.openapi(endpoints.topicSearch, async (c) => {
    const question = c.req.valid("query");
    keepersOf(node, question.mesh, question.topic);
    const { events, ...state } = await searches.ask(question);
    return c.json({ ...state, events: events.map(eventOf) }, 200);
  });

  routes.openapi(endpoints.topicTable, async (c) => {
    const { mesh, topic, contains = "" } = c.req.valid("query");
    keepersOf(node, mesh, topic);
    const table = await node.table(topic, { mesh, timeoutMs: SEARCH_MS });
    try {
      const texts = [...table].map(([key, value]) => ({ key, text: JSON.stringify(value).slice(0, MAX_TEXT) }));
      const wanted = texts.filter(({ key, text }) => `${key} ${text}`.toLowerCase().includes(contains.toLowerCase()));
      const rows = wanted.sort((one, other) => (one.key < other.key ? -1 : 1)).slice(0, MAX_ROWS);
      const { size: keys, isCurrent, hasMissedEvents } = table;
      return c.json({ keys, rows, isCurrent, hasMissedEvents }, 200);
    } finally {
      await table.close();
    }
  });

  routes.openapi(endpoints.topicEvent, async (c) => {
    const { mesh, topic, id, atMs: since } = c.req.valid("query");
    const signal = AbortSignal.any([AbortSignal.timeout(SEARCH_MS), c.req.raw.signal]);
    for await (const event of read(node, mesh, topic, { since, signal }))
      if (event.id === id)
        return c.json({ event: eventOf(event), base64: Buffer.from(event.body).toString("base64") }, 200);
    throw new ConsoleError("MESH_E_NO_SUCH_EVENT", id);
  });
}

/** A node reads nothing before a keeper has what the node itself appended. With full disks, that can take long. */
async function* read(node: MeshNode, mesh: string, topic: string, options: ReadTopicOptions) {
  keepersOf(node, mesh, topic);
  try {
    yield* node.read(topic, { mesh, live: false, looks: true, ...options });
  } catch (error) {
    if ((error as Error).name !== "TimeoutError") throw error;
    throw new MeshError(
      "MESH_E_TIMEOUT",
      `no keeper of ${topic} sent events within ${SEARCH_MS / 1_000} s; perhaps events of the console's node wait for a keeper`,
    );
  }
}

function eventOf(event: TopicEvent): api.TopicEvents["events"][number] {
  const { id, time, from, key = null, n, missed, body } = event;
  return {
    id,
    atMs: time,
    writer: from.name ?? null,
    writerId: from.id,
    key,
    n,
    missed,
    bytes: body.length,
    text: event.text().slice(0, MAX_TEXT),
    error: event.headers[FAILED_HEADER.error]?.slice(0, MAX_TEXT) ?? null,
  };
}
