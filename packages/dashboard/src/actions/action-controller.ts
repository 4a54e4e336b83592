/**
 * Tracks which user actions currently have a dialog or a result on screen. Stopping a node is one such action. The page
 * has a single controller, which lives as long as the page.
 */

/**
 * The actions on a node. `remove` revokes the node's pass, and all other actions control its process. `start` restarts
 * a node that was stopped.
 */
export type NodeActionKind = "start" | "stop" | "kill" | "restart" | "freeze" | "thaw" | "remove";

export type ActionRequest =
  | { readonly kind: NodeActionKind | "delete"; readonly name: string }
  | { readonly kind: "spawn"; readonly mesh: string | null }
  | { readonly kind: "send"; readonly to: string | null }
  | { readonly kind: "invite" }
  | { readonly kind: "demo"; readonly on: boolean };

export interface ShownAction {
  readonly id: number;
  readonly request: ActionRequest;
}

/**
 * The maximum number of user actions that have a dialog or a result on screen at once. A further action closes the
 * oldest one.
 */
const MAX_SHOWN = 4;

export class ActionController {
  #shown: readonly ShownAction[] = [];
  #nextId = 1;
  readonly #listeners = new Set<() => void>();

  readonly shown = (): readonly ShownAction[] => this.#shown;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  readonly show = (request: ActionRequest): void => {
    this.#set([...this.#shown, { id: this.#nextId++, request }].slice(-MAX_SHOWN));
  };

  readonly close = (id: number): void => {
    this.#set(this.#shown.filter((action) => action.id !== id));
  };

  #set(shown: readonly ShownAction[]): void {
    this.#shown = shown;
    for (const listener of [...this.#listeners]) listener();
  }
}

export const actionController = new ActionController();
