import type { InviteOptions } from "@meshwork/node";
import { expect, test } from "vitest";
import { NodeTickets } from "./node-tickets.js";

test("nodes share a ticket until it is half an hour old or the charter changes", () => {
  const orders: (InviteOptions | undefined)[] = [];
  let [serial, nowMs] = [1, 0];
  const charterOf = () => ({ serial }) as never;
  const tickets = new NodeTickets({ charterOf, invite: (order) => `ticket ${orders.push(order)}` }, () => nowMs);
  const broker = { mesh: "mesh1", type: "broker", observer: false };
  expect([tickets.ticketFor(broker), tickets.ticketFor(broker)]).toEqual(["ticket 1", "ticket 1"]);
  expect(tickets.ticketFor({ ...broker, observer: true })).toBe("ticket 2");
  expect(orders).toMatchObject([broker, { ...broker, observer: true }]);
  nowMs = 1_800_000;
  expect([tickets.ticketFor(broker), tickets.ticketFor(broker)]).toEqual(["ticket 3", "ticket 3"]);
  serial = 2;
  expect(tickets.ticketFor(broker)).toBe("ticket 4");
});
