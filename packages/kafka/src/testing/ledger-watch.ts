/** Reads the offsets of a ledger as its clients could, and fails if an offset ever names a second event. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { PortSettings } from "../call.js";
import type { Ledger, Runs } from "../ledger/ledger.js";
import { Ledgers } from "../ledger/ledgers.js";
import { virtualHost } from "./virtual-port.js";

export class LedgerWatch {
  /** The event that each partition and offset has named. */
  readonly events = new Map<string, string>();
  /** The port's warnings. */
  readonly lines: string[] = [];
  readonly bases = new Set<number>();
  /** The offsets that have named two events. */
  readonly conflicts: string[] = [];
  ledgers!: Ledgers;

  /** Starts the ledgers of a port, which end with the node. */
  ledgersOf(node: VirtualNode, settings: Partial<PortSettings> = {}): Ledgers {
    const ledgers = new Ledgers(virtualHost(node, settings, this.lines));
    node.attach({ close: () => ledgers.close() });
    this.ledgers = ledgers;
    return ledgers;
  }

  /** Like `ledgersOf`, but also records each offset of the topic as soon as clients may learn it. */
  async open(node: VirtualNode, name: string, partitions = 1, settings: Partial<PortSettings> = {}): Promise<Ledger> {
    const ledger = await this.ledgersOf(node, settings).open(node.events.topic(name), partitions);
    this.bases.add(ledger.base);
    const ends = Array.from({ length: ledger.partitions }, (_, partition) => ledger.endOf(partition));
    ledger.onChange(() => {
      if (ledger.isClosed || !node.life.isAlive) return;
      ends.forEach((end, partition) => {
        ends[partition] = ledger.endOf(partition);
        // A rejection means that the ledger has closed, so no client has learned these offsets.
        this.#read(ledger, partition, end).catch(() => {});
      });
    });
    return ledger;
  }

  /** Resolves with the events of each partition by their offsets, once the ledger is current. */
  async read(ledger: Ledger): Promise<Map<number, string>[]> {
    while (!ledger.isCurrent && !ledger.isClosed)
      await new Promise<void>((resolve) => {
        const stop = ledger.onChange(() => resolve(stop()));
      });
    await ledger.caughtUp();
    const partitions = Array.from({ length: ledger.partitions }, (_, partition) => partition);
    return Promise.all(partitions.map((partition) => this.#read(ledger, partition, ledger.startOf(partition))));
  }

  async #read(ledger: Ledger, partition: number, from: number): Promise<Map<number, string>> {
    const events = new Map<number, string>();
    for (let offset = from; offset < ledger.endOf(partition); ) {
      const found = ledger.runsFrom(partition, offset);
      const { authors, firsts, counts, offsets, end }: Runs = "end" in found ? found : await found;
      authors.forEach(({ writer, incarnation }, run) => {
        for (let at = 0; at < counts[run]!; at++) {
          const [place, event] = [
            `${partition}@${offsets[run]! + at}`,
            `${writer}/${incarnation}/${firsts[run]! + at}`,
          ];
          if ((this.events.get(place) ?? event) !== event) this.conflicts.push(place);
          this.events.set(place, event);
          events.set(offsets[run]! + at, event);
        }
      });
      offset = end;
    }
    return events;
  }
}
