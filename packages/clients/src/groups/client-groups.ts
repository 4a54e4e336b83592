/**
 * Lets HTTP clients work in groups. `GET /topics/{topic}?group=fraud` streams jobs to a program, and the program
 * reports each result with `PUT /topics/{topic}/groups/{group}`.
 *
 * `HttpService` owns this object. The pool `httpGroups` limits the number of groups, and `httpPrograms` limits the
 * number of connected workers.
 */

import type { Share } from "@meshwork/base";
import {
  backoffOf,
  type GroupResult,
  isEventId,
  isGroupName,
  isKeyFilter,
  MAX_BODY_BYTES,
  WORK_LIMITS,
} from "@meshwork/protocol";
import { type ClientList, checkOfEvents, checkTopic, mayStill } from "../access/permissions.js";
import { ClientError } from "../errors.js";
import type { HttpHost } from "../host.js";
import { answer } from "../http/answer.js";
import type { Exchange, Parameter, Route } from "../http/route.js";
import { quantityIn, switchIn, textIn } from "../query.js";
import { formatFor } from "../topics/event-lines.js";
import type { EventStreams } from "../topics/event-streams.js";
import { givenEvent } from "../topics/given-event.js";
import { HeldEvents } from "./held-events.js";
import { LateResults } from "./late-results.js";
import { Program } from "./program.js";

/**
 * The maximum value of the query parameter `parallel`, which is the number of jobs that a worker holds at once. It is
 * low because each job's event can take 1 MiB.
 */
const MAX_PARALLEL = 100;
const RETRIES = 10;
const MAX_RETRIES = 1_000;
const MIN_LIMIT_MS = 100;
/**
 * The maximum value of the query parameter `limit`, which is the time that a worker has to confirm a job. A Node.js
 * timer cannot wait longer.
 */
const MAX_LIMIT_MS = 2 ** 31 - 1;
const MAX_ERROR_CHARS = 1_000;

/** The query parameters that groups add to `GET /topics/{topic}`. */
const QUERY = {
  group: {
    about:
      "This program gets a part of the events, and the others of the group get the rest. The client needs the right to work (`--work`) instead of the right to read.",
  },
  parallel: { about: "With group: how many events it has at the same time. Default: 1.", type: "integer" },
  limit: { about: "With group: an event that is not confirmed in this time, such as 60s, goes to another program." },
  retries: { about: "With group: how often an event runs again after an error. Default: 10.", type: "integer" },
  backoff: {
    about:
      "With group: the pause after an event's first error, such as 5s. Each further error doubles it. Default: 100ms.",
  },
  maxBackoff: { about: "With group: the longest pause after an error, such as 1h. Default: 60s." },
} as const satisfies Record<string, Parameter>;
const ALLOWED = [...Object.keys(QUERY), "key", "last", "mesh", "access_token"];

export interface ClientGroupsOptions {
  readonly host: HttpHost;
  readonly clients: ClientList;
  readonly streams: EventStreams;
}

export class ClientGroups {
  readonly query = QUERY;
  readonly #options: ClientGroupsOptions;
  readonly #held = new HeldEvents();
  readonly #late: LateResults;
  /**
   * The groups that each client has joined since the node started. They count against the client's limit even after it
   * leaves, because the mesh remembers a group for ever.
   */
  readonly #begun = new Map<string, Set<string>>();

  constructor(options: ClientGroupsOptions) {
    this.#options = options;
    this.#late = new LateResults(options.host.events);
  }

  sizes(): Record<string, number> {
    return {
      httpGroupEvents: this.#held.size,
      httpGroupBytes: this.#held.bytes,
      httpGroupsOfClients: [...this.#begun.values()].reduce((sum, { size }) => sum + size, 0),
      httpLateResults: this.#late.size,
      httpPrograms: this.#options.host.events.shares.pool("httpPrograms").taken,
    };
  }

  /**
   * Returns the topic and group that the request names, after checking that the client may be a worker for that topic.
   * Throws MESH_E_INVALID_INPUT or MESH_E_FORBIDDEN.
   */
  #groupIn({ client, params, query }: Exchange, given: string) {
    const { host } = this.#options;
    const [topic, mesh, group] = [params.topic!, textIn(query, "mesh"), given.trim().toLowerCase()];
    checkTopic(host, client, "work", topic, mesh);
    if (!isGroupName(group)) throw invalid("the name of a group has 1 to 32 letters, digits, '-' and '_'");
    return { topic, mesh, group, name: `${host.events.topic(topic, mesh).key} ${group}` };
  }

