/**
 * Finds out until when a node was in contact with the keepers of a topic, without sending anything. A node notices an
 * outage only seconds or minutes after it has begun, so the time of noticing would make a table look newer than it is.
 *
 * A `CatchUp` owns this object, which has one entry for each connected keeper.
 */
import type { Topics } from "../topics/topics.js";

interface Contact {
  readonly packets: number;
  /** A packet of the keeper has arrived after this Unix time. */
  readonly heardAfterMs: number;
}

export class KeeperContact {
  readonly #topics: Topics;
  readonly #topic: string;
  #contacts = new Map<string, Contact>();
  #sampledAtMs = 0;

  constructor(topics: Topics, topic: string) {
    this.#topics = topics;
    this.#topic = topic;
  }

  /**
   * Returns a Unix time after which packets of all connected keepers have arrived, or 0 if there is no such time. The
   * more often this method is called, the later that time is.
   */
  sample(): number {
    const { host, keepers, rights } = this.#topics;
    const contacts = new Map<string, Contact>();
    for (const { id } of keepers.of(this.#topic)) {
      const packets = host.network.packetsFrom?.(id);
      const known = this.#contacts.get(id);
      if (packets === undefined) continue;
      const heardAfterMs = known === undefined ? 0 : this.#sampledAtMs;
      contacts.set(id, packets === known?.packets ? known : { packets, heardAfterMs });
    }
    this.#contacts = contacts;
    this.#sampledAtMs = host.clock.wallMs();
    if (contacts.size === 0) return rights.isKeeper(this.#topic) ? this.#sampledAtMs : 0;
    return Math.min(...Array.from(contacts.values(), ({ heardAfterMs }) => heardAfterMs));
  }
}
