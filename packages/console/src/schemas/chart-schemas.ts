/** The schema and the endpoint of a chart of events (docs/how-to/charts.md). */
import { z } from "@hono/zod-openapi";
import { fails, get, spanParam } from "./endpoint-parts.js";
import { count, unknownOr } from "./schema-parts.js";
import { key, READ_CODES, topic, where } from "./topic-schemas.js";

const stat = z.enum(["count", "sum", "average", "min", "max"]);
const by = z.enum(["none", "key", "site"]);
const moment = z.string().min(1).max(100);

export const ChartQuery = z.strictObject({
  ...topic,
  /** A key filter, such as `+/fridge`. */
  key: key.optional(),
  where: where.optional(),
  /** A path such as `ENERGY.Power`, or `.` for a body that is a bare number. Without it, the chart counts events. */
  field: z.string().min(1).max(200).optional(),
  /** Default: the average of a field. */
  stat: stat.optional(),
  /** Splits the chart into one series for each key or writer. Default: `key`, but `none` for counts and sums. */
  by: by.optional(),
  /** Default: a day before `until`. */
  since: moment.optional(),
  /** Default: now. */
  until: moment.optional(),
  step: spanParam(z.coerce.number().int().min(1_000).max(1e11)).optional(),
  /** The time zone of `since`, `until` and the steps. Default: UTC. */
  zone: z.string().min(1).max(64).optional(),
});

export const EventChart = z
  .object({
    atMs: z.number(),
    stat,
    by,
    stepMs: count,
    /** The Unix time at which each step begins, followed by the end of the last step. */
    edgesMs: z.array(z.number()).readonly(),
    /** The chart takes the events from the first edge up to and including this time. */
    untilMs: z.number(),
    /** The 8 series with the most values among the first 200, and one that combines all others. */
    series: z.array(
      z.object({
        /** A key, or the name of a writer. Null for events without a key, and if the chart is not split. */
        name: unknownOr(z.string()),
        isOthers: z.boolean().optional(),
        /** The result of each step. Null if the step has no value. */
        values: z.array(unknownOr(z.number())),
        /** The result of the whole period. */
        overall: unknownOr(z.number()),
      }),
    ),
    /** The number of events in the period that pass the filters, and how many of them have no number in the field. */
    events: count,
    withoutNumber: count,
    /** Up to 100 fields with numbers, from a sample of these events. */
    fields: z.array(z.object({ name: z.string(), example: z.number() })),
    /** Up to 200 keys of these events. */
    keys: z.array(z.string()),
    /** The limit that has ended the read. The chart then shows only a part. Null if the chart has read all events. */
    limit: unknownOr(z.enum(["events", "bytes", "time"])),
    read: z.object({
      events: count,
      bytes: count,
      durationMs: count,
      /** The time of the newest event that was read. */
      untilMs: z.number(),
      /** The keepers lack at least this many events of the period or later. The lost events may have other keys. */
      missed: count,
    }),
  })
  .openapi("EventChart");

export const topicChart = get("/api/topics/chart", EventChart, "A topic's events, or one of their fields, over time", {
  description:
    "A chart reads at most 500,000 events or 100 MB, for at most 5 s. `limit` says whether it shows only a part.",
  request: { query: ChartQuery },
  ...fails(...READ_CODES, "MESH_E_OVERLOADED", "MESH_E_UNREACHABLE"),
});
