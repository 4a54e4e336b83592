/** Runs an action on one node. After the console's answer, it polls the other nodes until all of them report the expected state. */
import { targetOf } from "@meshwork/console/client";
import { type ApiClient, failureOf } from "../state/api-client.js";
import type { NodeActionKind } from "./action-controller.js";
import { isSeenByAll, type SeenSoFar, seenSoFar } from "./outcome.js";

/**
 * How long the page polls the other nodes for the effect of an action. This covers the slowest case: detecting a node
 * that died together with all its neighbours.
 */
const PATIENCE_MS = 30_000;
const PAUSE_MS = 400;
/**
 * The timeout for the console's answer. It is long because the console answers a restart only after the new process has
 * booted.
 */
const ANSWER_MS = 40_000;

interface ActionAnswer {
  readonly action: string;
  /** The result `already` means that there was nothing to do. */
  readonly result: "done" | "already";
  readonly pid: number | null;
}

export interface ActionProgress {
  readonly answer: ActionAnswer | null;
  readonly answeredAfterMs: number | null;
  readonly soFar: SeenSoFar | null;
  readonly elapsedMs: number;
  readonly done: boolean;
}

/** Throws ApiFailure if the console refuses or does not answer. */
export async function runNodeAction(
  api: ApiClient,
  kind: NodeActionKind,
  name: string,
  signal: AbortSignal,
  onProgress: (progress: ActionProgress) => void,
): Promise<void> {
  const seen = targetOf("GET /api/nodes/{name}/seen", { path: { name } });
  const startedMs = performance.now();
  const elapsed = () => performance.now() - startedMs;
  onProgress({ answer: null, answeredAfterMs: null, soFar: null, elapsedMs: 0, done: false });
  const answer = await ask(api, kind, name, signal);
  const answeredAfterMs = elapsed();
  const told = { answer, answeredAfterMs };
  onProgress({ ...told, soFar: null, elapsedMs: answeredAfterMs, done: false });
  let soFar: SeenSoFar | null = null;
  for (;;) {
    // Ask which nodes have noticed the action's effect. An error of this request is not reported, because the action
    // itself has already succeeded.
    const view = await api.get(seen, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      return failureOf(error).status === 404 ? { name, members: 0, asked: 0, by: [], unanswered: [] } : null;
    });
    if (view !== null) soFar = seenSoFar(kind, view, elapsed());
    const done = (soFar !== null && (isSeenByAll(soFar) || soFar.asked === 0)) || elapsed() > PATIENCE_MS;
    onProgress({ ...told, soFar, elapsedMs: elapsed(), done });
    if (done) return;
    await pause(signal);
  }
}

async function ask(api: ApiClient, kind: NodeActionKind, name: string, signal: AbortSignal): Promise<ActionAnswer> {
  const options = { signal, timeoutMs: ANSWER_MS };
  if (kind === "remove") {
    await api.act("POST /api/revocations", { body: { node: name } }, options);
    return { action: kind, result: "done", pid: null };
  }
  if (kind === "stop") return api.act("DELETE /api/nodes/{name}", { path: { name } }, options);
  const call = `POST /api/nodes/{name}/${kind === "start" ? "restart" : kind}` as const;
  return api.act(call, { path: { name } }, options);
}

async function pause(signal: AbortSignal): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  signal.throwIfAborted();
}
