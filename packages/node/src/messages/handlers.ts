/** Maps operation names to handlers. A node has one instance for requests and messages, and another for streams. */
import { MeshError } from "@meshwork/base";
import { isReservedOperation } from "@meshwork/protocol";
import { checkFunction, checkOperation } from "../values/arguments.js";

const MAX_HANDLERS = 1_024;

export class Handlers<H> {
  readonly #name: string;
  readonly #handlers = new Map<string, H>();

  constructor(name: string) {
    this.#name = name;
  }

  get size(): number {
    return this.#handlers.size;
  }

  get operations(): readonly string[] {
    return [...this.#handlers.keys()];
  }

  /**
   * Registers a handler, and returns a function that removes it. Operations that start with `mesh.` are reserved for
   * meshwork itself. For an application's handler, pass `mayBeReserved` as false, so that such operations are refused.
   */
  register(operation: string, handler: H, mayBeReserved = true): () => void {
    checkOperation(operation);
    if (!mayBeReserved && isReservedOperation(operation))
      throw new MeshError("MESH_E_BAD_OPERATION", JSON.stringify(operation));
    checkFunction("the handler", handler);
    if (this.#handlers.has(operation)) throw new MeshError("MESH_E_HANDLER_EXISTS", JSON.stringify(operation));
    if (this.#handlers.size >= MAX_HANDLERS)
      throw new MeshError("MESH_E_OVERLOADED", `the node already has ${MAX_HANDLERS} ${this.#name}`);
    this.#handlers.set(operation, handler);
    return () => {
      // Remove the entry only if it is still this handler. Another handler may have been registered for the operation
      // in the meantime.
      if (this.#handlers.get(operation) === handler) this.#handlers.delete(operation);
    };
  }

  get(operation: string): H | undefined {
    return this.#handlers.get(operation);
  }
}
