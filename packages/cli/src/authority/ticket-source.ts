/**
 * Reads a command's ticket from an argument, a file or standard input. Files and standard input are safer, because a
 * ticket is a secret, and every user of the machine can see the arguments of a running command.
 */
import type { MeshError } from "@meshwork/base";
import { readTextFile, SecretFile } from "@meshwork/base/system";
import { orUsageError, usage } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";

/** Returns the given ticket, or reads the ticket from standard input if `given` is `-`. */
export function ticketOf(io: Io, given: string, option = "--ticket"): string {
  if (given !== "-") return given;
  if (io.confirm !== undefined) io.err("paste the ticket, then press Enter and Ctrl+D\n");
  return orUsageError(`${option} -`, () => readTextFile(0));
}

export const ticketInFile = (io: Io, path: string, option = "--ticket-file"): string => secretIn(option, path, io.cwd);

/** Returns the text of the file with a secret that `option` names. A file that cannot be read is a usage error. */
export function secretIn(option: string, path: string, cwd: string): string {
  try {
    return new SecretFile(option, path, cwd).text();
  } catch (error) {
    throw usage((error as MeshError).detail!);
  }
}
