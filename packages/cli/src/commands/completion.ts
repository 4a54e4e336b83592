/**
 * `mesh completion SHELL`: prints the completion script for a shell. The script is generated from the command tree, so
 * it always matches the commands.
 */

import { Argument, type Command } from "commander";
import { type CommandContext, examples } from "../terminal/command.js";
import { ownLines } from "../terminal/plain-text.js";

const SHELLS = ["bash", "zsh", "fish"] as const;
type Shell = (typeof SHELLS)[number];

interface CommandWords {
  readonly name: string;
  readonly description: string;
  /** The names of the subcommands, such as `create` of `mesh authority`. */
  readonly subcommands: readonly string[];
  /** The options of the command and of its subcommands. */
  readonly options: readonly { readonly flag: string; readonly description: string; readonly takesValue: boolean }[];
}

export function addCompletion(program: Command, context: CommandContext): void {
  program
    .command("completion")
    .description("print a completion script for your shell")
    .addArgument(new Argument("<shell>", "the shell that you use").choices(SHELLS))
    .addHelpText(
      "after",
      examples(["source <(mesh completion bash)", "source <(mesh completion zsh)", "mesh completion fish | source"]),
    )
    .action((shell: Shell) => context.io.out(ownLines(completionScript(program, shell))));
}

function completionScript(program: Command, shell: Shell): string {
  const commands = wordsOf(program);
  return { bash, zsh, fish }[shell](commands);
}

function wordsOf(program: Command): CommandWords[] {
  return visibleCommands(program).map((command) => {
    const subcommands = visibleCommands(command);
    const options = new Map([command, ...subcommands].flatMap(optionsOf).map((option) => [option.flag, option]));
    return {
      name: command.name(),
      description: command.description(),
      subcommands: subcommands.map((subcommand) => subcommand.name()),
      options: [...options.values()],
    };
  });
}

const visibleCommands = (command: Command): Command[] => command.createHelp().visibleCommands(command);

function optionsOf(command: Command): CommandWords["options"] {
  return command
    .createHelp()
    .visibleOptions(command)
    .flatMap((option) =>
      option.long === undefined || option.long === null
        ? []
        : [{ flag: option.long, description: option.description, takesValue: option.required || option.optional }],
    );
}

function bash(commands: readonly CommandWords[]): string {
  const cases = commands.map(
    ({ name, subcommands, options }) =>
      `    ${name}) words="${[...subcommands, ...options.map(({ flag }) => flag)].join(" ")}" ;;`,
  );
  return `# mesh completion for bash. Load it with: source <(mesh completion bash)
_mesh() {
  local current="\${COMP_WORDS[COMP_CWORD]}" words=""
  if [ "$COMP_CWORD" -eq 1 ]; then
    words="${commands.map(({ name }) => name).join(" ")}"
  else
    case "\${COMP_WORDS[1]}" in
${cases.join("\n")}
    esac
  fi
  COMPREPLY=( $(compgen -W "$words" -- "$current") )
}
complete -o default -F _mesh mesh
`;
}

function zsh(commands: readonly CommandWords[]): string {
  const list = commands.map(({ name, description }) => `    ${quote(`${name}:${description.replaceAll(":", "\\:")}`)}`);
  const cases = commands.map(({ name, subcommands, options }) => {
    const first = subcommands.length === 0 ? "" : ` '1:command:(${subcommands.join(" ")})'`;
    const specs = options.map(({ flag, description, takesValue }) => {
      const text = description.replaceAll("[", "\\[").replaceAll("]", "\\]").replaceAll(":", "\\:");
      return quote(`${flag}[${text}]${takesValue ? ":value:_files" : ""}`);
    });
    return `    ${name}) _arguments ${specs.join(" ")}${first} '*:argument:_files' ;;`;
  });
  return `#compdef mesh
# mesh completion for zsh. Load it with: source <(mesh completion zsh)
_mesh() {
  local -a commands=(
${list.join("\n")}
  )
  if (( CURRENT == 2 )); then
    _describe command commands
    return
  fi
  local name="\${words[2]}"
  shift words
  (( CURRENT-- ))
  case "$name" in
${cases.join("\n")}
  esac
}
# compdef exists only after zsh's completion system has been loaded.
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }
compdef _mesh mesh
`;
}

function fish(commands: readonly CommandWords[]): string {
  const lines = commands.flatMap(({ name, description, subcommands, options }) => [
    `complete -c mesh -n __fish_use_subcommand -f -a ${name} -d ${quote(description)}`,
    ...subcommands.map((word) => `complete -c mesh -n '__fish_seen_subcommand_from ${name}' -a ${word}`),
    ...options.map(
      ({ flag, description: text, takesValue }) =>
        `complete -c mesh -n '__fish_seen_subcommand_from ${name}' -l ${flag.slice(2)}${takesValue ? " -r" : ""} -d ${quote(text)}`,
    ),
  ]);
  return `# mesh completion for fish. Load it with: mesh completion fish | source\n${lines.join("\n")}\n`;
}

/** Replaces apostrophes by typographic ones, because fish escapes an apostrophe in a quoted string differently from bash and zsh. */
function quote(text: string): string {
  return `'${text.replaceAll("'", "’")}'`;
}
