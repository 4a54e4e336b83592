/** Finds out whether a Linux process uses glibc or musl. Each of them needs its own build of the native library. */
import { interpreterOf } from "./elf.js";

/**
 * Returns the C library of this process. The path of the executable's ELF interpreter normally identifies the library.
 * The diagnostic report of Node.js is only the fallback, because it is slow, and it crashes some programs that embed
 * Node.js.
 */
export function libcOf(executable: string): "gnu" | "musl" {
  const interpreter = readInterpreter(executable);
  const files = interpreter === "" ? loadedLibraries() : [interpreter];
  return files.some((file) => file.includes("/ld-musl-")) ? "musl" : "gnu";
}

function readInterpreter(executable: string): string {
  try {
    return interpreterOf(executable);
  } catch {
    // Return "", so that the caller identifies the C library from the list of loaded libraries instead. Reading the
    // executable fails if the permission model of Node.js forbids it, or if an upgrade has deleted the file.
    return "";
  }
}

function loadedLibraries(): readonly string[] {
  const report: { excludeNetwork?: boolean; getReport(): object } | undefined = process.report;
  if (report === undefined) return [];
  const { excludeNetwork = false } = report;
  try {
    // Without this setting, Node.js waits for a reverse DNS lookup of each open socket when it creates the diagnostic
    // report.
    report.excludeNetwork = true;
    return (report.getReport() as { sharedObjects?: string[] }).sharedObjects ?? [];
  } catch {
    // Runtimes other than Node.js may lack the diagnostic report, or require a permission to create it. With an empty
    // list, the caller assumes glibc.
    return [];
  } finally {
    report.excludeNetwork = excludeNetwork;
  }
}
