/**
 * The operations that the console can call on the supervisor. Their parameters are validated here and in the
 * supervisor, so that even a faulty or compromised console is limited to valid requests.
 */
import type { PickSeeds } from "./child-settings.js";
import type { Handlers, SupervisorOperations } from "./console-link.js";
import { SupervisorError } from "./errors.js";
import type { ManagedNode, NodeSpec, ReadyNode, SpawnManyResult, StopOutcome } from "./types.js";
import { isLabel, isRecord, validateCount } from "./validate.js";

const MAX_SEEDS = 16;

/** The part of the `Supervisor` that the console may use. */
interface NodeControl {
  list(): readonly ManagedNode[];
  spawnMany(request: NodeSpec & { readonly count: number }): Promise<SpawnManyResult>;
  stop(name: string): Promise<StopOutcome>;
  kill(name: string): Promise<void>;
  delete(name: string): boolean;
  restart(name: string): Promise<ReadyNode>;
  freeze(name: string): void;
  thaw(name: string): void;
  readonly pickSeeds: PickSeeds;
}

export function supervisorHandlers(supervisor: NodeControl): Handlers<SupervisorOperations> {
  return {
    list: () => supervisor.list(),
    spawn: (params) => supervisor.spawnMany(object(params)),
    stop: (params) => supervisor.stop(nameOf(params)),
    kill: (params) => supervisor.kill(nameOf(params)),
    delete: (params) => supervisor.delete(nameOf(params)),
    restart: (params) => supervisor.restart(nameOf(params)),
    freeze: (params) => supervisor.freeze(nameOf(params)),
    thaw: (params) => supervisor.thaw(nameOf(params)),
    seeds: (params) => {
      const { mesh, count } = object(params);
      if (!isLabel(mesh)) throw new SupervisorError("MESH_E_BAD_REQUEST", "'mesh' is not a mesh name");
      return supervisor.pickSeeds(mesh, validateCount(count, MAX_SEEDS));
    },
  };
}

function object<T>(params: T): T {
  if (!isRecord(params)) throw new SupervisorError("MESH_E_BAD_REQUEST", "parameters must be an object");
  return params;
}

const nameOf = (params: { readonly name: string }): string => object(params).name;
