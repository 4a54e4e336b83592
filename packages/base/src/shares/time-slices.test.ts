import { expect, test } from "vitest";
import { clientUser, Shares } from "./shares.js";
import { HURRIED_TURNS, SLICE_MS } from "./time-slices.js";

/** A simulated event loop whose clock advances only while work runs. */
class Loop {
  nowMs = 0;
  readonly #turns: (() => void)[] = [];
  readonly #ends: (() => void)[] = [];
  readonly shares = new Shares({
    clock: {
      nowMs: () => this.nowMs,
      nextTurn: (run) => this.#turns.push(run),
      afterWork: (run) => this.#ends.push(run),
    },
  });

  /** Simulates work for the client `name`, in pieces of 1 ms. The returned object counts the finished pieces. */
  work(name: string, pieces: number, share = this.shares.open(clientUser(name))) {
    const progress = { done: 0 };
    void (async () => {
      for (; progress.done < pieces; progress.done++, this.nowMs++) {
        const turn = share.step();
        if (turn !== undefined) await turn;
      }
    })();
    return progress;
  }

  /** Runs one turn of the event loop, and resolves with its duration. */
  async turn(): Promise<number> {
    for (const run of this.#ends.splice(0)) run();
    await undefined;
    const fromMs = this.nowMs;
    for (const run of this.#turns.splice(0)) run();
    do {
      await undefined;
      for (const run of this.#ends.splice(0)) run();
    } while (this.#ends.length > 0);
    return this.nowMs - fromMs;
  }
}

test("a busy user that is alone gets a full slice in every turn", async () => {
  const loop = new Loop();
  loop.work("a", 1_000);
  for (let n = 0; n < 20; n++) expect([SLICE_MS, SLICE_MS + 1]).toContain(await loop.turn());
});

test("busy users get equal time, however many connections they have, and no turn grows with them", async () => {
  const loop = new Loop();
  const many = Array.from({ length: 200 }, () => loop.work("many", 1_000));
  const one = loop.work("one", 1_000);
  for (let n = 0; n < 100; n++) expect(await loop.turn()).toBeLessThan(1.5 * SLICE_MS);
  const ofMany = many.reduce((sum, { done }) => sum + done, 0);
  expect(Math.abs(one.done - ofMany)).toBeLessThan(3 * SLICE_MS);
});

test("a step that overruns its slice is followed by a turn without a slice", async () => {
  const loop = new Loop();
  const share = loop.shares.open(clientUser("a"));
  void (async () => {
    for (let count = 0; count < 10; count++, loop.nowMs += 3 * SLICE_MS) {
      const turn = share.step();
      if (turn !== undefined) await turn;
    }
  })();
  const lengths: number[] = [];
  for (let n = 0; n < 4; n++) lengths.push(await loop.turn());
  expect(lengths).toEqual([0, 3 * SLICE_MS, 0, 3 * SLICE_MS]);
});

test("a step that overruns the user's bucket uses up the slice", () => {
  const loop = new Loop();
  const share = loop.shares.open(clientUser("a"));
  expect(share.step()).toBeUndefined();
  loop.nowMs += 3 * SLICE_MS;
  expect(share.step()).toBeInstanceOf(Promise);
});

test("an ordinary request does not wait for busy users", async () => {
  const loop = new Loop();
  for (let n = 0; n < 20; n++) loop.work(`busy ${n}`, 1_000);
  await loop.turn();
  expect(loop.work("ordinary", 1).done).toBe(1);
});

test("a user in debt does not wait behind all users that are busier", async () => {
  const loop = new Loop();
  for (let n = 0; n < 20; n++) loop.work(`busy ${n}`, 10_000);
  for (let n = 0; n < 400; n++) await loop.turn();
  loop.shares.open(clientUser("ordinary")).spend(60);
  const ordinary = loop.work("ordinary", 3);
  for (let n = 0; n < 2; n++) await loop.turn();
  expect(ordinary.done).toBe(3);
});

test("the work of the busiest user's closed connection does not wait for other users", async () => {
  const loop = new Loop();
  for (let n = 0; n < 20; n++) loop.work(`busy ${n}`, 1_000);
  const share = loop.shares.open(clientUser("busiest"));
  share.spend(1_000);
  const last = loop.work("busiest", 1, share);
  share.close();
  for (let n = 0; n < 2; n++) await loop.turn();
  expect(last.done).toBe(1);
});

test("while connections arrive, a limited number of turns has no slice, however long they take", async () => {
  const loop = new Loop();
  loop.work("busy", 1_000);
  const lengths: number[] = [];
  for (let n = 0; n <= HURRIED_TURNS; n++) {
    loop.shares.accept(clientUser("new"));
    lengths.push(await loop.turn());
    loop.nowMs += 4;
  }
  expect(lengths.findIndex((ms) => ms >= SLICE_MS)).toBe(HURRIED_TURNS);
});

test("the work of a closed connection goes before that of the user's other connections", async () => {
  const loop = new Loop();
  for (let n = 0; n < 500; n++) loop.work("a", 1_000);
  const share = loop.shares.open(clientUser("a"));
  const last = loop.work("a", 1, share);
  share.close();
  await loop.turn();
  expect(last.done).toBe(1);
});

test("work that becomes ready at the same moment does not pass together", async () => {
  const loop = new Loop();
  const share = loop.shares.open(clientUser("a"));
  for (let count = 0; count < 100; count++) void share.turn().then(() => (loop.nowMs += 5));
  for (let ticks = 0; ticks < 1_000; ticks++) await undefined;
  expect(loop.nowMs).toBeLessThanOrEqual(5 + SLICE_MS + 5);
});
