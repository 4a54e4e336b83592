/**
 * Saves the port and tokens of a console. `mesh console` keeps them in its node's directory, and `mesh up` in its data
 * directory. The next start uses them again, so that bookmarks, scripts and the nodes' settings stay valid. Only the
 * owner can read the file.
 */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeConsoleFile } from "../console-client/console-file.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { attempt } from "../terminal/optional.js";

/** `token` allows everything, `readToken` only reads, and `telemetryToken` only sends telemetry. */
export interface Tokens {
  readonly token: string;
  readonly readToken: string;
  readonly telemetryToken: string;
}

type Given = { readonly [K in keyof Tokens]?: Tokens[K] | undefined };

export interface Access extends Tokens {
  readonly port: number;
}

const FILE = "access.json";

/**
 * Returns undefined if the file is missing or damaged, or if another user controls it. Files of earlier versions
 * contain only the main token.
 */
export function readAccess(directory: string): (Partial<Access> & Pick<Access, "port" | "token">) | undefined {
  const path = join(directory, FILE);
  if (isOfOtherUser(path, directory)) return undefined;
  const saved = attempt(() => JSON.parse(readFileSync(path, "utf8")) as Partial<Access> | null);
  const { port, token, readToken, telemetryToken } = saved ?? {};
  if (typeof token !== "string" || !Number.isInteger(port)) return undefined;
  return {
    port: port as number,
    token,
    ...(typeof readToken === "string" && { readToken }),
    ...(typeof telemetryToken === "string" && { telemetryToken }),
  };
}

/**
 * Chooses the console's three tokens. A token from the user has priority, followed by the saved token of the last
 * start. Missing tokens are generated. If the user gives a new main token, all saved tokens are discarded.
 */
export function tokensFor(given: Given, saved: Given | undefined): Tokens {
  const last = given.token === undefined || given.token === saved?.token ? saved : undefined;
  const random = () => randomBytes(32).toString("hex");
  return {
    token: given.token ?? last?.token ?? random(),
    readToken: given.readToken ?? last?.readToken ?? random(),
    telemetryToken: given.telemetryToken ?? last?.telemetryToken ?? random(),
  };
}

export function saveAccess(directory: string, access: Access): void {
  writeConsoleFile(join(directory, FILE), access);
}
