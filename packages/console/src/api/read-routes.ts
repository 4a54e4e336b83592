/** Routes that read live state: cluster, nodes, links, directory, messages, events, convergence. */
import type { IncomingMessage } from "node:http";
import type { OpenAPIHono } from "@hono/zod-openapi";
import { forEachLimited } from "@meshwork/base";
import type { MeshNode, RemoteDirectoryEntry } from "@meshwork/node";
import { mayOnlyRead } from "../access/tokens.js";
import { locationOf, type NodeRow } from "../live/node-row.js";
import { checkConvergence } from "../model/convergence.js";
import type { ConsoleModel } from "../model/model.js";
import type * as api from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";
import { isDeparted, isLive } from "../schemas/node-states.js";
import { inSiteWords } from "../sites/site-events.js";
import { type ApiContext, rowOf } from "./context.js";
import * as endpoints from "./endpoints/live.js";

export function readRoutes(routes: OpenAPIHono, context: ApiContext): void {
  const { model, firstLookMs } = context;
  const { live, clock } = model;
  const look = () => live.awaitStats(firstLookMs);
  routes.openapi(endpoints.health, (c) => c.json({ status: "ok" as const }, 200));

  routes.openapi(endpoints.cluster, async (c) => {
    const checked = model.rosters.firstAnswers().then(() => model.poller.judged());
    await Promise.all([look(), model.poller.hurryKeepers(), model.problems.hurry(), checked]);
    const cluster = model.cluster();
    const { incoming } = (c.env ?? {}) as { readonly incoming?: IncomingMessage };
    return c.json({ ...cluster, readOnly: cluster.readOnly || mayOnlyRead(incoming) }, 200);
  });

  routes.openapi(endpoints.nodes, async (c) => {
    const { mesh, type, state } = c.req.valid("query");
    await Promise.all([look(), model.rosters.firstAnswers()]);
    const views = live
      .nodes()
      .filter(
        (view) =>
          (mesh === undefined || view.mesh === mesh) &&
          (type === undefined || view.type === type) &&
          (state === undefined || (state === "live" ? view.live : view.state === state)),
      );
    return c.json({ atMs: clock.wallMs(), nodes: views }, 200);
  });

  routes.openapi(endpoints.node, async (c) => {
    await look();
    return c.json(live.detail(rowOf(model, c.req.valid("param").name)), 200);
  });

  routes.openapi(endpoints.links, async (c) => {
    await look();
    return c.json({ atMs: clock.wallMs(), links: live.links() }, 200);
  });

  routes.openapi(endpoints.directory, async (c) => {
    const { as } = c.req.valid("query");
    const self = model.node;
    live.sync();
    const ask = (target: string) => self.directoryOf(target, { timeoutMs: 3_000, signal: c.req.raw.signal });
    if (as !== undefined && isOnlyCalled(self, as)) return c.json(answerOf(as, await ask(as)), 200);
    const row = as === undefined ? undefined : rowOf(model, as);
    if (row === undefined || row.id === self.id)
      return c.json({ ...answerOf(self.name, ownEntries(model)), asked: false }, 200);
    if (row.id === null || row.name === null) throw new ConsoleError("MESH_E_UNKNOWN_NAME", `${as} is not up yet`);
    const told = await ask(row.id);
    live.receiveDirectory(row.id, told);
    return c.json(answerOf(row.name, told), 200);
  });

  function answerOf(as: string, told: readonly RemoteDirectoryEntry[]) {
    const lines = told.map((entry) => lineOf(entry, live.nameOf));
    return {
      as,
      asked: true,
      entries: lines.filter(({ state }) => !isDeparted(state)),
      departed: lines
        .filter(({ state }) => isDeparted(state))
        .map((line) => ({ ...line, siteState: live.siteStateOf(line.id) })),
    };
  }

  routes.openapi(endpoints.messages, (c) => {
    const list = model.messages.newestFirst(c.req.valid("query").limit ?? 100, clock.nowMs());
    return c.json({ atMs: clock.wallMs(), messages: list }, 200);
  });

  function nameInEvents(ref: string): string {
    const { row, ambiguous } = live.find(ref);
    const past = row === undefined && ambiguous === undefined ? model.events.nameOf(ref) : undefined;
    // A node that is still starting may have no name, and then has no events either. Return "" in that case, which
    // matches no event.
    return past ?? rowOf(model, ref).name ?? "";
  }

  routes.openapi(endpoints.events, async (c) => {
    await model.rosters.firstAnswers();
    live.sync();
    const { limit: most = 100, node: ref, ...filter } = c.req.valid("query");
    const node = ref === undefined ? undefined : nameInEvents(ref);
    const events = model.events.newestFirst(most, 0, { ...filter, node });
    return c.json({ atMs: clock.wallMs(), events: events.map((event) => inSiteWords(event, model.rosters)) }, 200);
  });

  routes.openapi(endpoints.convergence, async (c) => {
    const { expected, timeoutMs } = c.req.valid("query");
    return c.json(await checkConvergence(model.node, expected, timeoutMs), 200);
  });
}

