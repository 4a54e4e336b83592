import { expect, onTestFinished, test } from "vitest";
import { MdnsSocket } from "./mdns-socket.js";

test("an interface that cannot send or receive is reported, and each failure counts", async () => {
  const failures = new Map();
  // This address is reserved for documentation (RFC 5737), so no interface has it.
  const interfaces = ["192.0.2.77"];
  const onOutcome = (step, why) => failures.set(step, why);
  const ignore = () => {};
  const socket = await MdnsSocket.open({ interfaces, port: 45_353, onOutcome }, ignore, ignore);
  onTestFinished(() => socket.close());
  for (let sent = 0; sent < 3; sent++) socket.send({ questions: [{ type: "PTR", name: "test.local" }] });
  await expect.poll(() => socket.sizes()).toEqual({ mdnsWaiting: 0, mdnsFailedSends: 3 });
  expect([...failures.values()].sort()).toEqual([
    expect.stringMatching(/^192\.0\.2\.77 cannot send: .*E[A-Z]+/),
    expect.stringMatching(/^an interface cannot receive: .*E[A-Z]+/),
  ]);
});
