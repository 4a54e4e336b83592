/** Defines what the routes for topics, groups and tables need from their node, which may be real or simulated. */
import type { Events, HostClock, Members, Randomness, Requester } from "@meshwork/events";
import type { Folder } from "@meshwork/log";

export interface HttpHost extends Requester {
  readonly self: { readonly id: string; readonly mesh: string };
  readonly clock: HostClock;
  readonly random: Randomness;
  readonly events: Events;
  readonly members: Pick<Members, "entries">;
  /** Returns a folder by its path below the node's data directory. */
  readonly diskAt: (directory: string) => Folder;
}
