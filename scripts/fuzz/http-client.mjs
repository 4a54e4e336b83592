/** Sends requests over node:http with persistent connections, and raw text over plain sockets. */
import { Agent, request as httpRequest } from "node:http";
import { connect } from "node:net";

export class HttpClient {
  #url;
  #agent = new Agent({ keepAlive: true, maxSockets: 16 });

  constructor(url) {
    this.#url = new URL(url);
  }

  close() {
    this.#agent.destroy();
  }

  /**
   * Resolves with one of:
   * - `{ outcome: "answered", status, contentType, body, complete }`
   * - `{ outcome: "left" }` if `timeoutMs` ended before the answer began
   * - `{ outcome: "broken", reason }`
   */
  send({ method, target, headers, body, timeoutMs }) {
    return new Promise((resolve) => {
      const { hostname, port } = this.#url;
      const length = body === undefined ? {} : { "content-length": Buffer.byteLength(body) };
      const order = { hostname, port, agent: this.#agent, method, path: target, headers: { ...headers, ...length } };
      const chunks = [];
      let response;
      const answered = () =>
        resolve({
          outcome: "answered",
          status: response.statusCode,
          contentType: response.headers["content-type"] ?? "",
          body: Buffer.concat(chunks).toString("utf8"),
          complete: response.complete,
        });
      const broken = (error) => resolve({ outcome: "broken", reason: error.code ?? error.message });
      const request = httpRequest(order, (incoming) => {
        response = incoming;
        incoming.on("data", (chunk) => chunks.push(chunk));
        incoming.on("end", answered).on("error", broken);
      });
      const timer = setTimeout(() => {
        if (response === undefined) resolve({ outcome: "left" });
        else answered();
        request.destroy();
      }, timeoutMs);
      request.on("error", broken).on("close", () => clearTimeout(timer));
      request.end(body);
    });
  }

  /**
   * Sends text over a plain socket. Resolves with the HTTP status codes of the responses that arrive within `waitMs`.
   */
  sendRaw({ text, waitMs }) {
    const { hostname, port, host } = this.#url;
    const filled = Buffer.from(text.toString("latin1").replaceAll("HOST", host), "latin1");
    return new Promise((resolve) => {
      let answer = "";
      const socket = connect(Number(port), hostname, () => socket.write(filled)).setEncoding("latin1");
      setTimeout(() => socket.destroy(), waitMs);
      socket.on("data", (chunk) => {
        answer += chunk;
      });
      // Ignore socket errors, because the server may reset the connection after a malformed request.
      socket.on("error", () => {});
      socket.on("close", () =>
        resolve([...answer.matchAll(/(?:^|\r\n)HTTP\/1\.1 (\d{3})/g)].map((match) => Number(match[1]))),
      );
    });
  }
}
