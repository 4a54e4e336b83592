/** `mesh send NAME OPERATION`: sends a request from the console's node and prints the reply, its network path and the round-trip time. */
import type { SendResult } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { bytes, duration } from "../terminal/format.js";
import { pairs } from "../terminal/table.js";
import { type BodyFlags, bodyOf } from "./support/body-flags.js";
import { senderOf } from "./support/sender.js";

export function addSend(program: Command, context: CommandContext): void {
  withConsole(
    program
      .command("send")
      .description("send a request to a node and print the reply, network path and round-trip time"),
  )
    .argument(
      "<name>",
      "label, full name, node id or a unique prefix of a name or id; <mesh>.<type> for any node of that type",
    )
    .argument("<operation>", "operation to call, e.g. ping")
    .option("--data <text>", "request body as text")
    .option("--file <path>", "file with the request body; - for standard input")
    .option(
      "--timeout <ms>",
      "time limit for request and reply, in milliseconds or such as 5s",
      quantity("ms", 1, 30_000),
      5_000,
    )
    .option("--one-way", "do not wait for a reply")
    .addHelpText(
      "after",
      examples([
        "mesh send mesh1.broker.239dc9 produce --data hello",
        "mesh send mesh2.broker fetch",
        "mesh send 239dc9 produce --file record.bin --timeout 2000 --json",
      ]),
    )
    .action(
      async (
        name: string,
        operation: string,
        options: ClientOptions & BodyFlags & { readonly timeout: number; readonly oneWay?: boolean },
      ) => {
        const body = await bodyOf(context.io, options);
        const request = {
          operation,
          timeoutMs: options.timeout,
          oneWay: options.oneWay ?? false,
          ...(typeof body === "string" && { data: body }),
          ...(typeof body === "object" && { dataBase64: Buffer.from(body).toString("base64") }),
        };
        const result = await senderOf(context, options)(name, request);
        if (options.json) printJson(context, result);
        else context.io.out(describeReply(result));
      },
    );
}

function describeReply(result: SendResult): string {
  if (result.oneWay) return `sent to ${result.to ?? "a matching node"}\n`;
  const reply = result.replyText ?? `${bytes(result.replyBytes)} of binary data (--json prints it as base64)`;
  return pairs([
    ["reply", reply === "" ? "(empty)" : reply],
    ["from", result.to ?? "-"],
    ["path", result.path === null ? "-" : `${result.path.kind} ${result.path.address}`],
    ["round trip", duration(result.roundTripMs)],
    ["trace", result.traceId ?? "-"],
  ]);
}
