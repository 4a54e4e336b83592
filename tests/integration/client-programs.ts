/**
 * Runs the example program from examples/clients that appends a delivery event for each order. The program exists in
 * several languages, each with an HTTP client of that language.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { ROOT } from "../kit/manual.js";

const has = (program: string) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0;

export interface Language {
  readonly name: string;
  readonly file: string;
  readonly needs: () => string | undefined;
  /** Returns the command line that runs the given source file. */
  readonly command: (file: string) => readonly string[];
}

export const python: Language = {
  name: "Python",
  file: "delivery.py",
  needs: () => (has("python3") ? undefined : "Python 3 was not found"),
  command: (file) => ["python3", "-u", file],
};

export const go: Language = {
  name: "Go",
  file: "delivery.go",
  needs: () => (has("go") ? undefined : "Go was not found (https://go.dev/dl)"),
  command: (file) => {
    const program = file.replace(".go", "");
    const { status, stderr } = spawnSync("go", ["build", "-o", program, file], { encoding: "utf8" });
    if (status !== 0) throw new Error(stderr);
    return [program];
  },
};

export const curl: Language = {
  name: "curl",
  file: "delivery.sh",
  needs: () => (has("curl") && has("jq") ? undefined : "curl or jq was not found (apt-get install curl jq)"),
  command: (file) => ["bash", file],
};

/** Returns the path of a copy of an example. The copy uses the node at `url`, and `change` may edit its source. */
export function exampleFor(url: string, name: string, change = (source: string) => source): string {
  const file = join(temporaryDirectory(), name);
  const source = readFileSync(join(ROOT, "examples/clients", name), "utf8");
  writeFileSync(file, change(source).replaceAll("127.0.0.1:7400", new URL(url).host));
  return file;
}

/** Runs the example program, which appends a delivery event for each order. */
export class DeliveryProgram {
  readonly #command: readonly string[];
  readonly #token: string;
  #child: ChildProcess | undefined;

  constructor(language: Language, url: string, token: string) {
    this.#command = language.command(exampleFor(url, language.file));
    this.#token = token;
  }

  start(): void {
    const [program, ...args] = this.#command;
    // Start a process group, so that killing a shell also kills its children.
    const options = { env: { ...process.env, TOKEN: this.#token }, stdio: "ignore", detached: true } as const;
    this.#child = spawn(program!, args, options);
    killOnExit(this.#child);
  }

  async kill(): Promise<void> {
    const ended = once(this.#child!, "exit");
    process.kill(-this.#child!.pid!, "SIGKILL");
    await ended;
  }
}

/** All events of a topic that the node has now. */
export async function eventsOf(url: string, token: string): Promise<{ id: string; text: string }[]> {
  const response = await fetch(`${url}?live=0`, { headers: { authorization: `Bearer ${token}` } });
  if (response.status !== 200) throw new Error(await response.text());
  const lines = (await response.text()).split("\n").filter((line) => line !== "");
  return lines.map((line) => JSON.parse(line));
}

/** Returns the ids of all orders and the ids of the delivered orders, both sorted alphabetically. */
export async function deliveries(url: string, token: string): Promise<{ orders: string[]; delivered: string[] }> {
  const orders = await eventsOf(`${url}/topics/orders`, token);
  const delivered = await eventsOf(`${url}/topics/delivered`, token);
  return {
    orders: orders.map(({ id }) => id).sort(),
    delivered: delivered.map(({ text }) => JSON.parse(text).order).sort(),
  };
}

/** Sends one append request with an idempotency key, and returns whether the node has stored it. Callers retry it. */
export async function store(url: string, token: string, name: string, body: string, type = "application/json") {
  const headers = { authorization: `Bearer ${token}`, "idempotency-key": name, "content-type": type };
  return (await fetch(url, { method: "POST", headers, body })).status === 201;
}
