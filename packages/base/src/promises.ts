/**
 * Helpers that work with every kind of promise. A program may replace the global `Promise`, as zone.js and Bluebird do,
 * while `async` functions still return built-in promises. `instanceof Promise` and `Promise.allSettled` then misbehave,
 * so the linter forbids them.
 */

/**
 * Whether the value is a promise of any kind. Use this instead of `instanceof Promise`, which misses promises from
 * other libraries and other JavaScript contexts.
 */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === "function";
}

/**
 * Use this instead of `Promise.allSettled`. A program may replace the global `Promise` with the library Bluebird, whose
 * `allSettled` returns results without the fields `status`, `value` and `reason`.
 */
export function allSettled<T>(work: readonly (T | PromiseLike<T>)[]): Promise<PromiseSettledResult<T>[]> {
  return Promise.all(work.map(settled));
}

async function settled<T>(work: T | PromiseLike<T>): Promise<PromiseSettledResult<T>> {
  try {
    return { status: "fulfilled", value: await work };
  } catch (reason) {
    return { status: "rejected", reason };
  }
}
