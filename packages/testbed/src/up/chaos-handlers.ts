/**
 * Injects and reverts faults in the launcher of `mesh up --chaos`, at the request of the console's chaos controller.
 * Faults can affect nodes, their hosts and their services. If the console's process ends, the launcher reverts the
 * remaining faults. The console and the launcher cannot be targets, because they are not in the supervisor's list of
 * nodes.
 *
 * `pendingUndos` has one entry for each node that a fault has killed, frozen or added. The entry is removed when the
 * console reverts the fault or when the console's process ends.
 */

import { MeshError } from "@meshwork/base";
import { type ChaosResources, callFaultInjector } from "@meshwork/chaos";
import { budgetOf } from "@meshwork/cli";
import type { Supervisor, SupervisorEvent } from "@meshwork/supervisor";
import type { ChaosOperations, LauncherChaos } from "../launched/chaos-processes.js";

type UndoAction = "restart" | "thaw" | "dismiss";

const TWIN_SEEDS = 4;

export function createLauncherChaos(
  supervisor: Supervisor,
  stand: ChaosResources,
  log: (line: string) => void,
): LauncherChaos {
  const pendingUndos = new Map<string, UndoAction>();
  const undoneNames: string[] = [];
  /**
   * The most recent fault injection. The lab accepts one fault at a time, so the next injection and `undoAll` wait for
   * this promise.
   */
  let lastInjection: Promise<unknown> = Promise.resolve();
  /** How many console processes have ended. */
  let endedConsoles = 0;

  const reportUndone = (slot: string, what: string): void => {
    const { name = slot } = supervisor.get(slot) ?? {};
    undoneNames.push(name);
    log(`chaos: the console ended, so its faults are undone: ${name} ${what}`);
  };

  /**
   * Stops a node that a chaos run has added. Its events stay on disk, and the next node of the same type inherits them.
   */
  const dismiss = async (slot: string): Promise<void> => {
    await supervisor.stop(slot, "chaos");
    supervisor.release(slot);
  };

  const undo = async (slot: string, action: UndoAction): Promise<void> => {
    const { state } = supervisor.get(slot) ?? {};
    // Check the state of the node's process, because a user may already have undone the fault.
    if (action === "thaw" && state === "frozen") supervisor.thaw(slot);
    else if (action === "restart" && state === "exited") await supervisor.restart(slot);
    else if (action === "dismiss" && state !== undefined) await dismiss(slot);
    else return;
    reportUndone(slot, UNDONE_TEXT[action]);
  };

  const undoAll = async (): Promise<void> => {
    const open = [...pendingUndos];
    pendingUndos.clear();
    await lastInjection.catch(() => {});
    const harmed = stand.harmed().filter((slot) => !open.some(([pending]) => pending === slot));
    for (const problem of await stand.undo()) log(`chaos: could not undo a fault: ${problem}`);
    for (const slot of harmed) reportUndone(slot, "is restored");
    const paying = open.map(([slot, action]) =>
      undo(slot, action).catch((error: Error) => log(`chaos: could not restore ${slot}: ${error.message}`)),
    );
    await Promise.all(paying);
    stand.release();
  };

  /**
   * Records `action`, which undoes a fault, and then injects the fault. Forgets `action` again if the injection fails.
   */
  const withPendingUndo = async (slot: string, action: UndoAction, inject: () => Promise<void>): Promise<void> => {
    pendingUndos.set(slot, action);
    try {
      await inject();
    } catch (error) {
      pendingUndos.delete(slot);
      throw error;
    }
  };

  /** Restarts a node. If the node fails to start, the error has the code that the node reported. */
  const start = async (slot: string): Promise<void> => {
    try {
      await supervisor.restart(slot);
    } catch (error) {
      const { child } = error as { child?: { readonly code: string } };
      throw child === undefined ? error : Object.assign(new Error((error as Error).message), { code: child.code });
    }
  };

  supervisor.on((event: SupervisorEvent) => {
    if (event.kind === "console-exited") {
      endedConsoles += 1;
      void undoAll();
    } else if (event.kind === "removed")
      stand
        .vacate(event.node.slot)
        .catch((error: Error) => log(`chaos: could not free the host of ${event.node.slot}: ${error.message}`));
  });

  return {
    crash: (slot) => withPendingUndo(slot, "restart", () => supervisor.kill(slot)),
    restart: async (slot) => {
      await start(slot);
      pendingUndos.delete(slot);
    },
    freeze: (slot) => withPendingUndo(slot, "thaw", async () => supervisor.freeze(slot)),
    thaw: async (slot) => {
      supervisor.thaw(slot);
      pendingUndos.delete(slot);
    },
    undone: async () => undoneNames.splice(0),
    environment: async () => ({ abilities: stand.lab?.abilities ?? null, obstacles: stand.obstacles }),
    hosts: async () => stand.hosts(),
    inject: async (call, args) => {
      const { injector } = stand;
      if (injector === undefined) throw badOption("this cluster has no lab");
      // A memory limit makes the kernel kill the node, so reverting that fault includes restarting the node.
      const slot = call === "limitMemory" && Array.isArray(args) ? stand.slotOn(args[0]) : undefined;
      if (slot !== undefined) pendingUndos.set(slot, "restart");
      const done = lastInjection.catch(() => {}).then(() => callFaultInjector(injector, call, args));
      lastInjection = done;
      return done;
    },
    setCollector: async (state) => {
      if (!["ok", "gone", "hanging"].includes(state)) throw badOption(`unknown collector state: ${state}`);
      await stand.setCollector(state);
    },
    spawn: async (mesh, type) => {
      const before = endedConsoles;
      const { slot } = await supervisor.spawn({ mesh, type, ...budgetOf(type) });
      // When the console exits, the launcher stops the nodes that its chaos run has started. If the console exited
      // while this node was still starting, that cleanup has missed the node, so stop the node now.
      if (endedConsoles === before) pendingUndos.set(slot, "dismiss");
      else await dismiss(slot);
      return slot;
    },
    dismiss: async (slot) => {
      await dismiss(slot);
      pendingUndos.delete(slot);
    },
    destroy: async (slot) => {
      await supervisor.stop(slot, "chaos");
      supervisor.delete(slot);
      pendingUndos.delete(slot);
    },
    settle: async (slot, conditions) => {
      if (!["small-disk", "own-clock"].includes(conditions)) throw badOption(`unknown conditions: ${conditions}`);
      stand.settle(slot, conditions);
      pendingUndos.set(slot, "restart");
      try {
        await start(slot);
      } catch (error) {
        stand.release(slot);
        await start(slot);
        throw error;
      } finally {
        pendingUndos.delete(slot);
      }
    },
    release: async (slot) => stand.release(slot ?? undefined),
    twin: async (of) => {
      const { id, mesh, type, observes, slot } = supervisor.get(of) ?? {};
      if (id === undefined || mesh === undefined || type === undefined || observes === undefined || slot === undefined)
        throw badOption("there is no such node");
      const seeds = [mesh, ...observes].flatMap((each) => supervisor.pickSeeds(each, TWIN_SEEDS));
      await stand.startTwin({
        mesh,
        type,
        observes,
        slot,
        // The twin is a second process with the same id as the original node, so it must not use the original as a
        // seed.
        seeds: seeds.filter((seed) => !seed.startsWith(`${id}@`)),
      });
    },
    twinFailure: async () => (await stand.twinFailure()) ?? null,
    endTwin: () => stand.endTwin(),
  };
}

/** Lets the console call the methods of `launcher` over IPC, and nothing else. */
export function chaosHandlers(launcher: LauncherChaos) {
  return {
    chaos: async (params: unknown) => {
      const { call, args } = (params ?? {}) as Partial<ChaosOperations["chaos"]["params"]>;
      if (call === undefined || !Object.hasOwn(launcher, call) || !Array.isArray(args))
        throw badOption(`${JSON.stringify(call)} is not a chaos operation`);
      // Return null instead of undefined, because an IPC reply must contain a value.
      return (
        (await (launcher[call as keyof LauncherChaos] as (...args: unknown[]) => Promise<unknown>)(...args)) ?? null
      );
    },
  };
}

const UNDONE_TEXT: Readonly<Record<UndoAction, string>> = {
  thaw: "is resumed",
  restart: "is restarted",
  dismiss: "is stopped",
};

function badOption(message: string): Error {
  return new MeshError("MESH_E_BAD_OPTION", message);
}
