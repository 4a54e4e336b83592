/**
 * Maps the wrappers of one endpoint to their native objects. The npm package closes an endpoint's sockets only when all
 * its native objects have been garbage-collected. A program may keep a stream's wrapper after its node has closed, and
 * that must not keep the sockets open. So only this map holds the native objects between calls, and `clear` releases
 * all of them.
 *
 * Each endpoint owns one instance.
 */
import { LinkError } from "../link/link.js";

export class NativeObjects {
  #byWrapper: WeakMap<object, object> | undefined = new WeakMap();

  add(wrapper: object, native: object): void {
    this.#byWrapper?.set(wrapper, native);
  }

  /** Returns the native object of a wrapper. Throws once the endpoint is closed. */
  of<T extends object>(wrapper: object): T {
    const native = this.#byWrapper?.get(wrapper);
    if (native === undefined) throw new LinkError("closed", "the endpoint is closed");
    return native as T;
  }

  get isCleared(): boolean {
    return this.#byWrapper === undefined;
  }

  clear(): void {
    this.#byWrapper = undefined;
  }
}
