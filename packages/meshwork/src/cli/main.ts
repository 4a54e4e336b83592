/** Entry point of the `mesh` command, loaded by bin/mesh.js. */
import { cleanWarnings } from "../terminal/clean-output.js";
import { hideSecrets } from "../terminal/hide-secrets.js";
import { processIo } from "../terminal/io.js";
import { runCommand } from "./program.js";

hideSecrets();
cleanWarnings();
const args = process.argv.slice(2);
process.exitCode = await runCommand(args, processIo(args), import.meta.url);
