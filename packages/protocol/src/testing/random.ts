/**
 * A seeded random generator: sfc32 (Chris Doty-Humphrey's Small Fast Counting generator, PractRand) with 128 bits of
 * state and a period of at least 2^32. It gives the same sequence on every machine.
 *
 * Give each part of a program its own generator. Either pass a different number or name as the constructor's argument
 * `stream`, or call `fork`. An additional draw in one part then does not change what the other parts draw.
 */
const WARM_UP_ROUNDS = 16;
/**
 * How many numbers a new generator discards if the constructor's argument `stream` is a string. Other generators
 * discard 16. Do not remove this difference: the random seeds recorded from soak tests would no longer reproduce the
 * same runs.
 */
const NAMED_WARM_UP_ROUNDS = 15;

export class Random {
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  constructor(seed: number, stream: number | string = 0) {
    this.#a = seed >>> 0;
    this.#b = Math.floor(seed / 0x1_0000_0000) >>> 0;
    const isNamed = typeof stream === "string";
    this.#c = isNamed ? numberOf(stream) : stream >>> 0;
    for (let round = isNamed ? NAMED_WARM_UP_ROUNDS : WARM_UP_ROUNDS; round > 0; round--) this.next();
  }

  /** Returns a uniformly distributed number in [0, 1), in steps of 2^-32. */
  readonly next = (): number => {
    const sum = (((this.#a + this.#b) | 0) + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + sum;
    return (sum >>> 0) / 4_294_967_296;
  };

  /** An integer in [0, below). */
  int(below: number): number {
    return Math.floor(this.next() * below);
  }

  /** An integer from `min` to `max`, both included. */
  intBetween(min: number, max: number): number {
    return min + this.int(max - min + 1);
  }

  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  /**
   * Returns true with this probability. A probability of 0 or 1 consumes no random number, so a disabled fault does not
   * change the rest of a simulation.
   */
  chance(probability: number): boolean {
    if (probability <= 0) return false;
    return probability >= 1 || this.next() < probability;
  }

  pick<T>(values: readonly T[]): T {
    if (values.length === 0) throw new RangeError("nothing to pick from");
    return values[this.int(values.length)] as T;
  }

  /** Returns a random key. The chance of each key is proportional to its weight. */
  weighted<K extends string>(weights: Readonly<Record<K, number>>): K {
    const entries = Object.entries(weights) as [K, number][];
    let at = this.next() * entries.reduce((sum, [, weight]) => sum + weight, 0);
    for (const [key, weight] of entries) {
      at -= weight;
      if (at < 0) return key;
    }
    return entries.at(-1)![0];
  }

  /** A length from 1 to `max`. Small values are more likely. */
  length(max: number): number {
    return Math.min(max, Math.floor(2 ** (this.next() * Math.log2(max + 1))));
  }

  /** Up to `count` distinct values in random order. */
  sample<T>(values: readonly T[], count: number): T[] {
    const pool = [...values];
    const taken = Math.min(count, pool.length);
    for (let index = 0; index < taken; index++) {
      const other = index + this.int(pool.length - index);
      const swapped = pool[index]!;
      pool[index] = pool[other]!;
      pool[other] = swapped;
    }
    pool.length = taken;
    return pool;
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let index = 0; index < length; index++) bytes[index] = this.int(256);
    return bytes;
  }

  /** Returns an independent generator that is seeded from this generator. */
  fork(): Random {
    return new Random(this.int(0x1_0000_0000) + this.int(0x10_0000) * 0x1_0000_0000, this.int(0x1_0000_0000));
  }
}

function numberOf(name: string): number {
  let state = 0x9e3779b9;
  for (let index = 0; index < name.length; index++) state = Math.imul(state ^ name.charCodeAt(index), 0x85ebca6b);
  return state >>> 0;
}

/**
 * Returns a pseudo-random number in [0, 1) that depends only on the arguments. The simulator derives fixed properties
 * of each pair of hosts from it, so it need not store them.
 */
export function hashedUnit(seed: number, a: number, b: number): number {
  let state = Math.imul(seed ^ 0x9e3779b1, 0x85ebca6b) ^ Math.imul(a + 1, 0xc2b2ae35) ^ Math.imul(b + 1, 0x27d4eb2f);
  state = Math.imul(state ^ (state >>> 15), 0x2c1b3c6d);
  state = Math.imul(state ^ (state >>> 12), 0x297a2d39);
  return ((state ^ (state >>> 15)) >>> 0) / 4_294_967_296;
}
