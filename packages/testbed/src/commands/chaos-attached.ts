/** `mesh chaos … --attach`: injects faults into a running `mesh up --chaos` through the API of its console. */
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { defined, MeshError } from "@meshwork/base";
import { planOf, type Verdict } from "@meshwork/chaos";
import {
  type CommandContext,
  type ConsoleClient,
  connectConsole,
  DEFAULT_DATA_DIR,
  describeFailure,
  EXIT,
  Progress,
  printJson,
  ReportedError,
  readConsoleFile,
} from "@meshwork/cli";
import type { ChaosSpec as ApiSpec, ChaosRun, ChaosVerdict } from "@meshwork/console/api-types";
import type { ChaosOrder } from "./chaos-order.js";
import { finishChaos, originOf, printFaults, printVerdict, type ReportFlags } from "./chaos-report.js";

export interface AttachFlags {
  readonly attach?: string;
  readonly token?: string;
  readonly json?: boolean;
}

const POLL_MS = 400;
/**
 * How long to wait for a console that does not answer. A crashed console restarts within 5 s. By then the launcher has
 * reverted the injected faults, and the restarted console does not continue the chaos run.
 */
const CONSOLE_BACK_MS = 8_000;
/** The timeout for stopping a chaos run. Stopping includes restarting the nodes that the run has killed. */
const STOP_TIMEOUT_MS = 60_000;

/**
 * Connects to the console whose URL or data directory is given with `--attach`. If a URL comes without a token, the
 * token is read from `console.json` in the default data directory. That token is used only if the file has the same
 * URL.
 */
export function attachedClient({ io }: CommandContext, { attach = "", token }: AttachFlags): ConsoleClient {
  const given = token === undefined ? {} : { token };
  if (!/^https?:/.test(attach)) {
    // Read the console's address from `console.json`, and ignore the environment variables. They may name a different
    // console, and the faults would then hit the wrong cluster.
    const path = join(resolve(io.cwd, attach), "console.json");
    const file = readConsoleFile(path);
    if (file === undefined) throw new MeshError("MESH_E_NO_CONSOLE", `${path} does not exist`);
    return connectConsole(io, { url: file.url, token: token ?? file.token });
  }
  const { origin } = new URL(attach);
  const file =
    token === undefined ? readConsoleFile(join(resolve(io.cwd, DEFAULT_DATA_DIR), "console.json")) : undefined;
  const known = file?.url === origin && io.env.MESH_CONSOLE_TOKEN === undefined ? { token: file.token } : given;
  return connectConsole(io, { url: attach, ...known });
}

export async function listAttached(context: CommandContext, client: ConsoleClient, json: boolean): Promise<void> {
  const { faults } = await client.call("GET /api/chaos/faults");
  printFaults(context, faults, json, ({ obstacle }) => (obstacle === null ? "yes" : "no"));
}

/**
 * Performs a chaos run through the console. Ctrl+C stops the run and reverts its active fault. For an invalid spec,
 * throws MESH_E_BAD_OPTION or MESH_E_NO_SUCH_FAULT before anything is sent to the console.
 */
export async function runAttached(
  context: CommandContext,
  client: ConsoleClient,
  order: ChaosOrder,
  flags: ReportFlags,
): Promise<void> {
  const { specs, seed, blind } = order;
  const body = {
    specs: specs.map(planOf).map(specOf),
    ...defined({ seed, blind }),
  };
  const signal = context.io.untilInterrupted();
  const origin = originOf(order);
  const begun = await client.call("POST /api/chaos/runs", { body });
  const nodes = (await client.call("GET /api/cluster")).live;
  const run = await follow(context, client, begun, flags.json === true, signal);
  if (run.error !== null) throw new ReportedError(run.error.code, run.error.message, "");
  const report = { seed: run.seed, nodes, verdicts: run.verdicts.map(verdictOf), left: [] };
  finishChaos(context, report, origin, flags, run.state === "stopped");
}

function specOf({ fault, target, forMs, everyMs, rounds }: ReturnType<typeof planOf>): ApiSpec {
  return {
    action: fault.name,
    durationMs: forMs,
    ...defined({ selector: target }),
    ...(rounds === 1 ? {} : { schedule: { everyMs, rounds } }),
  };
}

async function follow(
  context: CommandContext,
  client: ConsoleClient,
  begun: ChaosRun,
  json: boolean,
  signal: AbortSignal,
): Promise<ChaosRun> {
  const progress = new Progress(context.io);
  const path = { id: begun.id };
  let told = 0;
  for (let run = begun; ; run = await readRun(client, begun.id, signal)) {
    if (signal.aborted)
      run = await client.call("DELETE /api/chaos/runs/{id}", { path }, { timeoutMs: STOP_TIMEOUT_MS });
    progress.clear();
    for (const verdict of run.verdicts.slice(told)) printVerdict(context, verdictOf(verdict), json);
    told = run.verdicts.length;
    if (run.state !== "running" && run.state !== "stopping") return run;
    if (run.current !== null) progress.update(progressText(run.current));
    await sleep(POLL_MS, undefined, { signal }).catch(() => {});
  }
}

async function readRun(client: ConsoleClient, id: number, signal: AbortSignal): Promise<ChaosRun> {
  const deadlineMs = performance.now() + CONSOLE_BACK_MS;
  for (;;) {
    try {
      return await client.call("GET /api/chaos/runs/{id}", { path: { id } });
    } catch (error) {
      const { code } = describeFailure(error);
      if (code === "MESH_E_NO_SUCH_RUN")
        throw new MeshError("MESH_E_NO_CONSOLE", "it restarted during the run; the active fault has been undone", {
          cause: error,
        });
      if (code !== "MESH_E_NO_CONSOLE" || performance.now() > deadlineMs || signal.aborted) throw error;
      await sleep(POLL_MS, undefined, { signal }).catch(() => {});
    }
  }
}

function progressText({ fault, phase, targets, known, witnesses }: NonNullable<ChaosRun["current"]>): string {
  const at = targets.length === 0 ? "" : ` on ${targets.join(", ")}`;
  return `${fault}${at}: ${phase}${witnesses > 0 ? `, detected by ${known.length} of ${witnesses} nodes` : ""}`;
}

/**
 * Converts the result of one injected fault from the format of the console's API to the format of a chaos report. The
 * API sends null for an unknown value, while a report leaves the field out. Only `healedMs` keeps a null, because null
 * there means that the recovery took too long.
 */
function verdictOf(verdict: ChaosVerdict): Verdict {
  const known = Object.entries(verdict).filter(([name, value]) => value !== null || name === "healedMs");
  return Object.fromEntries(known) as unknown as Verdict;
}

export async function stopAttached(context: CommandContext, client: ConsoleClient, json: boolean): Promise<void> {
  const { runs } = await client.call("GET /api/chaos/runs");
  const open = runs.filter(({ tookMs }) => tookMs === null).map(({ id }) => id);
  for (const id of open)
    await client.call("DELETE /api/chaos/runs/{id}", { path: { id } }, { timeoutMs: STOP_TIMEOUT_MS });
  if (json) printJson(context, { stopped: open, left: [] });
  else context.io.out(`stopped ${open.length} ${open.length === 1 ? "run" : "runs"}\n`);
  context.setExitCode(EXIT.ok);
}
