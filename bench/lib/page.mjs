/** Opens the console's page in Chromium, and records when its node cards change and when frames are painted. */
import { chromium } from "playwright-core";

const VIEWPORT = { width: 1280, height: 800 };

export function launchChromium(executablePath) {
  const root = process.getuid?.() === 0;
  return chromium.launch({
    executablePath,
    headless: true,
    args: [...(root ? ["--no-sandbox"] : []), "--disable-gpu", "--no-first-run", "--disable-dev-shm-usage"],
  });
}

/** Opens the map of the console's web page. `faults` collects the errors that the page throws. */
export async function openConsole(browser, { url, token }) {
  const context = await browser.newContext({ viewport: VIEWPORT });
  const page = await context.newPage();
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.message));
  await page.addInitScript(watchPage);
  await page.goto(`${url}/#token=${token}&view=/topology`);
  return { page, faults, close: () => context.close() };
}

/**
 * Runs in the browser. The page shows each node as a card, whose ring indicates the node's state. For each node and
 * state, `rings` holds the wall-clock time at which that ring was first painted.
 */
function watchPage() {
  const state = { rings: {}, firstViewMs: null, frames: null };
  globalThis.meshworkBench = state;
  const look = () => {
    for (const card of document.querySelectorAll("[data-testid^=card-]")) {
      const key = `${card.dataset.testid.slice(5)} ${card.dataset.ring}`;
      // Record the time in the next animation frame, because only then does the card's new state become visible.
      if (!(key in state.rings)) {
        state.rings[key] = null;
        requestAnimationFrame(() => {
          state.rings[key] = Date.now();
        });
      }
    }
    const live = Number((document.querySelector("[data-testid=nodes-live]")?.textContent ?? "").replace(/\D/g, ""));
    if (state.firstViewMs === null && live > 0 && document.querySelector("[data-testid=field],[data-testid=map]")) {
      state.firstViewMs = Number.NaN;
      requestAnimationFrame(() =>
        requestAnimationFrame(() => {
          state.firstViewMs = performance.now();
        }),
      );
    }
  };
  new MutationObserver(look).observe(document, {
    subtree: true,
    childList: true,
    attributes: true,
    characterData: true,
  });
}

/** Resolves with the time at which the page first painted the node `name` in the state `ring`. */
export async function ringSeenAt(page, name, ring, timeoutMs) {
  const key = `${name} ${ring}`;
  await page.waitForFunction((key) => globalThis.meshworkBench.rings[key] > 0, key, {
    timeout: timeoutMs,
    polling: 50,
  });
  return page.evaluate((key) => globalThis.meshworkBench.rings[key], key);
}

/** Resolves with the time from opening the page until it has painted the map with members. */
export async function firstView(page, timeoutMs) {
  await page.waitForFunction(() => globalThis.meshworkBench.firstViewMs > 0, null, { timeout: timeoutMs });
  return page.evaluate(() => globalThis.meshworkBench.firstViewMs);
}

/** Drags the map around for `durationMs`. Returns the milliseconds between painted frames. */
export async function pan(page, durationMs) {
  const box = await page.getByTestId("field").boundingBox();
  const middle = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  await page.mouse.move(middle.x, middle.y);
  await page.mouse.wheel(0, -400);
  await page.mouse.down();
  await page.evaluate(() => {
    const intervals = [];
    let lastMs;
    globalThis.meshworkBench.frames = intervals;
    const frame = (nowMs) => {
      if (lastMs !== undefined) intervals.push(nowMs - lastMs);
      lastMs = nowMs;
      if (globalThis.meshworkBench.frames === intervals) requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  });
  const startMs = performance.now();
  for (;;) {
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs > durationMs) break;
    const angle = elapsedMs / 500;
    await page.mouse.move(middle.x + 220 * Math.cos(angle), middle.y + 160 * Math.sin(angle));
  }
  const intervals = await page.evaluate(() => {
    const { frames } = globalThis.meshworkBench;
    globalThis.meshworkBench.frames = null;
    return frames;
  });
  await page.mouse.up();
  return intervals;
}
