/** The options that are shared by commands that start a console's HTTP server or start nodes. */
import { readSwitch } from "@meshwork/node";
import { type Command, Option } from "commander";
import { DEFAULT_PORT } from "../../console-server/listen-address.js";
import { LOG_FORMATS, LOG_LEVELS } from "../../process/log.js";
import { quantity } from "../../terminal/command.js";
import { usage } from "../../terminal/failure.js";
import type { Io } from "../../terminal/io.js";
import { type CommandVariable, readCommandVariable } from "../../terminal/variables.js";

/** The options that can also be set by an environment variable. */
const VARIABLES: readonly (readonly [option: string, variable: CommandVariable])[] = [
  ["port", "MESH_CONSOLE_PORT"],
  ["host", "MESH_CONSOLE_HOST"],
  ["allowRemote", "MESH_CONSOLE_REMOTE_NAMES"],
  ["maxRate", "MESH_CONSOLE_MAX_RATE"],
  ["readOnly", "MESH_CONSOLE_READ_ONLY"],
  ["chaos", "MESH_CONSOLE_CHAOS"],
  ["synthetic", "MESH_SYNTHETIC_NODES"],
];

export function withServer(command: Command, io: Io): Command {
  return command
    .hook("preAction", () => takeVariables(command, io.env))
    .option("--port <port>", "port of the console; 0 picks a free one", quantity("whole", 0, 65_535), DEFAULT_PORT)
    .option("--host <ip>", "address on which the console listens (default: 127.0.0.1)")
    .option(
      "--allow-remote <name,…>",
      "host names under which other machines may open the console (required if --host is not loopback), or the https://… origin of a proxy",
    )
    .option(
      "--max-rate <n>",
      "requests per second that the console accepts from one client (default: 200; 0: no limit)",
      quantity("whole", 0, 1_000_000),
    )
    .option("--read-only", "the console only shows the cluster and refuses all actions");
}

/** Sets each option that is missing from the command line to the value of its environment variable. */
function takeVariables(command: Command, env: Io["env"]): void {
  for (const [name, variable] of VARIABLES) {
    const option = command.options.find((each) => each.attributeName() === name);
    const text = readCommandVariable(env, variable);
    if (option === undefined || text === undefined || command.getOptionValueSource(name) === "cli") continue;
    const value = option.isBoolean() ? switchOf(variable, text) : parsed(option, variable, text);
    command.setOptionValueWithSource(name, value, "env");
  }
}

function parsed({ parseArg }: Option, variable: string, text: string): unknown {
  try {
    return parseArg === undefined ? text : parseArg(text, undefined);
  } catch (error) {
    throw usage(`${variable} is ${JSON.stringify(text)}. ${(error as Error).message}`);
  }
}

function switchOf(variable: string, text: string): boolean {
  const isOn = readSwitch(text);
  if (isOn === undefined) throw usage(`${variable} is ${JSON.stringify(text)}. It must be 0 or 1.`);
  return isOn;
}

/** `--log-level` and `--log-format`, for the commands that run nodes. */
export function withLog(command: Command): Command {
  return command
    .addOption(
      new Option(
        "--log-level <level>",
        "least severe level that nodes log to standard error (default: MESH_LOG_LEVEL)",
      ).choices(LOG_LEVELS),
    )
    .addOption(
      new Option("--log-format <format>", "format of the log (default: MESH_LOG_FORMAT)").choices(LOG_FORMATS),
    );
}
