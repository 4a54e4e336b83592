import type { Transport } from "@meshwork/transport";

interface Reachable {
  readonly addresses: readonly string[];
  readonly relayUrl?: string | undefined;
}

/** Returns a member's addresses and its relay's URL in one list, as `Transport.learnAddresses` expects them. */
export function reachableAt({ addresses, relayUrl }: Reachable): readonly string[] {
  return relayUrl === undefined ? addresses : [...addresses, relayUrl];
}

/** Tells the transport a member's addresses so that it can dial, unless a connection exists already. */
export function introduce<Entry extends { readonly id: string; readonly record: Reachable }>(
  transport: Transport,
  entry: Entry,
): Entry {
  if (!transport.isConnected(entry.id)) transport.learnAddresses(entry.id, reachableAt(entry.record));
  return entry;
}
