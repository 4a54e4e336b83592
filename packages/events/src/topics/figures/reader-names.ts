/** Connects the name of a client's reader with the name of its record, which holds its cursor and its backlog. */
import { createHash } from "node:crypto";
import { isGroupName } from "@meshwork/protocol";

const DIGEST_CHARS = 12;
const STEM_CHARS = 19;

/**
 * Returns the name under which the mesh stores the cursor of a client's reader. It includes the client's name, which only the
 * operator can choose. A client therefore cannot move another client's cursor.
 */
export function meshNameOf({ client, name }: { readonly client: string; readonly name: string }): string {
  const plain = name === client ? name : `${client}--${name}`;
  if (isGroupName(plain) && !client.includes("--") && !client.endsWith("-")) return plain;
  const digest = createHash("sha256").update(`${client} ${name}`).digest("hex").slice(0, DIGEST_CHARS);
  return `${plain.toLowerCase().replaceAll(".", "-").slice(0, STEM_CHARS)}-${digest}`;
}
