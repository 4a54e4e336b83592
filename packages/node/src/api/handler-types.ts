/** Defines the public types for request handlers. */
import type { Content } from "@meshwork/events/types";

export interface IncomingRequest extends Content {
  /** The name of the operation that was called. */
  readonly operation: string;
  /**
   * The caller. Its `id` is authenticated by the connection. The `name` is undefined if this node does not know the
   * caller yet. The `type` is set only if a pass of this mesh proves it, so a handler can rely on it. A caller from a
   * linked mesh has `guest` instead of `type`. In its `mesh` and `name`, the caller's mesh has the name that this mesh
   * gave to the link. If the caller's mesh is connected through a backbone instead of a direct link, `guest.via` names
   * that backbone. See docs/how-to/connect-meshes.md.
   */
  readonly from: {
    readonly id: string;
    readonly name: string | undefined;
    readonly mesh: string;
    readonly type?: string | undefined;
    readonly guest?: { readonly mesh: string; readonly type: string | undefined; readonly via?: string };
  };
  /**
   * Tells the handler to stop. When this node closes, running handlers get some time to finish (the option `drainMs`),
   * and then the signal aborts. If the caller expects a reply, the signal also aborts when the caller cancels,
   * disconnects or reaches its deadline.
   */
  readonly signal: AbortSignal;
  /**
   * Returns the time until the caller's deadline. A one-way message, which gets no reply, has no deadline. For such a
   * message, the result starts at 5,000 ms and counts down.
   */
  remainingMs(): number;
}

export interface OutgoingReply {
  /** The body of the reply: a string, bytes or any JSON value. */
  readonly body?: unknown;
}

/**
 * Answers requests for an operation. The handler returns the reply's body: a string, bytes or any JSON value. It may
 * also wrap the body as `{ body }`. If it returns nothing, the reply is empty. If it throws, the caller gets the error
 * MESH_E_HANDLER_FAILED with the thrown error's message. A caller from a linked mesh does not get that message. In the
 * caller's error, the field `handlerCode` holds the thrown error's `code`. To refuse a request, throw a `MeshError`
 * with MESH_E_REFUSED or MESH_E_OVERLOADED, and the caller gets that code.
 */
export type Handler = (request: IncomingRequest) => unknown;
