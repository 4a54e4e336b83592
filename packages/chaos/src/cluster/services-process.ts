/**
 * Runs a telemetry collector (OTLP over HTTP) and a name server for the lab, a virtual network of hosts on this
 * machine. Both services run in the network namespace of the bridge that connects the hosts, and can be made to fail.
 * The process ends with its parent.
 */
import { createSocket } from "node:dgram";
import { stopSignals } from "@meshwork/telemetry/process";
import { COLLECTOR_PORT, Collector, DNS_PORT, type Services } from "./collector.js";

const state: Services = { collector: "gone", dns: "ok" };
const collector = new Collector("0.0.0.0", COLLECTOR_PORT);

const names = createSocket("udp4");
names.on("message", (query, { port, address }) => {
  if (state.dns === "ok") names.send(answerTo(query), port, address);
});
names.on("error", ({ syscall }: NodeJS.ErrnoException) => {
  // Exit if the port cannot be bound. The parent is waiting for this process to start, and treats the exit as a
  // failure.
  if (syscall === "bind") process.exit(1);
});

/** Answers any name with the A record 10.77.255.254 (RFC 1035 §4). */
function answerTo(query: Buffer): Buffer {
  const header = Buffer.from(query.subarray(0, 12));
  header.writeUInt16BE(0x8180, 2);
  header.writeUInt16BE(1, 6);
  header.writeUInt32BE(0, 8);
  let end = 12;
  while (end < query.length && query[end] !== 0) end += (query[end] ?? 0) + 1;
  const question = query.subarray(12, end + 5);
  const record = Buffer.from([0xc0, 0x0c, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 10, 77, 255, 254]);
  return Buffer.concat([header, question, record]);
}

process.on("message", async (change: Partial<Services>) => {
  Object.assign(state, change);
  await collector.set(state.collector);
  process.send?.({ kind: "done" });
});
stopSignals(true);
process.on("disconnect", () => process.exit(0));
names.bind(DNS_PORT, "0.0.0.0", () => process.send?.({ kind: "up" }));
