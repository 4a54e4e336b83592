/** The routes of the demo's sites. In any other mesh, they answer MESH_E_NO_DEMO. */
import type { OpenAPIHono } from "@hono/zod-openapi";
import { MeshError } from "@meshwork/base";
import { callerOf } from "../access/tokens.js";
import type { DemoStory } from "../ports/supervisor-client.js";
import * as endpoints from "../schemas/demo-schemas.js";
import { ConsoleError } from "../schemas/errors.js";
import type { ApiContext } from "./context.js";

export function demoRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const storyOf = (): DemoStory => {
    const story = model.options.demo?.story;
    if (story === undefined) throw new ConsoleError("MESH_E_NO_DEMO");
    return story;
  };

  routes.openapi(endpoints.demoSites, async (c) => {
    const sites = await storyOf().sites();
    return c.json(callerOf(c).person.role === "viewer" ? { ...sites, lines: [], till: undefined } : sites, 200);
  });

  routes.openapi(endpoints.demoCable, async (c) => {
    const { site, isPulled } = c.req.valid("json");
    const { sites } = await storyOf().sites();
    if (!sites.some(({ name }) => name === site))
      throw new MeshError("MESH_E_UNKNOWN_SITE", `${site} is not a running site of the demo`);
    await storyOf().setCable(site, isPulled);
    const message = `the cable of ${site} is ${isPulled ? "pulled" : "plugged in"}`;
    model.events.add({ severity: "info", kind: "api.cable", node: site, mesh: model.node.mesh, message });
    return c.json({ site, isPulled }, 200);
  });
}
