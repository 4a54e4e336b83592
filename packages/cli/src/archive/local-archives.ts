/** Finds the topics that the nodes on this machine have archived, and runs `mesh archive forget`. */
import { join, resolve } from "node:path";
import { attempt } from "@meshwork/base";
import { forgetArchive, hasArchived } from "@meshwork/events";
import { type Folder, NodeFolder } from "@meshwork/log";
import { readVariable } from "@meshwork/node/parts";
import { keptWith } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { entriesOf, subdirectories } from "../control/node-directories.js";
import { readConfigFile } from "../settings/config-file.js";
import { mergeSettings, withSettings } from "../settings/settings.js";
import { agreed } from "../terminal/agreement.js";
import { type CommandContext, printJson } from "../terminal/command.js";
import { undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";

export interface LocalArchive {
  readonly dataDir: string;
  readonly mesh: string;
  readonly topic: string;
  readonly folder: Folder;
}

/** Searches `dataDir`. Without it, searches the data directories that a node started here would use. */
export function localArchives(io: Io, dataDir?: string): LocalArchive[] {
  return (dataDir === undefined ? dataDirsHere(io) : [resolve(io.cwd, dataDir)]).flatMap((dataDir) =>
    foldersIn(join(dataDir, "topics")).flatMap((mesh) => {
      const realm = join(dataDir, "topics", mesh);
      // The folder of a linked mesh, such as `@acme`, holds further topics.
      const topics = foldersIn(realm).flatMap((name) =>
        name.startsWith("@") ? foldersIn(join(realm, name)).map((topic) => `${name}/${topic}`) : name,
      );
      const all = topics.map((topic) => ({ dataDir, mesh, topic, folder: new NodeFolder(join(realm, topic)) }));
      return all.filter(({ folder }) => hasArchived(folder));
    }),
  );
}

const foldersIn = (path: string): string[] => entriesOf(path).flatMap((each) => (each.isDirectory() ? each.name : []));

function dataDirsHere({ cwd, env }: Io): string[] {
  const file = attempt(() => readConfigFile(cwd, readVariable(env, "MESH_CONFIG"), () => {}));
  const settings = attempt(() => withSettings({}, mergeSettings({ flags: {}, env, cwd, file, remembered: {} })));
  const given = settings?.MESH_DATA_DIR;
  return given === undefined
    ? subdirectories(resolve(file?.directory ?? cwd, DEFAULT_DATA_DIR))
    : [resolve(cwd, given)];
}

export interface ForgetFlags {
  readonly mesh?: string;
  readonly dataDir?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** Lets a node delete a topic's events without its archive. A running node notices that within ten seconds. */
export async function runForget(context: CommandContext, topic: string, flags: ForgetFlags): Promise<void> {
  const { io } = context;
  const isMeant = (name: string | undefined): boolean =>
    name !== undefined && (name === topic || isMeant(keptWith(name)));
  const found = localArchives(io, flags.dataDir).filter(
    (each) => isMeant(each.topic) && each.mesh === (flags.mesh ?? each.mesh),
  );
  const [dataDir, other] = new Set(found.map((each) => each.dataDir));
  if (dataDir === undefined)
    throw undecided(`no node here has archived ${topic}`, "add --data-dir with the directory of the keeper");
  if (other !== undefined) throw undecided(`${dataDir} and ${other} have both archived ${topic}`, "add --data-dir");
  const topics = found.map((each) => each.topic);
  const consequence = `While the node of ${dataDir} runs without the archive, its limits will delete events of ${topics.join(", ")} for good, even those that are not archived. The archive itself stays as it is.`;
  if (!flags.yes && !(await agreed(context, consequence, "Forget the archive?", "add --yes to forget it"))) return;
  for (const { folder } of found) forgetArchive(folder);
  if (flags.json) printJson(context, { dataDir, topics });
  else io.out(`${consequence}\n`);
}
