import { sleep } from "../../kit/wait.mjs";

/**
 * Repeats `work` until it succeeds, and throws its last error after `limitMs`. It polls far less often than
 * `eventually`.
 */
export async function retry<T>(work: () => Promise<T>, limitMs = 120_000): Promise<T> {
  const endMs = Date.now() + limitMs;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (Date.now() > endMs) throw error;
      await sleep(500);
    }
  }
}
