/** Defines the public types for request handlers. */
import type { Content } from "@meshwork/events/types";

export interface IncomingRequest extends Content {
  /** The name of the operation that was called. */
  readonly operation: string;
  /**
   * The caller. The connection proves its `id`. The `name` is undefined if this node does not know the caller yet. The
   * `type` is set only if a pass of this mesh proves it, so a handler can rely on it. A caller from a linked mesh has
   * `guest` instead of `type`, and its `mesh` and `name` begin with the name of the link. If the caller's mesh is
   * connected through a backbone instead of a direct link, `guest.via` names that backbone. See
   * docs/how-to/connect-meshes.md.
   */
  readonly from: {
    readonly id: string;
    readonly name: string | undefined;
    readonly mesh: string;
    readonly type?: string | undefined;
    readonly guest?: { readonly mesh: string; readonly type: string | undefined; readonly via?: string };
  };
  /**
   * The signal aborts when this node closes and `drainMs` has passed. For a request, it also aborts when the caller
   * cancels, disconnects or reaches its deadline.
   */
  readonly signal: AbortSignal;
  /**
   * Returns the time until the caller's deadline. A one-way message has no deadline, and the time then counts down from
   * 5,000.
   */
  remainingMs(): number;
}

export interface OutgoingReply {
  /** The body of the reply: a string, bytes or any JSON value. */
  readonly body?: unknown;
}

/**
 * Answers requests for an operation. It returns the reply's body: text, bytes or any JSON value, also as `{ body }`. If it returns nothing, the
 * reply is empty. If it throws, the caller gets MESH_E_HANDLER_FAILED with the error's message, and its `code` as `handlerCode`.
 * To refuse a request, throw a `MeshError` with MESH_E_REFUSED or MESH_E_OVERLOADED, and the caller gets that code.
 */
export type Handler = (request: IncomingRequest) => unknown;
