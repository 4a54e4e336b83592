/** Helpers that poll for a condition, for cases in which there is no event to await. */

/**
 * The timeout after which a wait counts as hanging. A working system never reaches it, even on a slow and busy machine.
 * It is longer in the full tests, which start many more nodes.
 */
export const HANG_LIMIT_MS = process.env.MESH_TEST_FULL === "1" ? 600_000 : 120_000;

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Calls `check` every 50 ms until it returns a value other than undefined or false. After `limitMs` it fails with the last result.
 * @param {string} what
 * @param {() => any} check
 * @param {number} [limitMs]
 * @returns {Promise<any>}
 */
export async function eventually(what, check, limitMs = HANG_LIMIT_MS) {
  const deadlineMs = performance.now() + limitMs;
  let last;
  for (;;) {
    try {
      const value = await check();
      if (value !== undefined && value !== false) return value;
      last = value;
    } catch (error) {
      last = error;
    }
    if (performance.now() > deadlineMs) throw new Error(`${what}: not within ${limitMs} ms (last: ${String(last)})`);
    await sleep(50);
  }
}
