import { expect, test } from "vitest";
import { type Quantity, readQuantity } from "./quantities.js";

test.each<[Quantity, string, number]>([
  ["time", "90s", 90_000],
  ["time", "1 h", 3_600_000],
  ["time", "90min", 5_400_000],
  ["time", " 1.5 Hours ", 5_400_000],
  ["time", "2d", 172_800_000],
  ["time", "250ms", 250],
  ["ms", "10s", 10_000],
  ["ms", "2000", 2_000],
  ["bytes", "64MB", 64e6],
  ["bytes", "2 GiB", 2 ** 31],
  ["bytes", "1.1gb", 1.1e9],
  ["bytes", "12b", 12],
  ["bytes", "1048576", 2 ** 20],
  ["whole", " 5 ", 5],
  ["whole", "2e3", 2_000],
  ["number", "1.500", 1.5],
])("%s %j is %d", (kind, text, value) => {
  expect(readQuantity(kind, text)).toBe(value);
});

test.each<[Quantity, string, string]>([
  ["whole", "60.000", "60.000 can mean 60 or 60000"],
  ["whole", "5,000", "5,000 can mean 5 or 5000"],
  ["ms", "10.000", "10.000 can mean 10 or 10000"],
  ["bytes", "1.000", "1.000 can mean 1 or 1000"],
  ["whole", "1.5", "a whole number from 0"],
  ["whole", "", "a whole number"],
  ["number", " ", "a number"],
  ["time", "5", "a time such as"],
  ["time", "5 parsecs", "a time such as"],
  ["time", "-5s", "a time such as"],
  ["ms", "soon", "a time such as"],
  ["bytes", "5ib", "a size such as"],
  ["bytes", "much", "a size such as"],
])("%s %j is refused", (kind, text, why) => {
  expect(readQuantity(kind, text)).toEqual({ wanted: expect.stringContaining(why) });
});

test("a value outside its bounds is refused", () => {
  expect(readQuantity("ms", "2h", 0, 600_000)).toEqual({ wanted: expect.stringContaining("from 0 to 600000") });
  expect(readQuantity("number", "0.001", 0.01, 4)).toEqual({ wanted: "a number from 0.01 to 4" });
});
