/**
 * Orders this node's conditional changes of a table's keys, for the option `ifId` and for HTTP's `If-Match`. Two changes
 * must not both pass their check against the same old value, so a check also waits for the changes that are not stored
 * yet. It does not wait until keepers have confirmed them.
 *
 * An `OpenTable` owns this object. A key has an entry only while one of its changes waits for the disk.
 */
import { MeshError } from "@meshwork/base";
import type { TableSetOptions } from "../api/types.js";
import { badOption } from "../values/arguments.js";

/** Throws unless a change may replace the value with this id. The id is undefined if the key has no value. */
export type IdCheck = (id: string | undefined) => void;

/**
 * Returns the check for the option `ifId`. An explicit `undefined` is a condition too, because `idOf` returns it for a
 * key without a value.
 */
export function checkOf(key: string, options: TableSetOptions): IdCheck | undefined {
  if (!Object.hasOwn(options, "ifId")) return undefined;
  const wanted = options.ifId ?? undefined;
  if (wanted !== undefined && (typeof wanted !== "string" || wanted === ""))
    throw badOption("ifId", wanted, "the result of `idOf`, or null for a key without a value");
  return (id) => {
    if (id !== wanted)
      throw new MeshError(
        "MESH_E_CHANGED",
        `${key} has ${id === undefined ? "no value" : `the value with the id ${id}`}`,
      );
  };
}

interface Storing {
  count: number;
  readonly waiting: (() => void)[];
}

export class KeyChanges {
  readonly #storing = new Map<string, Storing>();

  /**
   * Calls `store` at once if there is no `check`. Otherwise it calls `store` right after `check` has passed while no
   * change of the key was waiting for the disk. `store` calls `onStored` when the table has the change.
   */
  async run(
    key: string,
    check: (() => void) | undefined,
    store: (onStored: () => void) => Promise<void>,
  ): Promise<void> {
    if (check !== undefined) {
      if (!this.#storing.has(key)) check();
      for (let earlier = this.#storing.get(key); earlier !== undefined; earlier = this.#storing.get(key)) {
        const { waiting } = earlier;
        await new Promise<void>((resolve) => waiting.push(resolve));
        check();
      }
    }
    const storing = this.#storing.get(key) ?? { count: 0, waiting: [] };
    storing.count++;
    this.#storing.set(key, storing);
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      if (--storing.count === 0) this.#storing.delete(key);
      for (const wake of storing.waiting.splice(0)) wake();
    };
    try {
      await store(end);
    } finally {
      end();
    }
  }
}
