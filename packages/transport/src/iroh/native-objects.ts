/**
 * The transport wraps the native objects of iroh's npm package, such as connections and streams. This class maps each
 * wrapper to its native object.
 *
 * The npm package closes an endpoint's sockets only when all of the endpoint's native objects have been
 * garbage-collected. A program may keep a wrapper after its node has closed. If the wrapper referred to its native
 * object, the sockets would stay open. So a wrapper looks its native object up here for each use, and `clear` releases
 * all native objects.
 *
 * Each endpoint owns one instance.
 */
import { LinkError } from "../link/link.js";

export class NativeObjects {
  #byWrapper: WeakMap<object, object> | undefined = new WeakMap();

  add(wrapper: object, native: object): void {
    this.#byWrapper?.set(wrapper, native);
  }

  /** Returns the iroh object that `wrapper` wraps. Throws once the endpoint is closed. */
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
