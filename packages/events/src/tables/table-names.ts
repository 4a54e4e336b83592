/** Says where the file of a table lies in the data directory. */
import type { Folder } from "@meshwork/log";
import { isTopicName } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";

const SUFFIX = ".table";

export const tablesFolderOf = (host: Pick<EventsHost, "diskAt">, realm: string): Folder =>
  host.diskAt(`tables/${realm}`);

export const tableFileOf = (topic: string): string => `${topic}${SUFFIX}`;

/** Returns undefined if the file is not the file of a table. */
export function tableNameOf(file: string): string | undefined {
  const name = file.slice(0, -SUFFIX.length);
  return file.endsWith(SUFFIX) && isTopicName(name) ? name : undefined;
}