/** Whether the name belongs to a mesh that the console's node can call, but does not observe. */
function isOnlyCalled(node: MeshNode, name: string): boolean {
  return node.meshes().some(({ mesh, as }) => as !== "member" && as !== "observer" && name.startsWith(`${mesh}.`));
}

/** Returns the directory of the console's own node, in the form in which other nodes send their directories. */
function ownEntries({ node: { directory }, clock }: ConsoleModel): RemoteDirectoryEntry[] {
  const live = directory.entries().map((entry) => {
    const { suspectedSinceMs, firstSeenAtMs } = entry;
    const state = suspectedSinceMs === undefined ? "alive" : "suspected";
    return { entry, state, sinceMs: suspectedSinceMs ?? firstSeenAtMs, by: [] };
  });
  const nowMs = clock.nowMs();
  return [...live, ...directory.departed()].map(
    ({ entry: { record, receivedAtMs, ...entry }, state, sinceMs, by }) => ({
      ...entry,
      state,
      addresses: record.addresses,
      ...(record.relayUrl !== undefined && { relayUrl: record.relayUrl }),
      ageMs: Math.max(0, nowMs - receivedAtMs),
      stateAgeMs: Math.max(0, nowMs - sinceMs),
      by: by.map((id) => ({ id })),
    }),
  );
}

function lineOf(entry: RemoteDirectoryEntry, nameOf: (id: string) => string | null): api.DirectoryLine {
  const { id, name, mesh, type, addresses, relayUrl, state, ageMs, stateAgeMs = null, by = [] } = entry;
  return {
    name,
    id,
    idPrefix: id.slice(0, 6),
    mesh,
    type,
    addresses: [...addresses],
    location: locationOf(addresses, relayUrl),
    state,
    stateAgeMs,
    accusedBy: by.map((accuser) => accuser.name ?? nameOf(accuser.id) ?? accuser.id),
    ageMs,
  };
}

/**
 * The maximum number of members that are asked how they see a node. The number is limited because each member answers
 * with its whole directory. The API's response still states how many members there are in total.
 */
const MAX_ASKED = 24;
const CONCURRENCY = 8;
const TIMEOUT_MS = 1_500;

/**
 * `GET /api/nodes/{name}/seen` asks the other members of a node's mesh which state they list for that node. After an
 * action such as a kill, the answers show whether the members have noticed the action. The launcher does not have this
 * information.
 */
export function seenRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  routes.openapi(endpoints.seen, async (c) => {
    model.live.sync();
    const row = rowOf(model, c.req.valid("param").name);
    const { id, name } = row;
    if (id === null || name === null) throw new ConsoleError("MESH_E_UNKNOWN_NAME", `${row.key} is not up yet`);
    const members = membersBeside(model, row);
    const asked = members.slice(0, MAX_ASKED);
    const by: api.SeenView["by"] = [];
    const unanswered: string[] = [];
    await forEachLimited(CONCURRENCY, asked, async (member) => {
      const line = await ask(model, member, id, c.req.raw.signal);
      if (line === undefined) unanswered.push(member.name);
      else by.push(line);
    });
    by.sort((a, b) => a.observer.localeCompare(b.observer));
    return c.json({ name, members: members.length, asked: asked.length, by, unanswered: unanswered.sort() }, 200);
  });
}

interface Member {
  readonly id: string;
  readonly name: string;
}

/**
 * Returns the members that the console can ask about the node of `row`. These are the live members of that node's mesh,
 * except the node itself and this console. The caller asks only the first few. The list is sorted by id, so that the
 * caller asks the same members each time.
 */
function membersBeside({ live, node }: ConsoleModel, row: NodeRow): Member[] {
  const members: Member[] = [];
  for (const { id, name, mesh, state } of live.rows())
    if (mesh === row.mesh && isLive(state) && id !== null && name !== null && id !== row.id && id !== node.id)
      members.push({ id, name });
  return members.sort((a, b) => a.id.localeCompare(b.id));
}

/** Asks a member how it sees the node `id`. Returns undefined if the member does not answer. */
async function ask(
  { node, live }: ConsoleModel,
  member: Member,
  id: string,
  signal: AbortSignal,
): Promise<api.SeenView["by"][number] | undefined> {
  try {
    const lines = await node.directoryOf(member.id, { timeoutMs: TIMEOUT_MS, signal });
    live.receiveDirectory(member.id, lines);
    const line = lines.find((candidate) => candidate.id === id);
    return { observer: member.name, state: line?.state ?? "absent", stateAgeMs: line?.stateAgeMs ?? null };
  } catch {
    return undefined;
  }
}
