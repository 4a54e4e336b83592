/** Tells the user how to put the settings of a restored node back, and how to start it. */
import { existsSync, lstatSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { attempt } from "@meshwork/base";
import { SITES_TOPIC } from "@meshwork/protocol";
import { entriesOf } from "../control/node-directories.js";
import { unitOf } from "../init/services.js";
import { type About, relativeToRoot } from "./format.js";
import { SETTINGS_FOLDER } from "./restored-directory.js";

export interface NextSteps {
  readonly notes: readonly string[];
  /** Commands for a POSIX shell. They replace no file. */
  readonly commands: readonly string[];
}

const OLD_CLIENTS =
  "The clients are those of the backup. Repeat each `mesh client add` and `mesh client remove` that you have run since.";
const OLD_ROSTER =
  "Unless another keeper has the roster, `mesh complete` overlooks the sites that have joined since the backup. Start them once, and repeat each later `mesh sites expect`.";
const OLD_TOPICS =
  "If you have deleted a topic since the backup, its events can come back. Before you start the node, see docs/how-to/backup.md#a-topic-that-was-deleted-since.";

const quoted = (word: string): string => (/^[\w@+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
const command = (...words: string[]): string => words.map(quoted).join(" ");

export function nextSteps(about: About, directory: string): NextSteps {
  const { config, service, consoleDir, link } = about;
  const copyOf = (path: string) => join(directory, SETTINGS_FOLDER, relativeToRoot(path));
  const saved = about.settings.filter(({ path }) => existsSync(copyOf(path)));
  const missing = saved.filter(({ path }) => !existsSync(path));
  const differing = saved.filter(
    ({ path }) => existsSync(path) && attempt(() => readFileSync(path).equals(readFileSync(copyOf(path)))) !== true,
  );
  const topics = join(directory, "topics");
  const hasRoster = entriesOf(topics).some(({ name }) => existsSync(join(topics, name, SITES_TOPIC)));
  const notes = [
    ...(existsSync(join(directory, "clients.json")) ? [OLD_CLIENTS] : []),
    ...(hasRoster ? [OLD_ROSTER] : []),
    // Only a mesh with an authority has rules, and only a rule deletes a topic.
    ...(existsSync(topics) && existsSync(join(directory, "membership.json")) ? [OLD_TOPICS] : []),
    ...(saved.length > 0 ? [`The saved settings are in ${join(directory, SETTINGS_FOLDER)}.`] : []),
    ...differing.map(({ path }) => `${path} differs from its saved copy, and stays as it is.`),
  ];
  const lacksLink = config !== undefined && link !== undefined && attempt(() => lstatSync(link)) === undefined;
  const folders = [...missing.map(({ path }) => path), ...(lacksLink ? [link] : [])].map((path) => dirname(path));
  const newFolders = [...new Set(folders)].filter((folder) => !existsSync(folder));
  const commands = [
    ...(newFolders.length > 0 ? [command("mkdir", "-p", ...newFolders)] : []),
    ...missing.map(({ path, mode }) => command("install", "-m", (mode & 0o644).toString(8), copyOf(path), path)),
    ...(lacksLink ? [command("ln", "-s", config, link)] : []),
  ];
  // The folder may hold the authority's key, which the node's user must not keep.
  const folder = join(directory, SETTINGS_FOLDER);
  const cleanUp = existsSync(folder) && differing.length === 0 ? [command("rm", "-r", folder)] : [];
  if (differing.length > 0) notes.push("Move the saved settings out of the data directory before you start the node.");
  if (service === undefined) {
    const hasFlags = existsSync(join(directory, "last-start.json"));
    if (!hasFlags && config === undefined)
      return {
        notes: [...notes, `Start the node's program with ${directory} as its dataDir.`],
        commands: [...commands, ...cleanUp],
      };
    const start = command(
      "mesh",
      "node",
      ...(config === undefined ? [] : ["--config", config]),
      "--data-dir",
      directory,
    );
    return { notes, commands: [...commands, ...cleanUp, start] };
  }
  const home = about.dataDir.replace("/var/lib/private/", "/var/lib/");
  if (directory.replace("/var/lib/private/", "/var/lib/") !== home)
    return {
      notes: [...notes, `This node ran as a service. To put the service back, restore it into ${home}.`],
      commands: [],
    };
  const units = [unitOf("meshwork", service)];
  if (consoleDir !== undefined) {
    units.push(unitOf("meshwork-console", service));
    // systemd has made the console's directory a link into `private`, unless this is a new machine.
    const isLink = attempt(() => lstatSync(consoleDir))?.isSymbolicLink();
    const target = isLink ? consoleDir.replace("/var/lib/", "/var/lib/private/") : consoleDir;
    if (existsSync(copyOf(consoleDir)) && entriesOf(target).length === 0)
      commands.push(command("mv", "-T", copyOf(consoleDir), target));
  }
  return {
    notes,
    commands: [...commands, ...cleanUp, "systemctl daemon-reload", command("systemctl", "enable", "--now", ...units)],
  };
}
