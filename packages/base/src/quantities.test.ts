import { expect, test } from "vitest";
import { exactly, type Quantity, readQuantity, remarkOn } from "./quantities.js";

test.each<[Quantity, string, number]>([
  ["time", "90s", 90_000],
  ["time", "1 h", 3_600_000],
  ["time", "90min", 5_400_000],
  ["time", " 1.5 Hours ", 5_400_000],
  ["time", "2d", 172_800_000],
  ["time", "250ms", 250],
  ["time", "1w", 604_800_000],
  ["time", "1y", 365 * 86_400_000],
  ["time", "1h30m", 5_400_000],
  ["time", "1 h 30 min", 5_400_000],
  ["time", "1,5h", 5_400_000],
  ["time", "0,500s", 500],
  ["time", "1.500s", 1_500],
  ["time", "30 days", 30 * 86_400_000],
  ["time", "6M", 360_000],
  ["seconds", "0,5", 0.5],
  ["seconds", "1m", 60],
  ["days", "30", 30],
  ["days", "1w12h", 7.5],
  ["bytes", "50G", 50e9],
  ["bytes", "2Gi", 2 ** 31],
  ["bytes", "1,5 GB", 1.5e9],
  ["number", "0,5", 0.5],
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
  ["time", "1,500s", "1,500 can mean 1.5 or 1500"],
  ["bytes", "1,500MB", "1,500 can mean 1.5 or 1500"],
  ["days", "1,000", "1,000 can mean 1 or 1000"],
  ["bytes", "1.000.000", "write 1.000.000 as 1000000"],
  ["time", "6 months", "write days, such as 180d"],
  ["time", "1h30", "each number needs a unit"],
  ["time", "30m1h", "a time such as"],
  ["time", "1h 1h", "a time such as"],
  ["time", "1..5h", "a time such as"],
  ["time", "", "a time such as"],
  ["ms", "soon", "a time such as"],
  ["bytes", "5ib", "a size such as"],
  ["bytes", "much", "a size such as"],
])("%s %j is refused", (kind, text, why) => {
  expect(readQuantity(kind, text)).toMatchObject({ wanted: expect.stringContaining(why) });
});

test("a value outside its bounds is refused", () => {
  expect(readQuantity("ms", "2h", 0, 600_000)).toEqual({ wanted: expect.stringContaining("from 0 to 600000") });
  expect(readQuantity("time", "2y", 1, 86_400_000)).toEqual({ wanted: expect.stringContaining("from 1 ms to 1 d") });
  expect(readQuantity("number", "0.001", 0.01, 4)).toEqual({ wanted: "a number from 0.01 to 4" });
});

test.each<[Quantity, string, string | undefined]>([
  ["time", "6M", "6M is read as 6 minutes; for months, write 180d"],
  ["time", "6m", undefined],
  ["time", "6 Min", undefined],
  ["time", "6MS", undefined],
  ["time", "3M/#=10s,lamp/#=2M", "2M is read as 2 minutes; for months, write 60d"],
  ["bytes", "50G", "50G is read as 50 GB; for powers of 1,024, write 50GiB"],
  ["bytes", "50GB", undefined],
  ["days", "1.000", "1.000 is read as 1, because the point is a decimal point"],
])("the remark on %s %j is %j", (kind, text, remark) => {
  expect(remarkOn(kind, text)).toBe(remark);
});

test("a duration is written in a unit that needs no rounding", () => {
  expect([exactly(5_400_000), exactly(86_400_000)]).toEqual(["90 min", "1 d"]);
});
