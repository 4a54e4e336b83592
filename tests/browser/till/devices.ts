/**
 * A device is Chromium with a profile on disk, or Node.js with a file. Its tabs are pages or processes. In each tab,
 * `shop` is a client, `store` its store, `token` its token, and `errors` has what the client has reported.
 */
import { execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, chromium } from "playwright-core";
import { expect } from "vitest";
import { temporaryDirectory } from "../../kit/leftovers.mjs";
import { ROOT } from "../../kit/manual.js";
import { type Defer, serve } from "./wifi.js";

export interface Tab {
  run<Value>(expression: string): Promise<Value>;
  /** Freezes the tab wherever it is, and returns a function that lets it go on. */
  pause(): Promise<() => unknown>;
  /** Leaves the store only about this much more room. */
  limitRoom(bytes: number): Promise<unknown>;
  close(): Promise<unknown>;
}

export interface Device {
  readonly directory: string;
  open(): Promise<Tab>;
  /** Kills all processes of the device. */
  kill(): Promise<unknown>;
}

async function browserDevice(defer: Defer): Promise<Device> {
  const profile = temporaryDirectory();
  const script = readFileSync(join(ROOT, "packages/meshwork/dist/client.js"));
  const { url: origin } = await serve(defer, ({ url }, response) =>
    response.setHeader("content-type", url === "/" ? "text/html" : "text/javascript").end(url === "/" ? "" : script),
  );
  let launching: Promise<BrowserContext> | undefined;
  async function kill() {
    const context = await launching;
    launching = undefined;
    if (context === undefined) return;
    const { processInfo } = await (await context.browser()!.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
    const closed = new Promise((resolve) => context.once("close", resolve));
    // The browser's process owns the databases, and its other processes end with it.
    process.kill(processInfo.find(({ type }) => type === "browser")!.id, "SIGKILL");
    await closed;
  }
  defer(kill);
  async function open(): Promise<Tab> {
    const options = { executablePath: process.env.MESH_CHROMIUM!, args: ["--disable-gpu", "--disable-quic"] };
    launching ??= chromium.launchPersistentContext(profile, options);
    const page = await (await launching).newPage();
    await page.goto(origin);
    await page.evaluate(
      `import("/client.js").then((all) => { connect = all.connect; store = all.indexedDbStore("meshwork"); })`,
    );
    const session = await page.context().newCDPSession(page);
    return {
      run: (expression) => page.evaluate(expression),
      async pause() {
        await session.send("Debugger.enable");
        await session.send("Debugger.pause");
        return () => session.send("Debugger.disable");
      },
      limitRoom: (quotaSize) => session.send("Storage.overrideQuotaForOrigin", { origin, quotaSize }),
      close: () => page.close(),
    };
  }
  return { directory: profile, open, kill };
}

async function nodeDevice(defer: Defer): Promise<Device> {
  const directory = temporaryDirectory();
  const file = join(directory, "till.outbox");
  const tabs: Tab[] = [];
  const kill = async () => void (await Promise.all(tabs.splice(0).map((tab) => tab.close())));
  defer(kill);
  async function open(): Promise<Tab> {
    const child = fork(join(import.meta.dirname, "tab-process.mjs"), [file], { execArgv: [] });
    const ended = once(child, "exit");
    child.on("message", (answer: { id: string }) => child.emit(answer.id, answer));
    let calls = 0;
    const tab: Tab = {
      async run(code) {
        const id = `answer-${calls++}`;
        child.send({ id, code }, () => {});
        const [{ value, error }] = await Promise.race([once(child, id), ended.then(() => [{ error: "tab closed" }])]);
        if (error !== undefined) throw new Error(error);
        return value;
      },
      async pause() {
        child.kill("SIGSTOP");
        return () => child.kill("SIGCONT");
      },
      async limitRoom(bytes) {
        const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
        execFileSync("prlimit", [`--pid=${child.pid}`, `--fsize=${size + bytes}:`]);
      },
      close() {
        child.kill("SIGKILL");
        return ended;
      },
    };
    tabs.push(tab);
    return tab;
  }
  return { directory, open, kill };
}

export const DEVICES = { Chromium: browserDevice, "Node.js": nodeDevice };
export const KINDS = Object.keys(DEVICES) as (keyof typeof DEVICES)[];

/** `more` is the source code of further options. */
export async function connectIn(tab: Tab, url: string, token: string, more = ""): Promise<Tab> {
  const options = `url: "${url}", token: () => token, store, onError: (error) => errors.push(error.message), ${more}`;
  await tab.run(`token = "${token}"; errors = []; shop = connect({ ${options} }); 0`);
  return tab;
}

export const untilStatus = (tab: Tab, status: object) =>
  expect.poll(() => tab.run("shop.status()"), { interval: 100 }).toMatchObject(status);
export const EMPTY = { waiting: 0, delivered: 0, refused: [] };
