/** Events of ../../kafka.mjs whose shapes vary. Like a sale, each event has the field `cents`. */
import { randomBelow, SALES } from "./sales.mjs";

const NAMES = ["Zoë Müller", "François", "Ann Smith", "Łukasz", "José Núñez", "Tom", "山田", 'Bar "Sol"'];
const oneOf = (list) => list[randomBelow(list.length)];
const some = (most, make) => Array.from({ length: randomBelow(most + 1) }, make);
const sometimes = (fields) => (randomBelow(3) === 0 ? fields : {});

const sale = ({ till, receipt, cents, items }) => ({
  type: "sale",
  till,
  ...sometimes({ buyer: { name: oneOf(NAMES), ...sometimes({ points: randomBelow(900) }) } }),
  receipt,
  cents,
  ...sometimes({ discount: randomBelow(50) / 100 }),
  items: items.map(({ sku }) => ({
    sku,
    ...sometimes({ kg: randomBelow(5_000) / 1_000 }),
    tags: some(2, () => oneOf(["bio", "café", "frozen"])),
  })),
  ...sometimes({ coupon: oneOf([null, "SPRING", 10]) }),
});
const refund = ({ till, cents, token }) => ({
  type: "refund",
  till,
  clerk: oneOf(NAMES),
  cents,
  ...sometimes({ note: "Größe passt nicht.\nUmtausch gewünscht." }),
  isApproved: randomBelow(2) === 0,
  token,
});
const delivery = ({ receipt, cents }) => ({
  at: 1_798_000_000_000 + receipt,
  driver: oneOf(NAMES),
  route: some(8, () => [randomBelow(9e6) / 1e5, -randomBelow(9e6) / 1e5]),
  ...sometimes({ celsius: randomBelow(100) / 7 }),
  cents,
});

/** Three kinds of events in one topic, with optional fields, nested lists, accents and decimals. */
export const irregularEvents = () => SALES.map((each) => oneOf([sale, sale, refund, delivery])(each));

/** No two of these events have the same names. They begin like sales, so code for sales gives up only near their end. */
export const uniqueEvents = () =>
  SALES.map((each, number) => ({ ...each, token: { [`shelf${number}`]: 1, [`lot${randomBelow(1e6)}`]: each.paid } }));
