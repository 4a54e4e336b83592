/** A simulated database for testing sinks. It has no unique index, so tests can detect duplicated events. */
import type { Checkpoint, ConnectToTarget, SinkBatch } from "../sinks/target.js";
import type { VirtualMesh } from "./virtual-mesh.js";

interface Content {
  readonly checkpoint: Checkpoint;
  readonly ids: readonly string[];
}

export class VirtualTarget {
  /**
   * The content of the simulated database. To simulate restoring a backup, a test saves this value and later assigns it
   * back.
   */
  content: Content = { checkpoint: { position: "", events: 0 }, ids: [] };
  isDown = false;
  /** The fraction of calls that fail, hang, take effect minutes later, or lose their reply. */
  faultRate = 0;
  storeMs = 20;
  connections = 0;
  onBatch: (batch: SinkBatch) => void = () => {};
  readonly #mesh: VirtualMesh;

  constructor(mesh: VirtualMesh) {
    this.#mesh = mesh;
  }

  readonly connect: ConnectToTarget = (signal) => {
    this.connections++;
    signal.addEventListener("abort", () => this.connections--);
    return this.#call(5, () => ({
      checkpoint: () => this.#call(5, () => this.content.checkpoint),
      store: (batch, timeoutMs) =>
        this.storeMs > timeoutMs ? never() : this.#call(this.storeMs, () => this.#store(batch)),
    }));
  };

  #store(batch: SinkBatch): boolean {
    this.onBatch(batch);
    if (batch.from.position !== this.content.checkpoint.position) return false;
    this.content = { checkpoint: batch.to, ids: this.content.ids.concat(batch.events.map(({ id }) => id)) };
    return true;
  }

  async #call<T>(ms: number, work: () => T): Promise<T> {
    const { random, clock } = this.#mesh;
    const fault = random.chance(this.faultRate) && random.pick(["fails", "hangs", "late", "unanswered"]);
    await clock.sleep(fault === "late" ? random.int(120_000) : ms);
    if (this.isDown || fault === "fails") throw new Error("the database is down");
    if (fault === "hangs") return never();
    const result = work();
    await clock.sleep(random.int(20));
    if (fault === "unanswered") throw new Error("the connection broke");
    return result;
  }
}

const never = (): Promise<never> => new Promise(() => {});
