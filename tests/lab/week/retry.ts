import { sleep } from "../../kit/wait.mjs";

/**
 * Repeats `work` until it succeeds, and throws its last error after `limitMs`. It pauses 500 ms between attempts, which
 * is far longer than the similar test helper `eventually` does.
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
