/** Schemas and endpoints of the sites of the demo that `npm start` runs (docs/how-to/demo.md). */
import { z } from "@hono/zod-openapi";
import { ANY_CONFLICT, body, fails, get, post, SUPERVISOR_CODES } from "./endpoint-parts.js";
import { count, NodeName, unknownOr } from "./schema-parts.js";

export const DemoSites = z
  .object({
    /** The running sites that have a cable. */
    sites: z.array(
      z.object({
        name: z.string(),
        isPulled: z.boolean(),
        /** The number of sales that have piled up since the cable was pulled, and that no keeper has yet. */
        waiting: count,
      }),
    ),
    /** The commands that send an event to `site`. A viewer gets none, because one of them contains a token. */
    lines: z.array(z.object({ site: z.string(), protocol: z.string(), command: z.string() })),
    /** The address of a till that sells at the site of the lines. A viewer gets none, because it contains a token. */
    till: z.string().optional(),
    /** The last events that have reached a keeper, and that no simulated till or device has sent. The newest is first. */
    events: z.array(
      z.object({ id: z.string(), topic: z.string(), key: unknownOr(z.string()), text: z.string(), atMs: z.number() }),
    ),
  })
  .openapi("DemoSites");

const Cable = z.strictObject({ site: NodeName, isPulled: z.boolean() }).openapi("DemoCable");

export const demoSites = get("/api/demo/sites", DemoSites, "The demo's sites, and the lines that send them events", {
  ...fails("MESH_E_NO_DEMO", ...SUPERVISOR_CODES),
});

export const demoCable = post("/api/demo/cable", Cable, "The site's cable is pulled or plugged in", {
  description: "While its cable is pulled, the site's node has no network. Its process and its local ports go on.",
  request: { body: body(Cable) },
  ...fails("MESH_E_NO_DEMO", "MESH_E_UNKNOWN_SITE", "MESH_E_NO_SUCH_NODE", ...SUPERVISOR_CODES, ANY_CONFLICT),
});
