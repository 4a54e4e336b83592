/**
 * Slots limit what peers can ask of this node at the same time, counted in pieces of work or in bytes. One peer can
 * take only some of the slots, so that other peers find room.
 *
 * Take a slot before the first `await` of the work. Otherwise everything that arrives meanwhile finds the same free
 * slot.
 *
 * Owner: the part of the node that does the work. A slot is free again when its holder gives it back.
 */

/**
 * Linked meshes may take these shares of a limit: `one` mesh, and `all` of them together. The rest is for members,
 * because a linked mesh gives passes to as many nodes as it likes.
 */
export const LINKED_MESH_SHARES = { one: 1 / 4, all: 1 / 2 };

export interface SlotLimits {
  readonly perPeer: number;
  readonly total: number;
}

/** The peer that has opened the stream or sent the request. */
export interface SlotHolder {
  readonly peerId: string;
  readonly linkedMesh?: string | undefined;
}

export class Slots {
  readonly #limits: SlotLimits;
  readonly #perPeer = new Map<string, number>();
  readonly #perLinkedMesh = new Map<string, number>();
  #taken = 0;
  #takenByGuests = 0;

  constructor(limits: SlotLimits) {
    this.#limits = limits;
  }

  get taken(): number {
    return this.#taken;
  }

  get peers(): number {
    return this.#perPeer.size;
  }

  takenBy(peerId: string): number {
    return this.#perPeer.get(peerId) ?? 0;
  }

  hasRoom({ peerId, linkedMesh }: SlotHolder, size = 1): boolean {
    const { perPeer, total } = this.#limits;
    if (this.#taken + size > total || this.takenBy(peerId) + size > perPeer) return false;
    if (linkedMesh === undefined) return true;
    const takenByMesh = this.#perLinkedMesh.get(linkedMesh) ?? 0;
    const { one, all } = LINKED_MESH_SHARES;
    return takenByMesh + size <= one * total && this.#takenByGuests + size <= all * total;
  }

  /** Returns the function that gives the slot back, or undefined if there is none for this peer. */
  take(holder: SlotHolder, size = 1): (() => void) | undefined {
    if (!this.hasRoom(holder, size)) return undefined;
    this.#add(holder, size);
    let isTaken = true;
    return () => {
      if (!isTaken) return;
      isTaken = false;
      this.#add(holder, -size);
    };
  }

  #add({ peerId, linkedMesh }: SlotHolder, size: number): void {
    this.#taken += size;
    change(this.#perPeer, peerId, size);
    if (linkedMesh === undefined) return;
    this.#takenByGuests += size;
    change(this.#perLinkedMesh, linkedMesh, size);
  }
}

function change(counts: Map<string, number>, name: string, size: number): void {
  const count = (counts.get(name) ?? 0) + size;
  if (count > 0) counts.set(name, count);
  else counts.delete(name);
}
