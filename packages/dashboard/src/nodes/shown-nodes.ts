import type { LinkView, MeshRules, NodeView } from "@meshwork/console/api-types";
import type { Consumers } from "../model/consumers.js";
import type { Received } from "../state/live-state.js";

/** The nodes that the Nodes tab shows, with the data needed to render their rows or cards. */
export interface ShownNodes {
  readonly rows: readonly Received<NodeView>[];
  readonly links: ReadonlyMap<string, readonly LinkView[]>;
  readonly consumers: Consumers;
  /**
   * The admission rules of the meshes. The list is empty if no mesh has an authority, and the table then has no column
   * for passes.
   */
  readonly admission: readonly MeshRules[];
}
