/** Runs the system's tools (`ip`, `nft`, `tc`, …). The calls are synchronous, because they take milliseconds and must run in order. */
import { spawnSync } from "node:child_process";
import { MeshError } from "@meshwork/base";

const TIMEOUT_MS = 20_000;

/** Returns the standard output. Throws MESH_E_LAB_FAILED with the command and its error message. */
export function run(command: string, args: readonly string[], input?: string): string {
  const result = tryRun(command, args, input);
  if (result.ok) return result.stdout;
  throw new MeshError("MESH_E_LAB_FAILED", `${[command, ...args].join(" ")}: ${result.message}`);
}

export interface CommandResult {
  readonly ok: boolean;
  readonly stdout: string;
  /** The error message in a single line; empty if the command succeeded. */
  readonly message: string;
}

export function tryRun(command: string, args: readonly string[], input = ""): CommandResult {
  const { status, signal, error, stdout, stderr } = spawnSync(command, args, {
    encoding: "utf8",
    input,
    timeout: TIMEOUT_MS,
  });
  if (error === undefined && status === 0) return { ok: true, stdout, message: "" };
  const said = (stderr ?? "").trim().replaceAll(/\s*\n\s*/g, "; ");
  const missing = (error as NodeJS.ErrnoException | undefined)?.code === "ENOENT";
  const message = missing ? "not found" : said || error?.message || `ended with ${signal ?? status}`;
  return { ok: false, stdout: stdout ?? "", message };
}
