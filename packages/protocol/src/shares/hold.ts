/**
 * A hold is a reservation that a user's share has in one pool. Its amount can change, for example while a body arrives.
 */

/** What a hold needs from its share. */
export interface HoldOwner {
  readonly hasRoom: (amount: number) => boolean;
  readonly add: (amount: number) => void;
  readonly refusal: (amount: number) => Error;
}

export class Hold {
  readonly #owner: HoldOwner;
  #amount = 0;

  constructor(owner: HoldOwner) {
    this.#owner = owner;
  }

  get amount(): number {
    return this.#amount;
  }

  /** Returns false, and changes nothing, if the user has no room for the new amount. */
  tryResize(amount: number): boolean {
    if (amount > this.#amount && !this.#owner.hasRoom(amount - this.#amount)) return false;
    this.set(amount);
    return true;
  }

  /** Throws MESH_E_OVERLOADED if the user has no room for the new amount. */
  resize(amount: number): void {
    if (!this.tryResize(amount)) throw this.#owner.refusal(amount - this.#amount);
  }

  /**
   * Sets the amount without checking for room, for resources that are already in use. If the user is then over its
   * share, its further reservations are refused.
   */
  set(amount: number): void {
    const change = amount - this.#amount;
    this.#amount = amount;
    if (change !== 0) this.#owner.add(change);
  }

  /** Returns the whole amount to the pool. A second call does nothing. */
  release(): void {
    this.set(0);
  }
}
