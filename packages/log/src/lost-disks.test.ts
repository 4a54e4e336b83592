/** Tests writers that restart without their disk, such as containers without a volume. */
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Position } from "./positions/position.js";
import { positionToText } from "./positions/position-text.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId } from "./testing/test-log.js";

const newDisk = () => new SimulatedDisk(new Random(1));

test("a writer goes on after what a keeper has, so that positions stay short and name one branch", async () => {
  const keeper = await openLog(newDisk(), { id: testId(2), keeps: "everything" });
  for (let incarnation = 1; incarnation <= 30; incarnation++) {
    const writer = await openLog(newDisk());
    expect(writer.hasWritten).toBe(false);
    writer.own.goOnAfter(keeper.seen);
    expect((await writer.append(Buffer.from(`${incarnation}`))).n).toBe(incarnation);
    await copyLog(writer, keeper);
    await writer.close();
  }
  expect(positionToText(keeper.seen).length).toBeLessThanOrEqual(51);
  expect((await readEvents(keeper, new Position())).length).toBe(30);
});
