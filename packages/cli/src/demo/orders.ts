/**
 * Implements the demo's orders. Gateways append orders to a topic, brokers keep the topic, and compute nodes add up the
 * prices. Any of these nodes can be offline for a while without losing an order.
 */

import { attempt } from "@meshwork/base";
import type { MeshNode, NodeOptions, TopicEvent } from "@meshwork/node";
import type { Operation } from "./traffic.js";

export const ORDERS_TOPIC = "orders";
export const ITEMS = ["tea", "coffee", "cake"];

/**
 * Returns the node options for a demo type. Brokers keep the orders, with a size limit that holds a month of demo
 * traffic.
 */
export function demoOptions(type: string | undefined): Pick<NodeOptions, "keep"> {
  return type === "broker" ? { keep: { [ORDERS_TOPIC]: { bytes: 128 * 1024 * 1024 } } } : {};
}

/** Whether nodes of this type have events on their disk. */
export const storesEvents = (type: string): boolean => type === "gateway" || type === "broker";

/** Returns a function that appends one order. The append succeeds even without a network. */
export function takeOrders(node: MeshNode): Operation {
  let count = 0;
  return async () => {
    count += 1;
    await node.append(ORDERS_TOPIC, { item: ITEMS[count % ITEMS.length], price: 2 + (count % 5) });
    return true;
  };
}

export interface Revenue {
  readonly orders: number;
  readonly total: number;
}

/** Adds up the orders of all gateways. Each call of `read` continues after the last order that it has counted. */
export class OrderReader {
  readonly #node: MeshNode;
  #after: string | undefined;
  #revenue: Revenue = { orders: 0, total: 0 };

  constructor(node: MeshNode) {
    this.#node = node;
  }

  get revenue(): Revenue {
    return this.#revenue;
  }

  /** Resolves with false if no node keeps the orders. */
  readonly read: Operation = async (signal) => {
    const { mesh, directory } = this.#node;
    if (!directory.entries({ mesh }).some(({ record }) => record.keeps?.includes(ORDERS_TOPIC))) return false;
    const after = this.#after === undefined ? {} : { after: this.#after };
    let { orders, total } = this.#revenue;
    for await (const event of this.#node.read(ORDERS_TOPIC, { ...after, live: false, signal })) {
      orders += 1;
      total += priceOf(event);
      if (event.more) continue;
      // Update the totals and the position together, so that each order counts once even if the read is interrupted.
      this.#revenue = { orders, total };
      this.#after = event.position;
    }
    return true;
  };
}

/** Returns an order's price. Anybody can append to the topic, so an event that is not an order counts as 0. */
function priceOf(event: TopicEvent): number {
  const price = attempt(() => event.json<{ readonly price?: unknown }>().price);
  return typeof price === "number" ? price : 0;
}
