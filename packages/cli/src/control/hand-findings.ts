/**
 * Hands the findings of `mesh check` and `mesh archive check` to the node of a data directory. A running node
 * repairs them at once. Otherwise they are stored in the directory, and the node repairs them after its next start.
 */
import { chownSync, statSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "@meshwork/base";
import { type Finding, FindingsFile, type Remains } from "@meshwork/events";
import { NodeFolder } from "@meshwork/log";
import type { Io } from "../terminal/io.js";
import { ownLines, plainText } from "../terminal/plain-text.js";
import { type FromNode, write } from "./messages.js";
import { isInUse } from "./node-directories.js";
import { findNode } from "./running-nodes.js";

export type HandOver =
  | { readonly to: "node"; readonly node: string; readonly remains: readonly Remains[] }
  | { readonly to: "file"; readonly dataDir: string }
  | { readonly to: "nobody"; readonly error: string };

export async function handFindings(io: Io, dataDir: string, findings: readonly Finding[]): Promise<HandOver> {
  const repaired = await askToRepair(io, dataDir, findings).catch(() => undefined);
  if (repaired !== undefined) return repaired;
  try {
    new FindingsFile(new NodeFolder(dataDir)).add(findings);
  } catch (error) {
    return { to: "nobody", error: (error as Error).message };
  }
  // Under `sudo`, the file has to belong to the node's user.
  const { uid, gid } = statSync(dataDir);
  attempt(() => chownSync(join(dataDir, "findings"), uid, gid));
  return { to: "file", dataDir };
}

/** Rejects if no node runs. Resolves with undefined if the node ends, or is of an earlier version. */
async function askToRepair(io: Io, dataDir: string, findings: readonly Finding[]): Promise<HandOver | undefined> {
  const { socket, messages, greeting } = (await findNode(io, { node: dataDir }))!;
  try {
    if (!greeting.repairs) return undefined;
    write(socket, { findings });
    for await (const message of messages as AsyncGenerator<FromNode>)
      if (message.kind === "repaired") return { to: "node", node: greeting.name, remains: message.remains };
    return undefined;
  } finally {
    socket.destroy();
  }
}

export const isRepaired = (handOver: HandOver): boolean =>
  handOver.to === "node" &&
  handOver.remains.length > 0 &&
  handOver.remains.every(
    ({ events, passes, objects, error }) => error === undefined && events + passes + objects === 0,
  );

/** Returns the lines that tell the operator what has become of the findings. */
export function describeHandOver(handOver: HandOver): string {
  if (handOver.to === "nobody") return `the findings cannot be stored for the node: ${handOver.error}\n`;
  if (handOver.to === "file") {
    const when = isInUse(handOver.dataDir) ? "within seconds, or after its upgrade" : "after its next start";
    return `the findings are stored in ${handOver.dataDir}, and its node repairs what it can ${when}\n`;
  }
  const lines = handOver.remains.map(({ topic, error, ...counts }) => {
    if (error !== undefined) return `${handOver.node} cannot check ${topic}: ${error}`;
    const lacking = Object.entries(counts).flatMap(([what, count]) => (count > 0 ? `${what}: ${count}` : []));
    if (lacking.length === 0) return `${handOver.node} has repaired ${topic}`;
    return `${handOver.node} has the findings, and goes on asking other nodes for what ${topic} lacks (${lacking.join(", ")})`;
  });
  return lines.map((line) => ownLines(`${plainText(line)}\n`)).join("");
}
