/** A Kafka client for tests and the simulator. It sends single requests over any stream, and retries nothing. */
import type { Duplex } from "node:stream";
import { API_VERSIONS, decodeResponse, type Exchange, encodeRequest } from "../wire/codec.js";
import type { ApiName, ReceivedResponseOf, SentRequestOf } from "../wire/messages.js";

const NEWEST = new Map(API_VERSIONS.map(({ name, maxVersion }) => [name, maxVersion]));

/** The connection has closed before the response arrived. */
export class ConnectionClosed extends Error {}

export class TestClient {
  readonly stream: Duplex;
  /** Resolves when the connection has closed. */
  readonly closed: Promise<void>;
  readonly #clientId: string;
  /** The requests that wait for their responses, oldest first. */
  readonly #waiting: { resolve(frame: Buffer): void; reject(error: Error): void }[] = [];
  #received: Buffer[] = [];
  #receivedBytes = 0;
  #neededBytes = 4;
  #nextId = 1;

  constructor(stream: Duplex, clientId = "test") {
    this.stream = stream;
    this.#clientId = clientId;
    stream.on("data", (chunk: Buffer) => this.#receive(chunk));
    stream.on("error", () => stream.destroy());
    stream.on("end", () => stream.destroy());
    this.closed = new Promise((resolve) => {
      stream.on("close", () => {
        for (const { reject } of this.#waiting.splice(0)) reject(new ConnectionClosed("the connection has closed"));
        resolve();
      });
    });
  }

  /** Sends a request at once, by default in its newest version, and resolves with the response. */
  async call<A extends ApiName>(api: A, request: SentRequestOf<A>, version?: number): Promise<ReceivedResponseOf<A>> {
    if (this.stream.destroyed) throw new ConnectionClosed("the connection has closed");
    const exchange = this.#exchange(api, version);
    const bytes = Buffer.concat(encodeRequest(exchange, this.#clientId, request));
    const frame = new Promise<Buffer>((resolve, reject) => this.#waiting.push({ resolve, reject }));
    this.stream.write(bytes);
    return decodeResponse(exchange, await frame);
  }

  /** Sends a request that gets no response, which is Produce with `acks: 0`. */
  send<A extends ApiName>(api: A, request: SentRequestOf<A>, version?: number): void {
    this.stream.write(Buffer.concat(encodeRequest(this.#exchange(api, version), this.#clientId, request)));
  }

  /** Logs in with SASL PLAIN. */
  async logIn(name: string, token: string): Promise<ReceivedResponseOf<"SaslAuthenticate">> {
    await this.call("SaslHandshake", { mechanism: "PLAIN" });
    return this.call("SaslAuthenticate", { authBytes: Buffer.from(`\0${name}\0${token}`) });
  }

  close(): void {
    this.stream.destroy();
  }

  #exchange<A extends ApiName>(api: A, version = NEWEST.get(api)!): Exchange<A> {
    return { api, version, correlationId: this.#nextId++ };
  }

  #receive(chunk: Buffer): void {
    this.#received.push(chunk);
    this.#receivedBytes += chunk.length;
    if (this.#receivedBytes < this.#neededBytes) return;
    let bytes = Buffer.concat(this.#received);
    for (;;) {
      this.#neededBytes = bytes.length < 4 ? 4 : 4 + bytes.readUInt32BE(0);
      if (bytes.length < this.#neededBytes) break;
      const request = this.#waiting.shift();
      if (request === undefined) throw new Error("the broker has sent a response without a request");
      request.resolve(bytes.subarray(4, this.#neededBytes));
      bytes = bytes.subarray(this.#neededBytes);
    }
    this.#received = [bytes];
    this.#receivedBytes = bytes.length;
  }
}
