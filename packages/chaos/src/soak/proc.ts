/** Reads a process's resource usage from /proc. Returns undefined if the process has ended or the system has no /proc. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";

export interface ProcFigures {
  /** User and system time since the process started. */
  readonly cpuMs: number;
  readonly rssBytes: number;
  /**
   * Proportional set size: shared pages are divided among the processes that use them. Unlike RSS, this figure can
   * therefore be summed over many processes.
   */
  readonly pssBytes: number;
  /**
   * The number of open file descriptors. TCP connections are excluded, because the telemetry exporter opens and closes
   * them as needed.
   */
  readonly fileDescriptors: number;
  readonly tcpConnections: number;
  readonly threads: number;
}

/** /proc counts CPU time in ticks. A second has 100 ticks (USER_HZ) on every architecture that Node.js supports. */
const TICK_MS = 10;

export function readProc(pid: number): ProcFigures | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const memory = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
    const kilobytes = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, "m").exec(memory)?.[1]);
    const figures = {
      cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS,
      rssBytes: kilobytes("Rss") * 1_024,
      pssBytes: kilobytes("Pss") * 1_024,
      ...readDescriptors(pid),
      threads: Number(fields[17]),
    };
    return Object.values(figures).every(Number.isFinite) ? figures : undefined;
  } catch {
    return undefined;
  }
}

function readDescriptors(pid: number): Pick<ProcFigures, "fileDescriptors" | "tcpConnections"> {
  const connected = connectedInodes(pid);
  const directory = `/proc/${pid}/fd`;
  let tcpConnections = 0;
  const descriptors = readdirSync(directory);
  for (const descriptor of descriptors) {
    const inode = /^socket:\[(\d+)\]$/.exec(linkOf(join(directory, descriptor)))?.[1];
    if (inode !== undefined && connected.has(inode)) tcpConnections += 1;
  }
  return { fileDescriptors: descriptors.length - tcpConnections, tcpConnections };
}

/**
 * Reads a symbolic link in /proc. Returns an empty string on failure, because the descriptor may have been closed
 * meanwhile.
 */
function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}

const LISTENING = "0A";

/**
 * Returns the inodes of the connected TCP sockets that the process `pid` may hold. They are the tenth field of
 * /proc/net/tcp (proc(5)); listening sockets are skipped. If `pid` is in another network namespace than this process,
 * the tables of both namespaces are read. That is needed for a console on a virtual host, because the launcher passes
 * it connections from this process's namespace.
 */
function connectedInodes(pid: number): Set<string> {
  const isElsewhere = linkOf(`/proc/${pid}/ns/net`) !== linkOf("/proc/self/ns/net");
  const tables = [`${pid}`, ...(isElsewhere ? ["self"] : [])].flatMap((of) => [`${of}/net/tcp`, `${of}/net/tcp6`]);
  const inodes = new Set<string>();
  for (const table of tables) {
    for (const line of readFileSync(`/proc/${table}`, "utf8").split("\n").slice(1)) {
      const fields = line.trim().split(/\s+/);
      const inode = fields[9];
      if (inode !== undefined && fields[3] !== LISTENING) inodes.add(inode);
    }
  }
  return inodes;
}
