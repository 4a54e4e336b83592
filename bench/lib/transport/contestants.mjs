/**
 * Finds and starts the transport implementations that bench/transport.mjs compares. Each implementation runs as a
 * client process and a server process.
 */
import { execFileSync, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { NATIVE_LIBRARY } from "../../../scripts/lib/native-library.mjs";
import { hasCommit, RELEASED_COMMIT, RELEASED_COMMITS } from "../../../tests/kit/earlier-version.mjs";
import { killOnExit, temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { CHILD_ENV } from "../../../tests/kit/node-hosts.mjs";
import { installPeer } from "../install-peer.mjs";
import { meshworkOfCommit } from "./earlier-meshwork.mjs";

const CHILD = fileURLToPath(new URL("./child.mjs", import.meta.url));

/** Returns the available implementations by name, and a list of those that cannot run on this machine. */
export async function findContestants() {
  const found = {
    native: { kind: "meshwork", source: "meshwork", binding: "native" },
    npm: { kind: "meshwork", source: "meshwork", binding: "npm" },
  };
  const skipped = [];
  for (const commit of RELEASED_COMMITS) {
    if (!hasCommit(commit)) skipped.push({ id: commit, reason: "the repository does not contain this commit" });
    // Skip a version that cannot use the current native library. Version 0.1 (`RELEASED_COMMIT`) is exempt from this
    // check, because it used only iroh's npm package.
    else if (commit !== RELEASED_COMMIT && interfaceOf(commit) !== interfaceOf("HEAD"))
      skipped.push({ id: commit, reason: "it needs a native library of its own" });
    else
      found[commit] = {
        kind: "meshwork",
        source: await meshworkOfCommit(commit),
        ...(commit === RELEASED_COMMIT ? {} : { binding: "native", library: NATIVE_LIBRARY }),
      };
  }
  try {
    const source = installPeer("libp2p");
    found.libp2p = { kind: "libp2p", source };
    found["libp2p-requests"] = { kind: "libp2p-requests", source };
  } catch (error) {
    skipped.push({ id: "js-libp2p", reason: `npm cannot install it: ${error.message.split("\n")[0]}` });
  }
  found.tls = { kind: "tls", source: "" };
  return { found, skipped };
}

/** The version of the interface between the native library and its callers. */
function interfaceOf(commit) {
  const source = execFileSync("git", ["show", `${commit}:packages/transport/src/native/interface.ts`], {
    encoding: "utf8",
  });
  return /INTERFACE_VERSION = (\d+)/.exec(source)?.[1];
}

/** All processes of this run. */
const running = new Set();

export function stopAll() {
  for (const end of running) end.stop();
  running.clear();
}

/** Starts a server process and a client process. `env` holds additional environment variables for meshwork's nodes. */
export async function startPair({ kind, source, binding, library = binding }, env) {
  const own = { ...env, ...(library === undefined ? {} : { MESH_IROH_BINDING: library }) };
  const [server, client] = [new End(kind, source, own), new End(kind, source, own)];
  const address = await server.ask({ kind: "start", dataDir: temporaryDirectory() });
  const using = await client.ask({ kind: "start", dataDir: temporaryDirectory(), address });
  if (using?.binding !== binding) throw new Error(`a node uses the library ${using.binding}, not ${binding}`);
  return { server, client, ends: [server, client] };
}

class End {
  #child;
  /** Settles the promise of the command that the child process is running. */
  #pending = { resolve() {}, reject() {} };

  constructor(kind, source, env) {
    this.#child = fork(CHILD, [kind, source], { execArgv: [], env: { ...process.env, ...CHILD_ENV, ...env } });
    killOnExit(this.#child);
    running.add(this);
    this.#child.on("message", ({ answer }) => this.#pending.resolve(answer));
    this.#child.once("exit", (code, signal) =>
      this.#pending.reject(new Error(`a process of ${kind} ended with ${signal ?? code}`)),
    );
  }

  get pid() {
    return this.#child.pid;
  }

  ask(order) {
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      this.#child.send(order);
    });
  }

  stop() {
    if (this.#child.connected) this.#child.disconnect();
  }
}
