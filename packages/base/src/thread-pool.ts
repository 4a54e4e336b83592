/**
 * Keeps long computations from filling the thread pool of Node.js. The pool has four threads by default, and also
 * performs all file operations. If compression occupied all its threads, each append would wait for a free thread.
 *
 * The limit applies to the whole process, as the pool does. Each caller has to limit how much work it queues here.
 */
import { Semaphore } from "./semaphore.js";

const THREADS = new Semaphore(2);

/** Starts `work`, which may occupy one thread of the pool, as soon as fewer than two such computations are running. */
export async function inThreadPool<T>(work: () => Promise<T>): Promise<T> {
  await THREADS.acquire();
  try {
    return await work();
  } finally {
    THREADS.release();
  }
}
