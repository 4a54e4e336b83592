import type { MeshNode, ReadTopicOptions } from "../api/types.js";

/** Test helpers that read a topic's stored events as strings. */
export async function textsOf(node: MeshNode, topic: string, options: ReadTopicOptions = {}): Promise<string[]> {
  const texts: string[] = [];
  for await (const event of node.read(topic, { live: false, ...options })) texts.push(event.text());
  return texts;
}

/**
 * Reads a topic, expecting the read to fail with MESH_E_UNPROVEN_EVENTS. Returns the events that arrived before the
 * failure, as strings. Rejects if the read does not fail.
 */
export async function provenTextsOf(node: MeshNode, topic: string): Promise<string[]> {
  const texts: string[] = [];
  try {
    for await (const event of node.read(topic, { live: false })) texts.push(event.text());
  } catch (error) {
    if ((error as { readonly code?: string }).code === "MESH_E_UNPROVEN_EVENTS") return texts;
    throw error;
  }
  throw new Error(`the read of ${topic} has ended normally`);
}
