/**
 * The API routes that perform actions. They control processes through the supervisor, send messages through the
 * console's node, and control the demo traffic. Actions on processes and on the demo traffic are recorded in the
 * console's event list.
 */
import type { OpenAPIHono } from "@hono/zod-openapi";
import { summarise, unseenCpuShare } from "@meshwork/node/cpu-profile";
import { parseName } from "@meshwork/protocol";
import type { ManagedNode } from "@meshwork/supervisor";
import type { ActionOutcome, ProcessAction, SupervisorClient } from "../ports/supervisor-client.js";
import { ConsoleError } from "../schemas/errors.js";
import { isEnded, isLive } from "../schemas/node-states.js";
import { countOf, keepersWith, storedTopics } from "../topics/stored-topics.js";
import { type ApiContext, rowOf } from "./context.js";
import * as endpoints from "./endpoints/actions.js";
import { sendMessage } from "./send-message.js";

export function actionRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const { supervisor, demo } = model.options;
  const supervisorOf = (): SupervisorClient => {
    if (supervisor === undefined) throw new ConsoleError("MESH_E_NO_LAUNCHER");
    return supervisor;
  };

  const logged = (kind: string, name: string | null, message: string) =>
    model.events.add({
      severity: "info",
      kind: `api.${kind}`,
      node: name,
      mesh: parseName(name ?? "")?.mesh ?? null,
      message,
    });

  /**
   * Finds the process of the node that `ref` identifies. Returns undefined if the node is unknown or its process is
   * gone.
   */
  const processOf = async (ref: string): Promise<{ name: string; process: ManagedNode } | undefined> => {
    supervisorOf();
    if ((await model.live.processes()) === undefined) throw new ConsoleError("MESH_E_NO_LAUNCHER");
    model.live.sync();
    const { row, ambiguous } = model.live.find(ref);
    if (row === undefined && ambiguous === undefined) return undefined;
    const found = rowOf(model, ref);
    const name = found.name ?? found.key;
    if (found.process !== undefined) return { name, process: found.process };
    if (found.processGone || !isLive(found.state)) return undefined;
    throw new ConsoleError("MESH_E_NOT_SUPERVISED", name);
  };

  const act = async (name: string, process: ManagedNode, action: ProcessAction): Promise<ActionOutcome> => {
    const outcome = await supervisorOf().act(process.slot, action);
    logged(action, name, `${action} of ${name}: ${outcome.result}`);
    // Refresh the console's list of processes, so that the next request finds any process that the action has started.
    await model.live.processes();
    return outcome;
  };

  routes.openapi(endpoints.spawn, async (c) => {
    const { mesh, type, count, cpuBudgetCores, ramBudgetBytes } = c.req.valid("json");
    const { spawned, failed } = await supervisorOf().spawn({
      mesh,
      type,
      count,
      ...(cpuBudgetCores !== undefined && { cpuBudgetCores }),
      ...(ramBudgetBytes !== undefined && { ramBudgetBytes }),
    });
    const first = failed[0];
    if (spawned.length === 0 && first !== undefined)
      throw Object.assign(new Error(first.message), { code: first.code, hint: first.hint });
    logged("spawn", null, `spawned ${spawned.length} of ${count} × ${mesh}.${type}`);
    const views = spawned.map(({ slot: key, pid = null, name = null, mesh, type }) => ({ key, pid, name, mesh, type }));
    return c.json({ spawned: views, failed: failed.map(({ code, message, hint }) => ({ code, message, hint })) }, 201);
  });

  routes.openapi(endpoints.remove, async (c) => {
    const ref = c.req.valid("param").name;
    const found = await processOf(ref);
    if (found === undefined)
      return c.json({ name: ref, action: "stop" as const, result: "already" as const, pid: null }, 200);
    const outcome = await act(found.name, found.process, "stop");
    model.alerts.dismissDeath(found.process.id ?? "");
    return c.json({ name: found.name, action: "stop" as const, ...outcome }, 200);
  });

  routes.openapi(endpoints.data, async (c) => {
    const ref = c.req.valid("param").name;
    const found = await processOf(ref);
    if (found === undefined) throw new ConsoleError("MESH_E_UNKNOWN_NAME", ref);
    const { name, process } = found;
    const stored = await storedTopics(process.dataDir);
    const topics = stored.map(async (each) => {
      const { mesh, topic, events } = each;
      return { mesh, topic, events: events.count, keepers: await keepersWith(model.node, each, process.id ?? "") };
    });
    return c.json({ name, events: countOf(stored), topics: await Promise.all(topics) }, 200);
  });

  routes.openapi(endpoints.deleteData, async (c) => {
    const { name } = c.req.valid("param");
    const { events } = c.req.valid("query");
    const found = await processOf(name);
    if (found === undefined)
      return c.json({ name, action: "delete" as const, result: "already" as const, pid: null }, 200);
    const { process } = found;
    // A request to delete a node's data must state how many events the node stores. Check that number only if the
    // node's process has ended, because the supervisor refuses to delete a running node anyway.
    const stored = isEnded(process.state) ? countOf(await storedTopics(process.dataDir)) : events;
    if (stored !== events) throw new ConsoleError("MESH_E_OTHER_EVENTS", `${name} has ${stored}, not ${events}`);
    const outcome = await act(name, process, "delete");
    model.live.table.forget(process.id ?? "");
    model.alerts.dismissDeath(process.id ?? "");
    return c.json({ name, action: "delete" as const, ...outcome }, 200);
  });

  const { kill, restart, freeze, thaw } = endpoints;
  const acting = { kill, restart, freeze, thaw };
  for (const action of ["kill", "restart", "freeze", "thaw"] as const)
    routes.openapi(acting[action], async (c) => {
      const ref = c.req.valid("param").name;
      const found = await processOf(ref);
      if (found === undefined) throw new ConsoleError("MESH_E_UNKNOWN_NAME", ref);
      const outcome = await act(found.name, found.process, action);
      return c.json({ name: found.name, action, ...outcome }, 200);
    });

  routes.openapi(endpoints.send, async (c) =>
    c.json(await sendMessage(model.node, c.req.valid("json"), c.req.raw.signal), 200),
  );

  const switchDemo = async (action: "start" | "stop") => {
    if (demo === undefined) throw new ConsoleError("MESH_E_NO_DEMO");
    await demo[action]();
    logged("demo", null, `demo traffic ${action === "start" ? "started" : "stopped"}`);
    return { running: demo.running() };
  };
  routes.openapi(endpoints.demoStart, async (c) => c.json(await switchDemo("start"), 200));
  routes.openapi(endpoints.demoStop, async (c) => c.json(await switchDemo("stop"), 200));
}

