/**
 * Normalises the names and paths on the command line, and remarks on doubtful spans and sizes. The placeholder of an
 * option or argument determines the kind of its value, as in `--mesh <mesh>` and `--data-dir <path>`.
 */
import { type Quantity, remarkOn } from "@meshwork/base";
import { userPath } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import { isKafkaName, KAFKA_MARK, toName, typedTopicOf } from "@meshwork/protocol";
import { Argument, type Command, type Option } from "commander";

const READERS: readonly (readonly [placeholder: RegExp, read: (text: string) => string])[] = [
  [/^(?:mesh|type|name|operation|id|node id|name-or-id|fault)$|^(?:name|state|type=count),\u2026$/, toName],
  [/^(?:path|dir|file|report)$/, userPath],
];

const QUANTITIES: readonly (readonly [placeholder: RegExp, kind: Quantity])[] = [
  [/^(?:time|ms|seconds|days|filter=time)$/, "time"],
  [/^(?:size|bytes)$/, "bytes"],
];

/** These commands use the topics of publish and subscribe, which Kafka's clients do not see. */
const WITHOUT_KAFKA = ["publish", "subscribe"];

/**
 * Makes the command and all its subcommands normalise the names and paths that the user types. `note` is told of a
 * topic that may have been meant as one of Kafka's.
 */
export function readAsTyped(command: Command, note?: (line: string) => void): void {
  for (const part of [...command.options, ...command.registeredArguments]) {
    const placeholder = placeholderOf(part);
    const read =
      placeholder === "topic"
        ? topicReaderOf(part, WITHOUT_KAFKA.includes(command.name()) ? undefined : note)
        : READERS.find(([pattern]) => pattern.test(placeholder))?.[1];
    if (read !== undefined) takeFirst(part, read);
  }
  for (const each of command.commands) readAsTyped(each, note);
}

/** Makes the flags of the command and its subcommands tell `note` how they read a doubtful value, such as `6M`. */
export function remarkOnQuantities(command: Command, note: (line: string) => void): void {
  for (const option of command.options) {
    // The topics of `--keep` carry limits, as in `sales=30d`.
    const placeholder = option.long === "--keep" ? "time" : placeholderOf(option);
    const [, kind] = QUANTITIES.find(([pattern]) => pattern.test(placeholder)) ?? [];
    if (kind === undefined) continue;
    takeFirst(option, (text) => {
      const remark = remarkOn(kind, text);
      if (remark !== undefined) note(`${option.long}: ${remark}`);
      return text;
    });
  }
  for (const each of command.commands) remarkOnQuantities(each, note);
}

const placeholderOf = (part: Option | Argument): string =>
  part instanceof Argument ? part.name() : (/[<[]([^>\]]+)/.exec(part.flags)?.[1] ?? "");

function topicReaderOf(part: Option | Argument, note?: (line: string) => void): (text: string) => string {
  if (part.name() === "keep") return (text) => readVariable({ MESH_KEEP: text }, "MESH_KEEP") ?? "";
  const read = (typed: string): string => {
    const topic = typedTopicOf(typed);
    if (typed.startsWith(KAFKA_MARK)) return topic;
    if (topic !== typed && isKafkaName(typed))
      note?.(`${typed} is read as ${toName(typed)}; for Kafka's topic, write ${KAFKA_MARK}${typed} or ${topic}\n`);
    return typed;
  };
  return (text) => toName(text.replace(/[^,\s]+/g, read));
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
