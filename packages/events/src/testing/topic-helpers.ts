/** Helpers for tests of topics on a virtual mesh. */
import { boundPlaceOf, ignoreMissing } from "@meshwork/log";
import type { ReadTopicOptions } from "../api/types.js";
import type { VirtualMesh } from "./virtual-mesh.js";
import type { VirtualNode } from "./virtual-node.js";

/** Reads the events that the topic has now through `node`, and returns their bodies as strings. */
export async function textsOf(node: VirtualNode, topic: string, options: ReadTopicOptions = {}): Promise<string[]> {
  const texts: string[] = [];
  for await (const event of node.read(topic, { live: false, ...options })) texts.push(event.text());
  return texts;
}

/** Repeats a check on virtual time until it passes. If it never passes, this rejects with its last error. */
export async function eventually(mesh: VirtualMesh, check: () => unknown, timeoutMs = 110_000): Promise<void> {
  for (const endMs = mesh.clock.nowMs() + timeoutMs; ; await mesh.sleep(100)) {
    try {
      return void (await check());
    } catch (error) {
      if (mesh.clock.nowMs() > endMs) throw error;
    }
  }
}

/** Resolves when each of these nodes has the current entries of all the others in its directory. */
export function listEachOther(mesh: VirtualMesh, ...nodes: readonly VirtualNode[]): Promise<void> {
  const listsAll = ({ members }: VirtualNode) => nodes.every(({ id, entry }) => members.byId(id) === entry);
  return mesh.until(() => nodes.every(listsAll));
}

/** Returns the name of the folder that holds a topic's log on a virtual drive. */
export const folderOfTopic = (topic: string): string => `topics/shop/${topic}`;

/** Flips a bit wherever this text occurs in a machine's log of the topic. */
export async function damageText(mesh: VirtualMesh, name: string, topic: string, text: string): Promise<void> {
  const disk = mesh.machine(name).drive.diskAt(folderOfTopic(topic));
  for (const file of (await disk.list()).filter((each) => each.endsWith(".log"))) {
    const bytes = Buffer.from(disk.bytesOf(file));
    for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) disk.damage(file, at);
  }
}

/** Copies the files of a topic from the drive of a machine that is switched off. */
export async function backUp(mesh: VirtualMesh, name: string, topic: string): Promise<Map<string, Uint8Array>> {
  const disk = mesh.machine(name).drive.diskAt(folderOfTopic(topic));
  return new Map((await disk.list()).map((file) => [file, Buffer.from(disk.bytesOf(file))]));
}

/** Replaces the files of a topic with a backup. An empty backup stands for a lost disk. */
export async function restore(
  mesh: VirtualMesh,
  name: string,
  topic: string,
  backup: ReadonlyMap<string, Uint8Array>,
): Promise<void> {
  const { drive } = mesh.machine(name);
  const disk = drive.diskAt(folderOfTopic(topic));
  drive.textsAt(folderOfTopic(topic)).clear();
  // The bound of the log's end is on the same disk, so the backup replaces it too.
  const bound = boundPlaceOf(`shop/${topic}`);
  await drive.diskAt(bound.folder).remove(bound.name).catch(ignoreMissing);
  for (const file of await disk.list()) await disk.remove(file);
  for (const [file, bytes] of backup) await disk.create(file, bytes);
}

/** Makes a keeper that has just started correct no clocks, like a keeper of an earlier version. */
export function tellingNoTime(keeper: VirtualNode): VirtualNode {
  Object.assign(keeper.entry.record, { tellsTime: undefined });
  return keeper;
}
