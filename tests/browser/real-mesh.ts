/**
 * A mesh from `mesh init` for the tests of the operator's pages. It has an office, a console, and the till Paris, each in
 * its own process. Further sites run in the test's process, because that costs far less.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type MeshNode, type NodeOptions, startNode } from "meshwork";
import type { Page } from "playwright-core";
import { afterAll, beforeAll } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { startShop } from "../kit/shop.mjs";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, screenshot } from "./browser.js";

export const DESK = { viewport: { width: 1_366, height: 768 } };
export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

async function startRealMesh() {
  const shop = await startShop();
  await shop.office.run("sites", "label", shop.office.node.name, "Head office");
  await shop.office.run("sites", "label", shop.till.node.name, "Paris");
  const consoleFile = () => JSON.parse(readFileSync(join(shop.office.cwd, ".mesh", "console.json"), "utf8"));
  const stops: (() => Promise<unknown>)[] = [shop.stop];
  let [till, page] = [shop.till.node, shop.console];
  return {
    ...shop,
    /** Pass this to `openLive` to open the page with the token that only reads. */
    reader: { url: shop.url, token: consoleFile().readToken as string },
    /** Invites a site, and starts it in this process. */
    async addSite(label: string, options: NodeOptions = {}): Promise<MeshNode> {
      const ticket = await shop.office.run("invite", "--type", options.type ?? "till", "--label", label);
      const node = await startNode({ ticket, dataDir: temporaryDirectory(), control: false, ...options });
      stops.push(() => node.close());
      return node;
    },
    /** Kills the till Paris, as a power cut does. */
    cutPower: () => till.stop("SIGKILL"),
    async restorePower() {
      till = await shop.till.start("node");
      stops.push(till.stop);
    },
    /** Restarts the console with the same address and tokens, and with these further flags and variables. */
    async restartConsole(flags: readonly string[] = [], variables: Readonly<Record<string, string>> = {}) {
      await page.stop();
      const { port } = new URL(shop.url);
      const args = ["console", "--mesh", shop.mesh, "--bind", "127.0.0.1:0", "--port", port, ...flags];
      page = await runningCommand(args, { cwd: shop.office.cwd, env: { ...shop.office.env, ...variables } });
      stops.push(page.stop);
    },
    stop: () => Promise.all(stops.map((stop) => stop())),
  };
}

export type RealMesh = Awaited<ReturnType<typeof startRealMesh>>;

/** Starts one mesh for all tests of a file. The result has its fields once the tests run. */
export function useRealMesh(): RealMesh {
  const mesh = {} as RealMesh;
  beforeAll(async () => void Object.assign(mesh, await startRealMesh()));
  afterAll(() => mesh.stop?.());
  return mesh;
}

/** Checks the page with axe in both themes, and on a phone. Saves `<name>-light`, `-dark` and `-phone` in out/browser/. */
export async function expectPresentable(page: Page, name: string): Promise<void> {
  const viewport = page.viewportSize()!;
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await screenshot(page, `${name}-${colorScheme}`);
    await expectAccessible(page, `${name}, ${colorScheme}`);
  }
  await page.setViewportSize(PHONE.viewport);
  await expectNoOverflow(page, `${name} on a phone`);
  await screenshot(page, `${name}-phone`);
  await page.setViewportSize(viewport);
}
