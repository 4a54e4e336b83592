/** Holds the tags and topics that this node publishes in its record. `NodeRuntime` owns this object. */
import { MeshError } from "@meshwork/base";
import { excessOf, type Labels } from "@meshwork/protocol";

export class OwnLabels {
  #labels: Labels = {};
  onChanged: () => void = () => {};

  constructor(tags: Readonly<Record<string, string>>) {
    this.set({ tags });
  }

  get current(): Labels {
    return this.#labels;
  }

  /** Throws MESH_E_RECORD_TOO_LARGE if the tags and topics do not fit into the node's record. */
  set(changed: Labels): void {
    const labels = { ...this.#labels, ...changed };
    const excess = excessOf(labels);
    if (excess !== undefined) throw new MeshError("MESH_E_RECORD_TOO_LARGE", excess);
    this.#labels = labels;
    this.onChanged();
  }
}