  /**
   * Counts one more worker against the client's limit of workers. If the client has not joined this group before, the
   * group also counts against its limit of groups. Throws MESH_E_OVERLOADED if a limit is exceeded.
   */
  #begin(client: string, name: string, share: Share): void {
    const own = this.#begun.get(client) ?? new Set();
    share.hold("httpPrograms");
    if (!own.has(name)) share.account.hold("httpGroups");
    this.#begun.set(client, own.add(name));
  }

  /** Joins the group on behalf of an HTTP client, and sends the client jobs until its stream ends. */
  readonly work = async (exchange: Exchange): Promise<void> => {
    const { host, clients, streams } = this.#options;
    const { request, response, client, query, share } = exchange;
    const { topic, mesh, group, name } = this.#groupIn(exchange, query.get("group") ?? "");
    for (const other of query.keys())
      if (!ALLOWED.includes(other)) throw invalid(`${other} is not for groups; known are ${ALLOWED.join(", ")}`);
    const parallel = quantityIn(query, "parallel", "whole", 1, MAX_PARALLEL) ?? 1;
    const retries = quantityIn(query, "retries", "whole", 0, MAX_RETRIES) ?? RETRIES;
    const limitMs = quantityIn(query, "limit", "time", MIN_LIMIT_MS, MAX_LIMIT_MS);
    const firstMs = quantityIn(query, "backoff", "time", 1, WORK_LIMITS.pauseMs);
    const maxMs = quantityIn(query, "maxBackoff", "time", firstMs ?? 1, WORK_LIMITS.pauseMs);
    const backoff = (firstMs ?? maxMs) === undefined ? undefined : backoffOf(firstMs, maxMs);
    const key = textIn(query, "key");
    if (key !== undefined && !isKeyFilter(key)) throw invalid("key must be a key, or a filter such as berlin/%23");
    // A new group begins with the topic's first event. With `last=0`, it begins with the next event to be appended.
    const fromNow = quantityIn(query, "last", "whole", 0, 0) === 0;
    if (response.destroyed) return;
    if (!share.hasRoom("memory", MAX_BODY_BYTES)) throw share.refusal("memory", MAX_BODY_BYTES);
    this.#begin(client.name, name, share);
    const mayGoOn = () => mayStill(host, clients, client, "work", topic, mesh);
    const { events, clock } = host;
    const info = { kind: "group" as const, topic: events.topic(topic, mesh).key, reader: undefined, mayGoOn };
    const stream = streams.open(info, exchange, formatFor(request));
    const ended = new Promise((resolve) => stream.signal.addEventListener("abort", resolve));
    const program = new Program({
      clock,
      groups: events.groups,
      topic: events.topic(topic, mesh),
      joining: { group, key, parallel, retries, backoff, fromNow, user: share.user, client: client.name },
      stream,
      share,
      held: this.#held,
      nameOf: (id) => `${name} ${id}`,
      client: client.name,
      limitMs,
      check: checkOfEvents(host, client, "work", topic, mesh),
    });
    await program.joined;
    if (!stream.signal.aborted) stream.begin();
    await ended;
    stream.finish();
  };

  /** Handles the request in which a worker reports that a job is done, has failed, or was not tried. */
  readonly #answer = async (exchange: Exchange): Promise<void> => {
    const { client, params, query, response } = exchange;
    const { name, ...group } = this.#groupIn(exchange, params.group!);
    const failure = failureIn(query);
    const isBack = switchIn(query, "back") ?? false;
    if (isBack && failure !== undefined) throw invalid("report an event as failed or as untried, but not both");
    const { id, attempt } = await givenIn(exchange);
    const held = this.#held.get(`${name} ${id}`);
    if (!isBack && failure === undefined) {
      // The client reports success. The event counts as done, even if the group has given it to another worker by now.
      const isHeard = held?.hasLeader() === true;
      held?.end({});
      // This node runs a worker on behalf of each HTTP client. Normally the worker that holds the job passes the
      // client's result to the group's leader. If that worker is gone or has no connection to the leader, the result
      // would exist only in this node's memory. In that case, send the result to the leader separately, and answer the
      // HTTP request only when the leader has the result.
      if (!isHeard)
        await this.#late.done(
          name,
          { ...group, share: exchange.share.account, isKnown: this.#begun.get(client.name)?.has(name) ?? false },
          id,
        );
    } else if (held?.client === client.name && [undefined, held.attempt].includes(attempt))
      held.end(failure ?? { isBack });
    else if (!isBack) throw new ClientError("MESH_E_NOT_HELD", id);
    answer(response, 204);
  };

  readonly routes: readonly Route[] = [
    {
      method: "PUT",
      path: "/topics/{topic}/groups/{group}",
      name: "finish",
      about:
        "The program has handled this event of its group. This counts also after its stream has ended, and if another program has the event by now. The client needs the right to work (`--work`).",
      query: {
        error: { about: "The program has failed, and why. The event runs again after a pause." },
        retryAfter: { about: "The event runs again after this time, such as 10m. This uses up no retry." },
        giveUp: { about: "The event goes to the dead-letter topic at once, with this text as its error." },
        back: { about: "With 1, the program gives the event back untried.", type: "boolean" },
        mesh: { about: "The mesh of the topic. Default: the node's own one." },
      },
      takes: "The event's line as it came, or its `id`.",
      answers: {
        204: ["The group knows it."],
        409: [
          "With an error: the group no longer assigns this event to this worker. The event is done, or runs again.",
        ],
      },
      run: (exchange) => this.#answer(exchange),
    },
  ];
}

