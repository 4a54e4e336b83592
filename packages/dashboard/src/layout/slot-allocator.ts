/**
 * Assigns each node a slot for its card on the map. Each mesh has a rectangle, called a lane. A slot is a row on the
 * left or right side of a lane.
 *
 * A node keeps its slot until the console no longer lists the node. A new node is placed in a free slot near other
 * nodes of its type. Lanes never shrink, so no card moves when nodes come and go. After a reload, the same set of nodes
 * is placed in the same slots. main.tsx creates one allocator for the whole page, so that slots survive a change of
 * tab.
 */
import { byType } from "../format/texts.js";

export type Side = "left" | "right";

export interface Slot {
  readonly side: Side;
  readonly row: number;
}

export interface SlotNode {
  readonly key: string;
  readonly type: string;
  readonly label: string;
}

export interface SlotLane {
  readonly mesh: string;
  /**
   * The side of this mesh's rectangle that faces the other meshes on the map. Nodes are sorted by type, and fill this
   * side first. Gateways are sorted first, so their lines to other meshes stay short.
   */
  readonly inner: Side;
  readonly nodes: readonly SlotNode[];
}

const MIN_ROWS = 4;

export class SlotAllocator {
  readonly #places = new Map<string, Slot & { readonly mesh: string; readonly type: string }>();
  /** The number of rows of node cards in each mesh's rectangle on the map. It is the same for all meshes. */
  rows = MIN_ROWS;

  get size(): number {
    return this.#places.size;
  }

  /** Returns a slot on the map for the card of each node in `lanes`, and frees the slots of all other nodes. */
  arrange(lanes: readonly SlotLane[]): ReadonlyMap<string, Slot> {
    const listed = new Map(lanes.flatMap(({ mesh, nodes }) => nodes.map((node) => [node.key, mesh] as const)));
    for (const [key, { mesh }] of this.#places) if (listed.get(key) !== mesh) this.#places.delete(key);
    this.rows = Math.max(this.rows, ...lanes.map(({ nodes }) => Math.ceil(nodes.length / 2)));
    for (const lane of lanes) this.#fill(lane);
    return this.#places;
  }

  #fill({ mesh, inner, nodes }: SlotLane): void {
    const coming = nodes
      .filter(({ key }) => !this.#places.has(key))
      .sort((a, b) => byType(a.type, b.type) || a.label.localeCompare(b.label));
    if (coming.length === 0) return;
    const taken = [...this.#places.values()].filter((place) => place.mesh === mesh);
    const outer: Side = inner === "left" ? "right" : "left";
    const free = [inner, outer].flatMap((side) =>
      Array.from({ length: this.rows }, (_, row) => ({ side, row })).filter(
        (slot) => !taken.some((place) => place.side === slot.side && place.row === slot.row),
      ),
    );
    for (const { key, type } of coming) {
      const kin = taken.filter((place) => place.type === type);
      let best = 0;
      // Choose the free slot that is nearest to a node of the same type. The first node of a type gets the first free
      // slot, so a new mesh is laid out in the order of its types.
      if (kin.length > 0)
        for (let at = 1; at < free.length; at += 1)
          if (distance(free[at]!, kin) < distance(free[best]!, kin)) best = at;
      const [slot] = free.splice(best, 1);
      const place = { ...slot!, mesh, type };
      this.#places.set(key, place);
      taken.push(place);
    }
  }
}

/**
 * Returns the distance in rows from `slot` to the nearest slot in `kin`, which holds the slots of nodes of the same
 * type. A slot on the other side of the mesh's rectangle counts as two rows further away.
 */
function distance(slot: Slot, kin: readonly Slot[]): number {
  return Math.min(...kin.map(({ side, row }) => Math.abs(row - slot.row) + (side === slot.side ? 0 : 2)));
}
