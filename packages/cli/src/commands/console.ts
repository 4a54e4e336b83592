/**
 * `mesh console`: starts a console for meshes that already run, for example on other hosts. The console is implemented
 * in ../console-server.
 */

import { once } from "node:events";
import { join } from "node:path";
import { runtimeOf } from "@meshwork/node/parts";
import type { Command } from "commander";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { jsonEvents } from "../console-server/json-events.js";
import { pageAddress, secureUrl } from "../console-server/listen-address.js";
import { type ConsoleFlags, resolveOpenOptions } from "../console-server/open-options.js";
import { withServer } from "../console-server/server-flags.js";
import { serviceManager } from "../process/service-manager.js";
import { type CommandContext, collect, examples, jsonOption } from "../terminal/command.js";
import { withMeshFlags } from "../terminal/mesh-flags.js";
import { printedProblems } from "../terminal/printed-problems.js";
import { pairs } from "../terminal/table.js";

/** The console warns if it has found no other node after this time. Seeds usually answer within a second. */
const LONELY_AFTER_MS = 10_000;

export function addConsole(program: Command, context: CommandContext): void {
  const command = withServer(
    withMeshFlags(program.command("console"), "this node")
      .description("start a console (page and API) for meshes that already run; Ctrl+C stops only the console")
      .option(
        "--mesh <mesh>",
        "mesh to join; repeat it to observe further meshes (default: MESH_ID, MESH_OBSERVE, then the meshes of a node that runs here)",
        collect,
      )
      .option(
        "--seed <seed>",
        "node to join through: <node id>@<ip:port>, as printed by `mesh seed`; give at least one for each mesh (default: MESH_SEED_NODES, then the nodes of closed meshes that run here)",
        collect,
      )
      .option("--bind <ip:port>", "address on which the console's node listens; required for meshes on other hosts"),
    context.io,
  ).option(
    "--data-dir <path>",
    "directory for console.json, and for the console's identity, port and token",
    DEFAULT_DATA_DIR,
  );
  command
    .option(
      "--token <token>",
      "token that clients need (default: MESH_CONSOLE_TOKEN, then the token of the last start)",
    )
    .option("--token-file <path>", "file that contains the token")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examples([
        "mesh console",
        "mesh console --mesh mesh1 --seed 3b6a…@127.0.0.1:4711",
        "mesh console --mesh mesh1 --mesh mesh2 --seed 3b6a…@192.0.2.10:4711,9f02…@192.0.2.11:4711 --bind 192.0.2.20:0",
      ]),
    )
    .action(async (flags: ConsoleFlags & { readonly json?: boolean }) => {
      const { io, colours } = context;
      const options = resolveOpenOptions(flags, io, context.node);
      // Turn off Rust backtraces, because the native library would otherwise capture one for every invalid signature.
      // Also default to a single worker thread in that library, which is enough for the sockets of one node.
      delete process.env.RUST_BACKTRACE;
      process.env.TOKIO_WORKER_THREADS ??= "1";
      // Import the server on demand, because no other command needs it.
      const [{ openConsole }, { exitOnNodeFailure, onShutdown }] = await Promise.all([
        import("../console-server/open-console.js"),
        import("../process/shutdown.js"),
      ]);
      const isOwn = context.node === undefined;
      const { node, url, token, close } = await openConsole(options, {
        env: io.env,
        bundleUrl: context.bundleUrl,
        node: context.node,
        ...(isOwn && { onOpening: onShutdown }),
      });
      if (isOwn) void exitOnNodeFailure(node);
      const problems = printedProblems(io);
      if (isOwn) runtimeOf(node).host.problems.include(problems);
      serviceManager(io.env, problems).ready(url);
      // Listen for signals before printing the console's address, because a script may send a signal as soon as it sees
      // the address.
      const ended = isOwn ? [] : [once(io.untilInterrupted(), "abort")];
      const { name, seed, bootMs } = node;
      if (flags.json) {
        const reporter = jsonEvents(io);
        reporter.started({ pid: io.pid, consolePid: process.pid, url, token });
        reporter.node({ name, pid: process.pid, bootMs });
      } else {
        const pageUrl = options.tls === undefined ? url : secureUrl(options.address, url);
        io.out(
          pairs([
            ["page", colours.bold(pageAddress(io, pageUrl, token, join(options.dataDir, "console.json")))],
            ["name", name],
            ["seed", seed],
          ]),
        );
        io.err("press Ctrl+C to end the console; the nodes keep running\n");
      }
      const timer = setTimeout(() => {
        for (const mesh of options.meshes.filter((mesh) => node.neighbors(mesh).length === 0))
          io.err(`${mesh}: no node found yet; the console needs a --seed that runs in this mesh\n`);
      }, LONELY_AFTER_MS);
      await Promise.race([node.closed, ...ended]);
      clearTimeout(timer);
      if (!isOwn) await close("the command has ended");
    });
}
