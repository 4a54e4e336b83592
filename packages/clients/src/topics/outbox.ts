/** `POST /outbox`: a device reports which events it still holds, so that `mesh complete` can wait for them. */
import { attempt } from "@meshwork/base";
import type { OutboxReport } from "@meshwork/events";
import { ClientError } from "../errors.js";
import type { HttpHost } from "../host.js";
import { answer } from "../http/answer.js";
import type { Route } from "../http/route.js";

const MAX_REPORT_BYTES = 65_536;
const EXAMPLE = '{"stamp":"…","held":{"sales":{"waiting":2,"refused":0}}}';
const ANSWER = {
  title: "OutboxStamp",
  type: "object",
  required: ["stamp", "writes"],
  properties: {
    stamp: { type: "string", description: "Send it with the next report." },
    writes: { type: "array", items: { type: "string" }, description: "The topics that wait for this client." },
    time: {
      type: "integer",
      format: "int64",
      description: "The node's Unix time in ms, if a keeper has confirmed it.",
    },
  },
} as const;

export function outboxRoute({ events: { devices, host } }: HttpHost): Route {
  return {
    method: "POST",
    path: "/outbox",
    name: "reportOutbox",
    about: "A client with `--writes` says which events it held after it had received a stamp.",
    takes: `A report such as ${EXAMPLE}, with "closed":true if the device will make no more events. {} only fetches a stamp.`,
    answers: { 200: ["A new stamp.", "application/json", ANSWER] },
    run: async (exchange) => {
      const { name } = exchange.client;
      const body = await exchange.body();
      await exchange.share.turn();
      devices.report(name, reportIn(body));
      const writes = devices.declared.get(name) ?? [];
      // A device would take a later correction of this time for a jump of its own clock, and misdate its events.
      const time = host.time.isFinal ? Math.floor(host.time.wallMs()) : undefined;
      answer(exchange.response, 200, `${JSON.stringify({ stamp: devices.newStamp(), writes, time })}\n`);
    },
  };
}

const invalid = (): ClientError =>
  new ClientError("MESH_E_INVALID_INPUT", `send a report of up to ${MAX_REPORT_BYTES} bytes, such as ${EXAMPLE}`);

/** A misspelt field is refused, because it would look like an empty outbox. */
function fieldsOf(value: unknown, known?: readonly string[]): Record<string, unknown> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw invalid();
  if (known !== undefined && Object.keys(value).some((name) => !known.includes(name))) throw invalid();
  return value as Record<string, unknown>;
}

function countOf(value: unknown = 0): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
  throw invalid();
}

function reportIn(body: Buffer): OutboxReport {
  const json: unknown = body.length <= MAX_REPORT_BYTES && attempt(() => JSON.parse(body.toString()));
  const { stamp, held = {}, closed } = fieldsOf(json, ["stamp", "held", "closed"]);
  if (stamp !== undefined && typeof stamp !== "string") throw invalid();
  const topics = Object.entries(fieldsOf(held)).map(([topic, counts]) => {
    const { waiting, refused } = fieldsOf(counts, ["waiting", "refused"]);
    return [topic, { waiting: countOf(waiting), refused: countOf(refused) }] as const;
  });
  return { stamp, held: new Map(topics), isClosed: closed === true };
}
