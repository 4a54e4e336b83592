/** The ways in which a kitchen display can follow the orders at its shop's node. */
import type { ReadTopicOptions } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import type { HttpPort } from "../hubs/http-port.js";

export const ORDERS = "orders";

export interface Shop {
  readonly node: VirtualNode;
  readonly port: HttpPort;
  /** The Unix time at which the display was switched on. */
  readonly openedMs: number;
}

export interface Display {
  /** How many of the orders from before its start the display may show. Default: it has to show all of them. */
  readonly history?: number;
  /** Whether the display needs no keeper, and shows no orders of other nodes. */
  readonly isLocal?: boolean;
  /** Whether the display stores its progress in the mesh, which can make it wait for a silent keeper once. */
  readonly isNamed?: boolean;
  run(shop: Shop, show: (order: string) => void): Promise<void>;
}

const reading =
  (optionsOf: (openedMs: number) => ReadTopicOptions): Display["run"] =>
  async ({ node, openedMs }, show) => {
    const options = optionsOf(openedMs);
    for await (const event of node.read<{ order: string }>(ORDERS, options)) {
      show(event.json().order);
      if (options.reader !== undefined) await event.done();
    }
  };

/** Reads server-sent events. Unless the reader is named, it reconnects after each event, so that each id is tried. */
const streaming =
  (queryOf: (openedMs: number) => string): Display["run"] =>
  async ({ port, openedMs }, show) => {
    const url = `/topics/${ORDERS}?${queryOf(openedMs)}`;
    const headers = { accept: "text/event-stream", "last-event-id": "" };
    let connection = port.send({ method: "GET", url, headers });
    for (let text = await connection.next(); text !== undefined; text = await connection.next()) {
      const lines = [...text.matchAll(/^data: (.*)$/gm)].map(([, line]) => line!);
      for (const line of lines) show(JSON.parse(JSON.parse(line).text).order);
      if (lines.length === 0) continue;
      if (url.includes("reader=")) {
        await port.send({ method: "PUT", url: `/topics/${ORDERS}/readers/page`, body: lines.at(-1)! }).body();
        continue;
      }
      headers["last-event-id"] = [...text.matchAll(/^id: (.*)$/gm)].at(-1)![1]!;
      connection.leave();
      connection = port.send({ method: "GET", url, headers });
    }
  };

export const DISPLAYS: Readonly<Record<string, Display>> = {
  read: { run: reading(() => ({})) },
  "read with last: 0": { history: 0, run: reading(() => ({ last: 0 })) },
  "read with last: 1": { history: 2, run: reading(() => ({ last: 1 })) },
  "read with since": { history: 0, run: reading((since) => ({ since })) },
  "read with key": { run: reading(() => ({ key: "order/#" })) },
  "read with key and last": { history: 2, run: reading(() => ({ key: "order/#", last: 1 })) },
  "named reader": { isNamed: true, run: reading(() => ({ reader: "all" })) },
  "named reader with last: 0": { isNamed: true, history: 0, run: reading(() => ({ reader: "new", last: 0 })) },
  table: {
    run: async ({ node }, show) => {
      const table = await node.table<{ order: string }>(ORDERS, { from: "disk" });
      for (const [, { order }] of table) show(order);
      table.onChange((_, value) => show(value!.order));
    },
  },
  HTTP: { run: streaming(() => "") },
  "HTTP with last=0": { history: 0, run: streaming(() => "last=0") },
  "HTTP with since": { history: 0, run: streaming((since) => `since=${since}`) },
  "HTTP with from=disk": { isLocal: true, run: streaming(() => "from=disk") },
  "HTTP with a named reader": { isNamed: true, run: streaming(() => "reader=page") },
};
