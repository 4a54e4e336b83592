/**
 * Prepares an archive for tests. Nodes of a closed mesh archive a topic in a directory, and the tests then use the
 * archive without those nodes and their disks.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { type MeshNode, type NodeOptions, startNode } from "meshwork";
import { temporaryDirectory } from "../kit/leftovers.mjs";

export interface ArchivedShop {
  readonly home: string;
  readonly bucket: string;
  readonly authority: string;
  /**
   * The events of the topic `sales`. Three tills wrote two events each, and each till's events are in a separate
   * archive object.
   */
  readonly sales: readonly string[];
}

export const startInShop = (options: NodeOptions): Promise<MeshNode> =>
  startNode({ mesh: "shop", type: "office", dataDir: temporaryDirectory(), sharedProcess: true, ...options });

export async function archivedShop(): Promise<ArchivedShop> {
  const home = temporaryDirectory();
  const [bucket, authority] = [join(home, "bucket"), join(home, "shop.authority")];
  mkdirSync(bucket);
  Authority.create(authority, "shop", "closed");
  const sales: string[] = [];
  for (const day of [1, 2, 3]) {
    const office = await startInShop({ authority, archive: { url: bucket }, keep: { sales: { archive: true } } });
    const till = await startInShop({ type: "till", ticket: office.admission.invite({ type: "till" }) });
    const sold = [`tea ${day}`, `cake ${day}`];
    await till.appendAll("sales", sold, { copies: 1, timeoutMs: 120_000 });
    sales.push(...sold);
    await till.close();
    await office.close();
  }
  return { home, bucket, authority, sales };
}
