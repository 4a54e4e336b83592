/** Starts the client programs of `programs/`. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { openPage } from "../browser/browser.js";
import { serve } from "../kit/http-server.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { MISSING_PYTHON, PYTHON } from "./python.js";

type Settings = Readonly<Record<"URL" | "TOKEN" | "TEXT", string>>;

interface RunningClient {
  /** The lines that the program has printed so far. */
  readonly output: readonly string[];
  /** Tells the client program to go on with the next step of its test. */
  proceed(): void;
  stop(): Promise<void>;
}

export interface Client {
  readonly name: string;
  /** Says why the client cannot run on this machine. Undefined if it can run. */
  readonly missing: string | undefined;
  readonly asksForGzip: boolean;
  start(settings: Settings): Promise<RunningClient>;
}

const source = (file: string) => join(import.meta.dirname, "programs", file);
const missingProgram = (command: string, ...args: string[]) =>
  spawnSync(command, args).status === 0 ? undefined : `${command} was not found`;

export const CLIENTS: readonly Client[] = [
  ...["requests", "httpx"].map((library) => ({
    name: library,
    missing: MISSING_PYTHON,
    asksForGzip: true,
    start: (settings: Settings) => startProcess(PYTHON, [source("client.py"), library], settings),
  })),
  {
    name: "Go",
    missing: missingProgram("go", "version"),
    asksForGzip: true,
    start(settings) {
      // Build the program first, because `go run` would start a child that survives when the test kills `go`.
      const program = join(temporaryDirectory(), "client");
      execFileSync("go", ["build", "-o", program, source("client.go")]);
      return startProcess(program, [], settings);
    },
  },
  {
    name: "Java",
    // `java` runs a source file only if the compiler is installed, too.
    missing: missingProgram("java", "-version") ?? missingProgram("javac", "-version"),
    asksForGzip: false,
    start: (settings) => startProcess("java", [source("Client.java")], settings),
  },
  {
    name: "Chromium",
    missing: process.env.MESH_CHROMIUM ? undefined : "Chromium was not found",
    asksForGzip: true,
    start: startPage,
  },
];

async function startProcess(command: string, args: readonly string[], settings: Settings): Promise<RunningClient> {
  // Set a UTF-8 locale, because Java decodes environment variables with the locale's character set.
  const env = { ...process.env, ...settings, LC_ALL: "C.UTF-8", no_proxy: "127.0.0.1" };
  const child = spawn(command, args, { env, stdio: ["pipe", "pipe", "inherit"] });
  killOnExit(child);
  const closed = new Promise((resolve) => child.once("close", resolve));
  const output: string[] = [];
  let rest = "";
  // Split the lines here instead of using `linesOf`. That helper uses `readline`, which in newer versions of Node.js
  // also ends a line at U+2028.
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop()!;
    output.push(...lines);
  });
  return {
    output,
    proceed: () => void child.stdin.write("\n"),
    async stop() {
      child.kill("SIGKILL");
      await closed;
    },
  };
}

/**
 * Runs the client in a browser page. Its origin differs from the node's, so the browser also checks the CORS headers.
 */
async function startPage(settings: Settings): Promise<RunningClient> {
  const html = readFileSync(source("client.html"));
  const site = await serve((_, response) => response.setHeader("content-type", "text/html").end(html));
  onTestFinished(async () => void (await site.close()));
  const page = await openPage(site.url);
  const output: string[] = [];
  let [allowedSteps, requestedSteps] = [0, 0];
  await page.exposeFunction("say", (line: string) => void output.push(line));
  await page.exposeFunction("input", () => {
    const step = ++requestedSteps;
    return eventually("the page may go on", () => allowedSteps >= step);
  });
  await page.evaluate(`void run(${JSON.stringify(settings)})`);
  return { output, proceed: () => void allowedSteps++, stop: () => page.context().close() };
}
