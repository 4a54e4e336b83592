/**
 * `<data-dir>/console.json` contains the URL and tokens of the console. The file is written atomically, and only its
 * owner can read it. The launcher removes the file when the cluster stops. If the launcher crashes, its watchdog
 * process removes the file.
 */
import { rmSync } from "node:fs";
import { MeshError } from "@meshwork/base";
import { smallFileAt } from "@meshwork/log";
import { type ProcessMark, parseMark } from "@meshwork/telemetry/process";

/** The content of `console.json`. The inherited `pid` and `start` identify the launcher's process. */
export interface ConsoleFile extends ProcessMark {
  /** The console's URL, such as `http://127.0.0.1:<port>`. */
  readonly url: string;
  readonly token: string;
  /** The token for read-only access. Files written by earlier versions of meshwork lack this field. */
  readonly readToken?: string;
  readonly telemetryToken?: string;
}

export function writeConsoleFile(path: string, file: ConsoleFile): void {
  try {
    smallFileAt(path, "console-address").write(file);
  } catch (error) {
    throw new MeshError("MESH_E_DATA_DIR", `${path}: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns undefined if there is no file. Throws MESH_E_NO_CONSOLE if the file cannot be read or is damaged. */
export function readConsoleFile(path: string): ConsoleFile | undefined {
  try {
    return smallFileAt(path, "console-address").read(parse);
  } catch (cause) {
    const isDamaged = cause instanceof MeshError;
    const why = isDamaged ? `${path} is not a console file` : `${path}: ${(cause as Error).message}`;
    throw new MeshError("MESH_E_NO_CONSOLE", why, { cause });
  }
}

/**
 * Removes `console.json`, but only if it still contains this token. Otherwise a launcher that started later has
 * replaced the file, and still needs it.
 */
export function removeConsoleFile(path: string, token: string): void {
  try {
    if (readConsoleFile(path)?.token === token) rmSync(path, { force: true });
  } catch {
    // Leave an unreadable file alone, because this launcher cannot have written it.
  }
}

function parse(file: Partial<ConsoleFile>): ConsoleFile {
  const { url, token, telemetryToken } = file;
  const launcher = parseMark(file);
  if (typeof url !== "string" || !URL.canParse(url) || typeof token !== "string" || launcher === undefined)
    throw new Error("it lacks a field");
  const own = typeof telemetryToken === "string" ? { telemetryToken } : {};
  return { url: url.replace(/\/+$/, ""), token, ...launcher, ...own };
}
