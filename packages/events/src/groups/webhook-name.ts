/** A webhook has a name like a group's. Its cursor, its lease and its dead letters are stored under that name. */
import { isGroupName } from "@meshwork/protocol";

export const WEBHOOK_PREFIX = "webhook-";

export const isWebhookName = (name: string): boolean => name.startsWith(WEBHOOK_PREFIX) && isGroupName(name);

/**
 * Returns the right that a node needs to join a group. A node takes a lease in order to write to the topic, unless the
 * lease is that of a webhook.
 */
export const rightToJoin = ({ group, isAlone }: { readonly group: string; readonly isAlone?: boolean | undefined }) =>
  isAlone && !isWebhookName(group) ? "writers" : "readers";
