/** Schemas of the open problems that the nodes report. docs/reference/problems.md lists their kinds. */
import { z } from "@hono/zod-openapi";
import { count } from "./schema-parts.js";

const kind = z.string().regex(/^[a-z0-9-]{1,64}$/);
const text = z.string().max(4_000);

const OpenProblem = z.object({
  kind,
  /** Names what has the problem. It is empty if the whole node has the problem, or if the node hides the details. */
  subject: text,
  severity: z.enum(["error", "warning"]),
  /** A `condition` lasts until its cause is gone, a `mistake` until a restart, and an `incident` for an hour. */
  policy: z.enum(["condition", "mistake", "incident"]),
  code: z.string().max(64),
  message: text,
  meaning: text,
  advice: text,
  /** The Unix time at which the problem began, by the node's clock. */
  sinceMs: z.number().min(0).max(8e15),
  /** The code of the alert that reports the same fault. */
  alert: z.string().max(8).optional(),
});

const amount = count.max(1e6);
const byKind = z.record(kind, amount).refine((counts) => Object.keys(counts).length <= 256);

/** The list that one node sends. */
export const ReportedProblems = z.object({
  open: z.array(OpenProblem).max(128),
  leftOut: amount,
  counts: z.object({ error: byKind, warning: byKind }),
});

export const MeshProblems = z
  .object({
    errors: count,
    warnings: count,
    /** Errors come first, and then the older problems. */
    open: z.array(OpenProblem.extend({ node: z.string(), mesh: z.string() })),
    /** The number of problems that are counted, but not listed in `open`. */
    leftOut: count,
  })
  .openapi("Problems");
