/**
 * Normalises the names and paths on the command line. The placeholder of an option or argument determines whether its
 * value is a name or a path, as in `--mesh <mesh>` and `--data-dir <path>`.
 */
import { userPath } from "@meshwork/node";
import { toName } from "@meshwork/protocol";
import { Argument, type Command, type Option } from "commander";

const READERS: readonly (readonly [placeholder: RegExp, read: (text: string) => string])[] = [
  [/^(?:mesh|type|name|topic|operation|id|node id|name-or-id|fault)$|^(?:name|state|type=count),…$/, toName],
  [/^(?:path|dir|file|report)$/, userPath],
];

/** Makes the command and all its subcommands normalise the names and paths that the user types. */
export function readAsTyped(command: Command): void {
  for (const part of [...command.options, ...command.registeredArguments]) {
    const placeholder = part instanceof Argument ? part.name() : (/[<[]([^>\]]+)/.exec(part.flags)?.[1] ?? "");
    const read = READERS.find(([pattern]) => pattern.test(placeholder))?.[1];
    if (read !== undefined) takeFirst(part, read);
  }
  for (const each of command.commands) readAsTyped(each);
}

/** Runs `read` on the value first, and passes the result to the existing parser of the option or argument. */
function takeFirst(part: Option | Argument, read: (text: string) => string): void {
  const parse = part.parseArg;
  const isList = part.variadic && parse === undefined;
  part.argParser((text: string, previous: unknown) => {
    const value = read(text);
    if (isList) return [...((previous as string[] | undefined) ?? []), value];
    return parse === undefined ? value : parse(value, previous as never);
  });
}
