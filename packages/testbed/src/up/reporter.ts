/** Reports how `mesh up` starts, runs and stops, as text for people or as JSON events for programs. */

import type { Io } from "@meshwork/cli";
import { jsonEvents, ownLines, Progress, pageAddress } from "@meshwork/cli";
import type { createColors } from "picocolors";

export interface Reporter {
  starting(nodes: number, meshes: number): void;
  started(event: {
    readonly pid: number;
    readonly consolePid: number;
    readonly url: string;
    readonly token: string;
  }): void;
  node(event: { readonly name: string; readonly pid: number; readonly bootMs: number }): void;
  waiting(live: number, missing: number): void;
  converged(live: number, elapsedMs: number): void;
  timeout(missing: readonly string[]): void;
  /**
   * `mesh up --synthetic` adds made-up members to the cluster. This method is called once the console lists all of
   * them.
   */
  synthetic(nodes: number, live: number, changedPerSecond: number, elapsedMs: number): void;
  /** Suggests commands to the user. Pass each command without the leading `mesh`. */
  tryNext(url: string, token: string, commands: readonly string[]): void;
  stopping(reason: string): void;
  stopped(elapsedMs: number): void;
  /** Output of a child process, or a warning. */
  log(line: string): void;
}

export function jsonReporter(io: Io): Reporter {
  const { emit, started, node } = jsonEvents(io);
  return {
    starting: () => {},
    started,
    node,
    waiting: () => {},
    converged: (live, elapsedMs) => emit("converged", { live, elapsedMs: Math.round(elapsedMs) }),
    timeout: (missing) => emit("timeout", { missing }),
    synthetic: (nodes, live, changedPerSecond, elapsedMs) =>
      emit("synthetic", { nodes, live, changedPerSecond, elapsedMs: Math.round(elapsedMs) }),
    tryNext: () => {},
    stopping: (reason) => io.err(`stopping (${reason})\n`),
    stopped: (elapsedMs) => io.err(`stopped in ${seconds(elapsedMs)}\n`),
    log: (line) => io.err(`${line}\n`),
  };
}

/**
 * Creates the reporter that prints text for people. `dataDirFlag` is appended to suggested commands so that they find
 * this cluster; it is empty for the default directory. `consoleFile` is the path of the file with the console's token.
 */
export function textReporter(
  io: Io,
  colours: ReturnType<typeof createColors>,
  { dataDirFlag, consoleFile }: { readonly dataDirFlag: string; readonly consoleFile: string },
): Reporter {
  const progress = new Progress(io);
  let total = 0;
  let ready = 0;
  const say = (line: string) => {
    progress.clear();
    io.out(`${line}\n`);
  };
  const nodeLine = (label: string, name: string, bootMs: number) =>
    say(`  ${label.padStart(7)}  ${name.padEnd(30)} ${colours.dim(`ready in ${bootMs.toFixed(0)} ms`)}`);
  return {
    starting: (nodes, meshes) => {
      total = nodes;
      say(`starting a console and ${nodes} nodes in ${meshes} ${meshes === 1 ? "mesh" : "meshes"}`);
    },
    started: () => {},
    node: ({ name, bootMs }) => {
      ready += 1;
      // The cluster starts with `total` nodes plus the console. Any further node was added to the running cluster, and
      // is labelled "new".
      nodeLine(ready <= total + 1 ? `${ready}/${total + 1}` : "new", name, bootMs);
      if (ready <= total) progress.update("starting…");
      else if (ready === total + 1) progress.update("waiting until every node knows every other…");
    },
    waiting: (live, missing) =>
      progress.update(`${live} live; waiting for ${missing} ${missing === 1 ? "node" : "nodes"}…`),
    converged: (live, elapsedMs) => say(colours.green(`converged: ${live} nodes live after ${seconds(elapsedMs)}`)),
    synthetic: (nodes, live, changedPerSecond, elapsedMs) =>
      say(
        colours.yellow(
          `SYNTHETIC: the console shows ${nodes} made-up members after ${seconds(elapsedMs)} ` +
            `(${live} live, itself included); ${changedPerSecond} change per second. No real nodes run.`,
        ),
      ),
    timeout: (missing) => say(colours.red(`not converged; still missing: ${missing.join(", ")}`)),
    tryNext: (url, token, commands) => {
      say(ownLines(`\n${colours.bold(pageAddress(io, url, token, consoleFile))}\n`));
      say("Try next:");
      say("  open this page in a browser; it shows all meshes live");
      // With a custom data directory, do not suggest `mesh read`, because that command finds a cluster only in the
      // default directory.
      for (const command of commands.filter((command) => dataDirFlag === "" || !command.startsWith("read ")))
        say(`  npx --no-install mesh ${command}${dataDirFlag}`);
      say(ownLines("Ctrl+C stops everything.\n"));
    },
    stopping: (reason) => say(`\nstopping (${reason}): every node leaves its mesh first…`),
    stopped: (elapsedMs) => say(`stopped all processes in ${seconds(elapsedMs)}`),
    log: (line) => progress.line(colours.dim(line)),
  };
}

const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;
