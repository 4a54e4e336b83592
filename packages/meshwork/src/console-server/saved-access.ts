/**
 * Saves the port and tokens of a console in `access.json`, which only the file's owner can read. `mesh console` keeps
 * the file in its node's data directory, and `mesh up` in its own data directory. The next start uses the same port and
 * tokens, so that bookmarks, scripts and the nodes' settings stay valid.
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
 * Reads the console's saved port and tokens from `access.json`. Returns undefined if the file is missing or damaged, or
 * if another system user controls it. In files of earlier versions, the only token is the main one (`token`).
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
 * Chooses the console's three tokens. Each token is the one that the user has given, or else the one saved at the last
 * start, or else a new random one. If the user gives a main token (`token`) that differs from the saved one, all saved
 * tokens are discarded.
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
