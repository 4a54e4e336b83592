/**
 * The OpenTelemetry resource of a node, which identifies the node on all its spans and metrics. `createTelemetry`
 * creates one for each node.
 *
 * A node learns its name and id only when it loads its identity, so exports wait for that step. If the step hangs, the
 * boot trace must still be exported. OpenTelemetry's own async resource is unsuitable: it would wait forever, and it
 * accepts no attributes after its wait. This class stops waiting when the identity is loaded, when `release()` is
 * called, or after `waitMs`. It still adds attributes that arrive later. Its timer does not keep the process alive, and
 * is cleared when the wait ends.
 */
import type { Attributes } from "@opentelemetry/api";
import { type Resource, resourceFromAttributes } from "@opentelemetry/resources";

type LateAttributes = Readonly<Record<string, string | Promise<string | undefined>>>;

export class NodeResource implements Resource {
  #attributes: Attributes;
  #waiting = false;
  #endWait: () => void = () => {};
  readonly #waited: Promise<void>;

  constructor(known: Attributes, late: LateAttributes, waitMs: number) {
    this.#attributes = known;
    const pending: Promise<void>[] = [];
    for (const [key, value] of Object.entries(late)) {
      if (typeof value === "string") this.#add(key, value);
      else
        pending.push(
          value.then(
            (text) => this.#add(key, text),
            () => {}, // the boot step that loads the identity reports the error
          ),
        );
    }
    if (pending.length === 0) {
      this.#waited = Promise.resolve();
      return;
    }
    this.#waiting = true;
    this.#waited = new Promise((resolve) => {
      const timer = setTimeout(() => this.#endWait(), waitMs);
      timer.unref();
      this.#endWait = () => {
        clearTimeout(timer);
        this.#waiting = false;
        resolve();
      };
    });
    void Promise.all(pending).then(() => this.#endWait());
  }

  #add(key: string, value: string | undefined): void {
    if (value !== undefined) this.#attributes = { ...this.#attributes, [key]: value };
  }

  get attributes(): Attributes {
    return this.#attributes;
  }

  get asyncAttributesPending(): boolean {
    return this.#waiting;
  }

  waitForAsyncAttributes(): Promise<void> {
    return this.#waited;
  }

  /** Lets exports proceed even though the node's name and id are not known yet. */
  release(): void {
    this.#endWait();
  }

  merge(other: Resource | null): Resource {
    return resourceFromAttributes({ ...this.#attributes, ...other?.attributes });
  }

  getRawAttributes(): [string, Attributes[string]][] {
    return Object.entries(this.#attributes);
  }
}
