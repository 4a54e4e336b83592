/** An amount that a share holds of one pool. The amount can change, for example while a body arrives. */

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

  /** Counts what already exists, even beyond the user's share. The user then gets nothing further. */
  set(amount: number): void {
    const change = amount - this.#amount;
    this.#amount = amount;
    if (change !== 0) this.#owner.add(change);
  }

  /** Gives everything back. A second call does nothing. */
  release(): void {
    this.set(0);
  }
}
