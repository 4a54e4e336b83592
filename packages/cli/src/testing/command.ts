/** Test helpers: run a command line without a process, and start a fake console for it. */
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { MeshNode } from "@meshwork/node";
import { type MoreCommands, runCommand } from "../program.js";
import type { Io } from "../terminal/io.js";

/**
 * Commands find other files relative to the URL of the built `mesh` program in `dist`. Tests use this URL instead. It
 * lies equally deep in the checkout, so the relative path to the manual still works. The other built programs are not
 * beside it, so commands cannot start them.
 */
const BUNDLE_URL = new URL("../index.ts", import.meta.url).href;

export interface CommandRun {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/**
 * Runs a `mesh` command in this process, and returns its output and exit code. If `node` is given, the command runs
 * inside that node, but cannot use a console.
 */
export const mesh = meshWith({});

/** Returns a function like `mesh` that also knows the commands of another package. */
export function meshWith(more: Awaited<ReturnType<MoreCommands>>) {
  return (args: readonly string[], overrides: Partial<Io> = {}, node?: MeshNode): Promise<CommandRun> =>
    run(async () => more, args, overrides, node);
}

async function run(
  moreCommands: MoreCommands,
  args: readonly string[],
  overrides: Partial<Io>,
  node?: MeshNode,
): Promise<CommandRun> {
  let out = "";
  let err = "";
  const io: Io = {
    out: (text) => {
      out += text;
    },
    err: (text) => {
      err += text;
    },
    flushed: async () => {},
    readInput: async () => new Uint8Array(0),
    pid: process.pid,
    env: {},
    cwd: "/nonexistent",
    interactive: false,
    columns: undefined,
    colour: false,
    untilInterrupted: () => new AbortController().signal,
    ...overrides,
  };
  const beside = node && { node, console: () => Promise.reject(new Error("this node has no console")) };
  const exitCode = await runCommand(args, io, { bundleUrl: BUNDLE_URL, beside, moreCommands });
  return { exitCode, out, err };
}

export interface FakeConsole {
  readonly url: string;
  readonly token: string;
  /** The flags `--url … --token …` that select this console. */
  readonly flags: readonly string[];
  readonly requests: { readonly method: string; readonly path: string; readonly body: unknown }[];
  close(): Promise<void>;
}

/**
 * A handler of the fake console that writes the HTTP response itself. If it writes nothing, the request stays
 * unanswered.
 */
export type Answerer = (response: ServerResponse, path: string) => void;

/**
 * Starts a fake console. The keys of `answers` have the form `METHOD path`, without the query. Each value is a body, a
 * pair `[status, body]`, or an `Answerer`.
 */
export async function fakeConsole(answers: Readonly<Record<string, unknown>>): Promise<FakeConsole> {
  const token = "t".repeat(32);
  const requests: { method: string; path: string; body: unknown }[] = [];
  const server: Server = createServer((request, response) => {
    let text = "";
    request.on("data", (chunk) => {
      text += chunk;
    });
    request.on("end", () => {
      const method = request.method ?? "";
      const path = request.url ?? "";
      requests.push({ method, path, body: text === "" ? undefined : JSON.parse(text) });
      const answer = answers[`${method} ${path.split("?")[0]}`];
      const unknown = { code: "MESH_E_UNKNOWN_NAME", message: "no live node has this name", hint: "`mesh members`" };
      const authorised = request.headers.authorization === `Bearer ${token}`;
      const unauthorised = { code: "MESH_E_UNAUTHORIZED", message: "the token is wrong", hint: "" };
      const [status, body] = !authorised
        ? [401, unauthorised]
        : answer === undefined
          ? [404, unknown]
          : Array.isArray(answer)
            ? answer
            : [200, answer];
      if (authorised && typeof answer === "function") {
        (answer as Answerer)(response, path);
        return;
      }
      response.writeHead(status as number, { "content-type": "application/json" });
      response.end(typeof body === "string" ? body : JSON.stringify(body));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    token,
    flags: ["--url", url, "--token", token],
    requests,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
