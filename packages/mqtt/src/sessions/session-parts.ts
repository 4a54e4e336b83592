/**
 * Encodes a session's parts. A part is data that is stored outside the session's record, because it would make the
 * record too large. Subscriptions are split into pages: the first page is in the record, and each further page is a
 * part. An unacknowledged QoS 2 message is also a part if it cannot be reread from the log. Each part is stored under
 * its own key, and the session's record lists its parts.
 *
 * A will becomes a part if its client returns before the will is stored as a message. No record lists such a part,
 * because the part must outlast the session.
 */

import type { Delivery } from "./delivery.js";
import type { LastWill } from "./session-record.js";
import {
  areSubscriptions,
  fromStored,
  readRecord,
  type SessionRecord,
  type Stored,
  type StoredSubscription,
  toStored,
} from "./session-record.js";

export type Parts = ReadonlyMap<string, Uint8Array>;
type ReadPart = (name: string) => Uint8Array | undefined;

const pageName = (index: number): string => `page-${index}`;
const shareName = (packetId: number): string => `share-${packetId}`;
const bytesOf = (content: object): Uint8Array => Buffer.from(JSON.stringify({ version: 1, ...content }));

/** The names for one client's wills. Their number limits how many wills of the client are kept at the same time. */
export const WILL_NAMES = Array.from({ length: 16 }, (_, index) => `will-${index}`);

export const writeWill = (last: LastWill): Uint8Array => bytesOf({ ...last, will: toStored(last.will) });

export function readWill(body: Uint8Array | undefined): LastWill | undefined {
  const stored = readRecord<{ version: 1; will?: SessionRecord["will"] } & Omit<LastWill, "will">>(body);
  if (typeof stored?.clientId !== "string" || typeof stored.will?.payload !== "string") return undefined;
  return { clientId: stored.clientId, will: fromStored(stored.will), heardAtMs: stored.heardAtMs };
}

export function partNamesOf({ pages = 0, shares = [] }: SessionRecord): string[] {
  return [...Array.from({ length: pages }, (_, index) => pageName(index + 1)), ...shares.map(shareName)];
}

export function pagePart(index: number, subscriptions: readonly StoredSubscription[]): [string, Uint8Array] {
  return [pageName(index), bytesOf({ subscriptions })];
}

/**
 * Returns a session's subscriptions, which are stored in pages. The first page is inside `record`, and `read` loads the
 * other pages. Returns undefined if a page is lost.
 */
export function readPages(record: SessionRecord, read: ReadPart): (readonly StoredSubscription[])[] | undefined {
  const pages = [record.subscriptions];
  for (let index = 1; index <= (record.pages ?? 0); index++) {
    const { subscriptions } = readRecord<{ version: 1; subscriptions: unknown }>(read(pageName(index))) ?? {};
    if (!areSubscriptions(subscriptions)) return undefined;
    pages.push(subscriptions);
  }
  return pages;
}

interface StoredShare extends Pick<Delivery, "retain" | "identifiers"> {
  readonly version: 1;
  readonly message: Stored<Delivery["message"]>;
  readonly isShared: boolean;
}

export function sharePart(packetId: number, { message, retain, identifiers, share }: Delivery): [string, Uint8Array] {
  return [
    shareName(packetId),
    bytesOf({ message: toStored(message), retain, identifiers, isShared: share !== undefined }),
  ];
}

export function readShares({ shares = [] }: SessionRecord, read: ReadPart): Delivery[] {
  return shares.flatMap((packetId) => {
    const stored = readRecord<StoredShare>(read(shareName(packetId)));
    if (typeof stored?.message?.payload !== "string") return [];
    const { message, retain, identifiers, isShared } = stored;
    const ofShare = isShared && { share: {} };
    return { message: fromStored(message), qos: 2, retain, identifiers, eventId: undefined, packetId, ...ofShare };
  });
}
