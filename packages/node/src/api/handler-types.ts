/** Handlers of requests, as programs see them. */
import type { Content } from "@meshwork/events/types";

export interface IncomingRequest extends Content {
  readonly operation: string;
  /**
   * The caller. The connection proves its `id`. The `name` is undefined if this node does not know the caller yet. The `type` is set only if a
   * pass for this node's mesh proves it, so a handler can rely on it. It is never set for a `guest`: a node of a linked mesh, whose authority can
   * give it any type. The guest's `mesh` and `name` begin with the name that this mesh gave to the link (docs/how-to/connect-meshes.md).
   * `guest.via` is the backbone that vouches for a mesh without a link.
   */
  readonly from: {
    readonly id: string;
    readonly name: string | undefined;
    readonly mesh: string;
    readonly type?: string | undefined;
    readonly guest?: { readonly mesh: string; readonly type: string | undefined; readonly via?: string };
  };
  /**
   * Aborts if the caller cancels or disconnects, its deadline passes, or this node closes and `drainMs` is over. For a one-way message, only in
   * the last case.
   */
  readonly signal: AbortSignal;
  /** Milliseconds until the caller's deadline. A one-way message has none, and this starts at 5,000. */
  remainingMs(): number;
}

export interface OutgoingReply {
  readonly body?: unknown;
}

/**
 * Answers requests for an operation. It returns the reply's body: text, bytes or any JSON value, also as `{ body }`. If it returns nothing, the
 * reply is empty. If it throws, the caller gets MESH_E_HANDLER_FAILED with the error's message, and its `code` as `handlerCode`.
 * To refuse a request, throw a `MeshError` with MESH_E_REFUSED or MESH_E_OVERLOADED, and the caller gets that code.
 */
export type Handler = (request: IncomingRequest) => unknown;