const MAX_UNDER_WAY = 4;

/**
 * `POST /api/nodes/{name}/profile` records a CPU profile of any node over the mesh. If the caller disconnects, the node
 * stops profiling. Each profile needs up to 16 MiB of the console's memory, so at most `MAX_UNDER_WAY` profiles run at
 * once.
 */
export function profileRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  let underWay = 0;

  routes.openapi(endpoints.profile, async (c) => {
    const ref = c.req.valid("param").name;
    const { durationMs } = c.req.valid("json");
    model.live.sync();
    const { id, name, mesh } = rowOf(model, ref);
    if (id === null || name === null) throw new ConsoleError("MESH_E_UNKNOWN_NAME", `${ref} is not up yet`);
    if (underWay >= MAX_UNDER_WAY) throw new ConsoleError("MESH_E_PROFILES_BUSY", `${underWay} are running`);
    underWay += 1;
    try {
      const message = `profile of ${name} for ${durationMs} ms`;
      model.events.add({ severity: "info", kind: "api.profile", node: name, mesh, message });
      const taken = await model.node.profileOf(id, { durationMs, signal: c.req.raw.signal });
      const summary = summarise(taken.profile);
      return c.json({ ...taken, summary, unseenCpuShare: unseenCpuShare(taken.quiet, summary) }, 200);
    } finally {
      underWay -= 1;
    }
  });
}
