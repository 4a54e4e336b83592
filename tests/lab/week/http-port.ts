/** An HTTP port on the loopback address of a lab host. The test reaches it through a Unix socket. */
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";

const TIMEOUT_MS = 30_000;

export class HttpPort {
  token = "";
  readonly #socketPath: string;
  readonly #port: number;

  constructor(socketPath: string, port: number) {
    this.#socketPath = socketPath;
    this.#port = port;
  }

  /** Returns the body of a successful answer, and throws for any other answer. */
  async call(method: string, path: string, body?: unknown): Promise<string> {
    return text(await this.open(method, path, body));
  }

  /** Like `call`, but resolves as soon as the answer begins. */
  async open(method: string, path: string, body?: unknown): Promise<IncomingMessage> {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const headers = {
      host: `127.0.0.1:${this.#port}`,
      authorization: `Bearer ${this.token}`,
      "content-type": "application/json",
    };
    const options = { socketPath: this.#socketPath, method, path, headers, signal };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(options, resolve).on("error", reject).end(JSON.stringify(body));
    });
    if (response.statusCode! >= 300)
      throw new Error(`${method} ${path}: ${response.statusCode} ${await text(response)}`);
    return response;
  }
}
