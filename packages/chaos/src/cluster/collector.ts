/**
 * A telemetry collector (OTLP over HTTP) that can be made to fail. It always discards the data that it receives, so
 * making it fail loses no telemetry that the user would otherwise see.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/**
 * A collector that is `gone` refuses connections. A collector that is `hanging` reads requests but never answers them.
 */
export type CollectorState = "ok" | "gone" | "hanging";

export class Collector {
  readonly #server: Server;
  readonly #host: string;
  /** The port to listen on. If it is 0, the first start picks a free port, and later starts reuse that port. */
  #port: number;
  #state: CollectorState = "gone";
  /** State changes run one after the other. */
  #changing: Promise<void> = Promise.resolve();

  constructor(host: string, port: number) {
    this.#host = host;
    this.#port = port;
    this.#server = createServer((request, response) => {
      request.on("data", () => {});
      request.on("end", () => {
        if (this.#state === "hanging") return;
        response.writeHead(200, { "content-type": "application/x-protobuf" });
        response.end();
      });
    });
  }

  /** The collector's URL. It is valid once the collector has been started. */
  get url(): string {
    return `http://${this.#host}:${this.#port}`;
  }

  set(next: CollectorState): Promise<void> {
    const change = this.#changing.catch(() => {}).then(() => this.#change(next));
    this.#changing = change;
    return change;
  }

  async #change(next: CollectorState): Promise<void> {
    const server = this.#server;
    if (next === "gone" && server.listening) {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    } else if (next !== "gone" && !server.listening) {
      await once(server.listen(this.#port, this.#host), "listening");
      this.#port = (server.address() as AddressInfo).port;
    }
    // Closes the connections of requests that never got an answer, so that their senders can retry.
    if (this.#state === "hanging" && next === "ok") server.closeAllConnections();
    this.#state = next;
  }
}

/**
 * Says whether the telemetry collector and the name server of the test network are working. services-process.ts runs
 * both.
 */
export interface Services {
  collector: CollectorState;
  /** The state of the name server. In the state `gone`, it reads queries but never answers them. */
  dns: "ok" | "gone";
}

export const COLLECTOR_PORT = 4_318;
export const DNS_PORT = 53;
