/**
 * All commands of `mesh`. The built file is `dist/commands.js`. Running nodes load that file to run a command, also
 * nodes of earlier versions after an upgrade, so the parameters of `runCommand` must not change.
 */
import {
  type Beside,
  type Io,
  type MoreCommands,
  commandReference as referenceWith,
  runCommand as runWith,
} from "@meshwork/cli";

const moreCommands: MoreCommands = async () => (await import("@meshwork/testbed")).TESTBED_COMMANDS;

export const runCommand = (args: readonly string[], io: Io, bundleUrl: string, beside?: Beside): Promise<number> =>
  runWith(args, io, { bundleUrl, beside, moreCommands });

export const commandReference = (): ReturnType<typeof referenceWith> => referenceWith(moreCommands);