const invalid = (detail: string) => new ClientError("MESH_E_INVALID_INPUT", detail);

/**
 * Returns the failure that a request reports, or undefined if it reports none. An empty parameter also reports a
 * failure, because the event would otherwise count as done. Throws MESH_E_INVALID_INPUT.
 */
function failureIn(query: URLSearchParams): Omit<GroupResult, "id"> | undefined {
  for (const name of query.keys())
    if (/^(give.?up|retry.?after)/i.test(name) && name !== "giveUp" && name !== "retryAfter")
      throw invalid(`${name.slice(0, 50)} is unknown; write giveUp or retryAfter`);
  const [isFinal, isDeferred] = [query.has("giveUp"), query.has("retryAfter")];
  if (!isFinal && !isDeferred && !query.has("error")) return undefined;
  if (isFinal && isDeferred) throw invalid("give an event up or ask for a retry, but not both");
  const error = (textIn(query, "giveUp") ?? textIn(query, "error") ?? "no message").slice(0, MAX_ERROR_CHARS);
  const pauseMs = quantityIn(query, "retryAfter", "time", 0, WORK_LIMITS.pauseMs);
  return { error, ...(isFinal && { isFinal }), ...(pauseMs !== undefined && { pauseMs, isDeferred }) };
}

/**
 * Reads an event's id and attempt number from the request body. The body is either the line of JSON in which the client
 * received the event, or only the id. Throws MESH_E_INVALID_INPUT.
 */
async function givenIn(exchange: Exchange): Promise<{ readonly id: string; readonly attempt: number | undefined }> {
  const given = await givenEvent(exchange);
  const { id, attempt } = typeof given === "string" ? { id: given.replaceAll('"', ""), attempt: undefined } : given;
  if (typeof id === "string" && isEventId(id)) return { id, attempt: Number(attempt) || undefined };
  throw invalid("the body has no id of an event; send the event's line as it came");
}
