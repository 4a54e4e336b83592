/**
 * The fields of an event that the console's API passes on under their own names. The other fields of `EVENT_FIELDS`
 * were in the API before that list, and keep the names that they have there.
 */
import { z } from "@hono/zod-openapi";
import { EVENT_FIELDS, type EventFacts } from "@meshwork/protocol";

const IN_EVERY_EVENT = ["topic", "key", "from", "writer", "n", "id", "time", "missed"] as const;
type Field = Exclude<(typeof EVENT_FIELDS)[number], { name: (typeof IN_EVERY_EVENT)[number] }>;
type Values = { [Each in Field as Each["name"]]: NonNullable<ReturnType<Each["of"]>> };

const FIELDS = EVENT_FIELDS.filter((field): field is Field => !IN_EVERY_EVENT.some((name) => name === field.name));
const SCHEMAS = { time: z.number(), flag: z.boolean(), headers: z.record(z.string(), z.string()) };

export const OPTIONAL_FIELDS = Object.fromEntries(
  FIELDS.map(({ name, type, about }) => [name, SCHEMAS[type].optional().describe(about)]),
) as unknown as { [Name in keyof Values]: z.ZodOptional<z.ZodType<Values[Name]>> };

export const optionalFieldsOf = (event: EventFacts): Partial<Values> =>
  Object.fromEntries(FIELDS.map(({ name, of }) => [name, of(event)]).filter(([, value]) => value !== undefined));
