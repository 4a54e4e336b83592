/** The events of ../../kafka.mjs: invented sales of 1,000 tills, each with exactly 200 bytes of JSON. */
const BYTES = 200;
const TILLS = 1_000;
const LETTERS = "abcdefghijklmnopqrstuvwxyz";

let randomState = 1;
/** Returns the same numbers in every process, so that all programs write the same events. */
export function randomBelow(limit) {
  randomState = (Math.imul(randomState, 1_103_515_245) + 12_345) >>> 0;
  return (randomState >>> 8) % limit;
}

/** The tills take turns, so no key occurs twice among 1,000 consecutive events. */
export const SALES = Array.from({ length: 4 * TILLS }, (_, number) => {
  const sale = {
    till: `till-${number % TILLS}`,
    receipt: 7_000_000 + number,
    cents: randomBelow(20_000),
    paid: randomBelow(3) === 0 ? "cash" : "card",
    items: Array.from({ length: 1 + randomBelow(3) }, () => ({
      sku: `sku-${randomBelow(5_000)}`,
      count: 1 + randomBelow(4),
    })),
    token: "",
  };
  const missingBytes = BYTES - JSON.stringify(sale).length;
  sale.token = Array.from({ length: missingBytes }, () => LETTERS[randomBelow(LETTERS.length)]).join("");
  return sale;
});

export const BODIES = SALES.map((sale) => Buffer.from(JSON.stringify(sale)));
