/**
 * A `Hold` is an amount that a peer or client has reserved in one pool. The amount can change, for example while a
 * request body arrives.
 */

/** The operations of a `Share` that a `Hold` calls to check and record its amount. */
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

  /** Changes the reserved amount. Returns false, and changes nothing, if the share has no room for the new amount. */
  tryResize(amount: number): boolean {
    if (amount > this.#amount && !this.#owner.hasRoom(amount - this.#amount)) return false;
    this.set(amount);
    return true;
  }

  /** Changes the reserved amount. Throws MESH_E_OVERLOADED if the share has no room for the new amount. */
  resize(amount: number): void {
    if (!this.tryResize(amount)) throw this.#owner.refusal(amount - this.#amount);
  }

  /**
   * Sets the amount without checking for room. Use it for resources that are already in use. If the peer or client then
   * exceeds its share, its further reservations are refused.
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
