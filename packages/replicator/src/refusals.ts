/**
 * Records which keepers do not let this node write or read a topic. A refusal is deliberate rather than a temporary
 * failure, so retrying soon would not help.
 *
 * Each replicator owns one instance, which holds up to three entries (query, push and pull) for each current keeper.
 */
import { LazyMap, MeshError } from "@meshwork/base";
import type { Keeper, LaneKind } from "./core-types.js";

const CODE = "MESH_E_NOT_ADMITTED";

/**
 * If a request has failed because the keeper's handler refused it with MESH_E_NOT_ADMITTED, returns that refusal.
 * Returns undefined for any other error. A keeper can also refuse a request before the handler runs. Such a refusal is
 * ignored, because it can just mean that the keeper has not heard of this node yet.
 */
export function refusalIn(error: unknown): MeshError | undefined {
  const { code, handlerCode, detail = "" } = (error ?? {}) as Partial<MeshError>;
  return code === "MESH_E_HANDLER_FAILED" && handlerCode === CODE
    ? new MeshError(CODE, detail.replace(/^mesh\.[\w.]+ (?:with|at) /, ""))
    : undefined;
}

/**
 * If a read has failed because the keeper refused this node, returns that refusal, and otherwise undefined. Unlike
 * `refusalIn`, it also returns a refusal if the keeper has closed the connection because it no longer admits this node.
 */
export function readerRefusalIn(error: unknown): MeshError | undefined {
  const { cause } = (error ?? {}) as { readonly cause?: unknown };
  return refusalIn(error) ?? (cause instanceof MeshError && cause.code === CODE ? cause : undefined);
}

export class Refusals {
  readonly #byLane = new LazyMap<string, MeshError>();

  get size(): number {
    return this.#byLane.size;
  }

  /** Forgets all refusals. Returns whether there were any. */
  clear(): boolean {
    const hadAny = this.#byLane.size > 0;
    this.#byLane.clear();
    return hadAny;
  }

  /** Records the outcome of the latest query, push or pull with a keeper. Returns whether the keeper refused it. */
  record(lane: LaneKind, keeper: string, error?: unknown): boolean {
    const refusal = refusalIn(error);
    if (refusal !== undefined) this.#byLane.set(`${lane} ${keeper}`, refusal);
    else if (error === undefined && this.#byLane.size > 0) this.#byLane.delete(`${lane} ${keeper}`);
    return refusal !== undefined;
  }

  /**
   * Forgets the refusals of keepers that have left or restarted, because a restarted keeper may have different rules.
   */
  keepersChange(before: readonly Keeper[], now: readonly Keeper[]): void {
    for (const { id, boot } of before)
      if (!now.some((keeper) => keeper.id === id && keeper.boot === boot))
        for (const lane of ["query", "push", "pull"]) this.#byLane.delete(`${lane} ${id}`);
  }

  /** Returns the first keeper's refusal if all keepers refuse, and undefined otherwise. */
  ofAll(lane: LaneKind, keepers: readonly Keeper[]): MeshError | undefined {
    // Return early if no keeper has refused. This method must be fast, because every append calls it.
    if (this.#byLane.size === 0) return undefined;
    const found = keepers.map(({ id }) => this.#byLane.get(`${lane} ${id}`));
    return found.includes(undefined) ? undefined : found[0];
  }

  /** Returns the refusal of the first keeper that refuses. */
  ofAny(lane: LaneKind, keepers: readonly Keeper[]): MeshError | undefined {
    return keepers.map(({ id }) => this.#byLane.get(`${lane} ${id}`)).find((refusal) => refusal !== undefined);
  }
}
