/** `mesh ping NAME`: measures round trips from the console's node to another one, and shows the network path and its changes. */
import { setTimeout as sleep } from "node:timers/promises";
import type { SendResult } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { EXIT } from "../terminal/failure.js";
import { duration, pathLine } from "../terminal/format.js";
import { senderOf } from "./support/sender.js";
import { rosterFor, type Titles, titlesIn } from "./support/site-names.js";

/** Every node answers this operation, whatever its type. */
const OPERATION = "mesh.ping";
const TIMEOUT_MS = 5_000;

export function addPing(program: Command, context: CommandContext): void {
  withConsole(
    program.command("ping").description("measure round trips to a node and show whether its path is direct or relayed"),
  )
    .argument(
      "<name>",
      "label, full name, node id or a unique prefix of a name or id; <mesh>.<type> for any node of that type",
    )
    .option("-c, --count <times>", "number of pings", quantity("whole", 1, 10_000), 5)
    .option(
      "-i, --interval <ms>",
      "time between two pings, in milliseconds or such as 2s",
      quantity("ms", 100, 60_000),
      1_000,
    )
    .addHelpText("after", examples(["mesh ping mesh1.compute.239dc9", "mesh ping 239dc9 -c 60 -i 500"]))
    .action(async (name: string, options: ClientOptions & { readonly count: number; readonly interval: number }) => {
      const send = senderOf(context, options);
      const times: number[] = [];
      let to = name;
      let lastPath = "";
      let titleOf: Titles | undefined;
      for (let number = 1; number <= options.count; number++) {
        if (number > 1) await sleep(options.interval);
        const body = { operation: OPERATION, timeoutMs: TIMEOUT_MS, oneWay: false };
        const result = await send(to, body).catch((error: Error) => error);
        if (result instanceof Error) {
          // Do not count a cancelled request as a lost ping. A request is cancelled if this command runs inside a leaf
          // node and the user interrupts the command.
          if ("code" in result && result.code === "MESH_E_CANCELLED") throw result;
          // Stop at an error such as a wrong name or a missing console, because the next ping would fail in the same
          // way.
          if (times.length === 0 && !isSilence(result)) throw result;
          if (options.json) printJson(context, { number, error: result.message });
          else context.io.out(`${number}  no answer: ${result.message}\n`);
          continue;
        }
        // Send all further pings to the node that answered, even if the target was a selector such as `<mesh>.<type>`.
        to = result.to ?? to;
        times.push(result.roundTripMs ?? 0);
        if (options.json) {
          printJson(context, lineOf(number, result));
          continue;
        }
        titleOf ??= await titlesIn(rosterFor(context, options));
        const path = `${titleOf(to)}, ${result.path === null ? "the console's own node" : pathLine(result.path)}`;
        context.io.out(`${number}  ${duration(result.roundTripMs)}${path === lastPath ? "" : `  ${path}`}\n`);
        lastPath = path;
      }
      if (!options.json) context.io.out(summary(times, options.count));
      if (times.length === 0) context.setExitCode(EXIT.failed);
    });
}

/** Returns whether the error means that the node exists but did not answer in time. */
const isSilence = (error: Error & { readonly code?: unknown }) =>
  error.code === "MESH_E_TIMEOUT" || error.code === "MESH_E_UNREACHABLE";

function lineOf(number: number, { to, roundTripMs, path }: SendResult) {
  return { number, to, roundTripMs, path };
}

function summary(times: readonly number[], count: number): string {
  if (times.length === 0) return `no answer to ${count} pings\n`;
  const sorted = [...times].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const median = ((sorted[Math.floor(middle)] as number) + (sorted[Math.ceil(middle)] as number)) / 2;
  return `${times.length} of ${count} answered; round trip ${duration(sorted[0] as number)} to ${duration(sorted.at(-1) as number)}, median ${duration(median)}\n`;
}
