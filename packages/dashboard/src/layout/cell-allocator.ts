/**
 * Assigns each node a grid cell on the canvas map. Each mesh has its own rectangle of cells, called a lane. Cells are
 * numbered row by row.
 *
 * A node keeps its cell until the console no longer lists the node. A new node is placed in the first free cell. Lanes
 * grow in steps and never shrink, so that the grid rarely changes. After a reload, the same set of nodes is placed in
 * the same cells. main.tsx creates one allocator, which lives as long as the page.
 */
import { byType, compareText } from "../format/texts.js";

export interface CellNode {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
  readonly name: string;
}

const FIRST_CAPACITY = 16;
const GROWTH = 1.1;

export class CellAllocator {
  readonly #cells = new Map<string, { readonly mesh: string; readonly cell: number }>();
  /** The number of grid cells that each mesh has on the map. The number is the same for all meshes. */
  capacity = FIRST_CAPACITY;

  get size(): number {
    return this.#cells.size;
  }

  /**
   * Assigns a grid cell to each of the given nodes, and frees the cells of all other nodes. Returns a map from node id
   * to cell number.
   */
  arrange(nodes: readonly CellNode[]): ReadonlyMap<string, number> {
    const meshOf = new Map(nodes.map(({ id, mesh }) => [id, mesh]));
    for (const [id, { mesh }] of this.#cells) if (meshOf.get(id) !== mesh) this.#cells.delete(id);
    const taken = new Map<string, Set<number>>();
    const takenOf = (mesh: string) => {
      const held = taken.get(mesh) ?? new Set<number>();
      taken.set(mesh, held);
      return held;
    };
    for (const { mesh, cell } of this.#cells.values()) takenOf(mesh).add(cell);
    const coming = nodes
      .filter(({ id }) => !this.#cells.has(id))
      .sort((a, b) => byType(a.type, b.type) || compareText(a.name, b.name));
    const next = new Map<string, number>();
    for (const { id, mesh } of coming) {
      const held = takenOf(mesh);
      let cell = next.get(mesh) ?? 0;
      while (held.has(cell)) cell += 1;
      held.add(cell);
      next.set(mesh, cell + 1);
      this.#cells.set(id, { mesh, cell });
      while (cell >= this.capacity) this.capacity = Math.ceil(this.capacity * GROWTH);
    }
    return new Map([...this.#cells].map(([id, { cell }]) => [id, cell]));
  }
}
