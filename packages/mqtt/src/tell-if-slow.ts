const SLOW_MS = 3_000;

/** Calls `tell` once if the work takes longer than `slowMs`. */
export async function tellIfSlow<T>(work: Promise<T>, tell: () => void, slowMs = SLOW_MS): Promise<T> {
  const timer = setTimeout(tell, slowMs);
  try {
    return await work;
  } finally {
    clearTimeout(timer);
  }
}
