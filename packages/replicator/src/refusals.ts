/**
 * Keepers that do not let this node write or read a topic. They say so themselves, so another try soon would not help.
 *
 * Owner: a replicator. Bound: three lanes of each keeper that is there.
 */
import { MeshError } from "@meshwork/protocol";
import type { Keeper, LaneKind } from "./topic-core.js";

const CODE = "MESH_E_NOT_ADMITTED";

/** Undefined if the error is another one. A node that is unknown for a moment is refused before a handler runs, so that does not count. */
export function refusalIn(error: unknown): MeshError | undefined {
  const { code, handlerCode, detail = "" } = (error ?? {}) as Partial<MeshError>;
  return code === "MESH_E_HANDLER_FAILED" && handlerCode === CODE
    ? new MeshError(CODE, detail.replace(/^mesh\.[\w.]+ (?:with|at) /, ""))
    : undefined;
}

/** The same for a reader. Its keeper can also close the connection with nodes that it no longer admits. */
export function readerRefusalIn(error: unknown): MeshError | undefined {
  const { cause } = (error ?? {}) as { readonly cause?: unknown };
  return refusalIn(error) ?? (cause instanceof MeshError && cause.code === CODE ? cause : undefined);
}

export class Refusals {
  readonly #byLane = new Map<string, MeshError>();

  /** What a keeper has said last on this lane. Returns whether it refuses. */
  note(lane: LaneKind, keeper: string, error?: unknown): boolean {
    const refusal = refusalIn(error);
    if (refusal !== undefined) this.#byLane.set(`${lane} ${keeper}`, refusal);
    else if (error === undefined && this.#byLane.size > 0) this.#byLane.delete(`${lane} ${keeper}`);
    return refusal !== undefined;
  }

  /** A keeper that has started again may have other rules. */
  keepersChange(before: readonly Keeper[], now: readonly Keeper[]): void {
    for (const { id, boot } of before)
      if (!now.some((keeper) => keeper.id === id && keeper.boot === boot))
        for (const lane of ["query", "push", "pull"]) this.#byLane.delete(`${lane} ${id}`);
  }

  /** If all keepers refuse, what one of them has said. */
  ofAll(lane: LaneKind, keepers: readonly Keeper[]): MeshError | undefined {
    // Each event asks.
    if (this.#byLane.size === 0) return undefined;
    const found = keepers.map(({ id }) => this.#byLane.get(`${lane} ${id}`));
    return found.includes(undefined) ? undefined : found[0];
  }

  /** What the first keeper that refuses has said. */
  ofAny(lane: LaneKind, keepers: readonly Keeper[]): MeshError | undefined {
    return keepers.map(({ id }) => this.#byLane.get(`${lane} ${id}`)).find((refusal) => refusal !== undefined);
  }
}
