/**
 * Lets the console's chaos controller and soak tests control the cluster's processes, hosts and services. Each call
 * goes to the launcher, which lists the processes and injects the faults (up/chaos-handlers.ts).
 */
import {
  type Abilities,
  ChaosController,
  type ChaosEnvironment,
  type ChaosSpan,
  chaosDirectory,
  type LabHost,
  type Processes,
  remoteFaultInjector,
  serveProcessAgent,
} from "@meshwork/chaos";
import type { Link, SupervisorOperations } from "@meshwork/supervisor";
import type { Telemetry } from "@meshwork/telemetry";

/** The chaos operations that must run in the launcher of `mesh up --chaos`. */
export interface LauncherChaos
  extends Omit<Processes, "list">,
    Pick<ChaosEnvironment, "setCollector" | "spawn" | "dismiss" | "destroy" | "settle" | "release"> {
  /**
   * Returns the names of the nodes whose faults the launcher has reverted since the last call. The launcher reverts a
   * fault if the console exits while the fault is active.
   */
  undone(): Promise<readonly string[]>;
  /**
   * Returns which faults can be injected. `abilities` describes what the network lab supports, and is null if there is
   * no lab.
   */
  environment(): Promise<{
    readonly abilities: Abilities | null;
    readonly obstacles: Readonly<Record<string, string>>;
  }>;
  /**
   * Returns the lab host of each node and of the console. The keys are slot ids, by which the launcher identifies its
   * nodes.
   */
  hosts(): Promise<Readonly<Record<string, LabHost>>>;
  /** Calls a function of the lab's fault injector by name. */
  inject(call: string, args: readonly unknown[]): Promise<unknown>;
  twin(slot: string): Promise<void>;
  twinFailure(): Promise<string | null>;
  endTwin(): Promise<void>;
}

/**
 * The operation `chaos` calls one of the launcher's methods for chaos runs (`LauncherChaos`). `call` is the method's
 * name.
 */
export type ChaosOperations = {
  chaos: { params: { readonly call: string; readonly args: readonly unknown[] }; result: unknown };
};

type ChaosLink = Link<SupervisorOperations & ChaosOperations>;

/**
 * The timeout of a call to the launcher. It must suffice for the slowest call, which adds a delay to all network paths
 * of a node. For that, the launcher has to create a network device on each host. A call that starts a node is faster,
 * even on a busy machine.
 */
const TIMEOUT_MS = 60_000;

function launcherChaos(link: ChaosLink): LauncherChaos {
  const method =
    (call: string) =>
    (...args: readonly unknown[]) =>
      link.call("chaos", { call, args }, { timeoutMs: TIMEOUT_MS });
  return new Proxy({}, { get: (_, call) => method(String(call)) }) as LauncherChaos;
}

/** Returns a proxy for the launcher, which owns the cluster's processes. */
export async function ownerOf(link: ChaosLink): Promise<Processes & ChaosEnvironment> {
  const launcher = launcherChaos(link);
  const { crash, restart, freeze, thaw, setCollector, spawn, dismiss, destroy, settle, release, hosts } = launcher;
  const { abilities, obstacles } = await launcher.environment();
  return {
    list: () => link.call("list", undefined),
    crash,
    restart,
    freeze,
    thaw,
    obstacles,
    setCollector,
    spawn,
    dismiss,
    destroy,
    settle,
    release,
    lab: abilities === null ? undefined : { abilities, injector: remoteFaultInjector(launcher.inject), hosts },
    twin: async (slot) => {
      await launcher.twin(slot);
      return { failure: async () => (await launcher.twinFailure()) ?? undefined, end: () => launcher.endTwin() };
    },
  };
}

/** Creates the chaos controller. Only the console's process of `mesh up --chaos` calls this function. */
export async function openChaosController(link: ChaosLink, telemetry: Telemetry): Promise<ChaosController> {
  await serveProcessAgent(process.ppid);
  const owner = await ownerOf(link);
  return new ChaosController({
    processes: owner,
    environment: owner,
    directory: chaosDirectory(process.ppid),
    span: chaosSpans(telemetry),
    undone: await launcherChaos(link).undone(),
  });
}

/** Puts the spans `mesh.chaos.injected`, `…detected` and `…reverted` of a fault into one trace. The first is the parent of the others. */
function chaosSpans(telemetry: Pick<Telemetry, "startSpan" | "inject" | "extract">): ChaosSpan {
  let headers: ReturnType<Telemetry["inject"]> = {};
  return async (name, { fault, targets }, work) => {
    const attributes = { "mesh.chaos.fault": fault, "mesh.chaos.targets": [...targets] };
    // The `injected` span starts a new trace. The HTTP request that started the chaos run cannot be its parent, because
    // that request has already ended.
    const parent = telemetry.extract(name === "injected" ? {} : headers);
    const span = telemetry.startSpan(`mesh.chaos.${name}`, { attributes }, parent);
    if (name === "injected") headers = telemetry.inject(span);
    try {
      return await work();
    } catch (error) {
      span.setStatus({ code: 2, message: String((error as Error).message).slice(0, 512) });
      throw error;
    } finally {
      span.end();
    }
  };
}
