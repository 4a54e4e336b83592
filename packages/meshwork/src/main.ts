/** Entry point of the `mesh` command, loaded by bin/mesh.js. */
import { cleanWarnings, hideSecrets, processIo } from "@meshwork/cli";
import { runCommand } from "./commands.js";

hideSecrets();
cleanWarnings();
const args = process.argv.slice(2);
process.exitCode = await runCommand(args, processIo(args), import.meta.url);
