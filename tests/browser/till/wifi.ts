/** The network between a device and its node: an HTTP proxy on loopback that fails on demand. */
import { once } from "node:events";
import { createServer, type RequestListener, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";

/** Registers work for the end of a test. */
export type Defer = (cleanUp: () => Promise<void> | void) => void;

export async function serve(defer: Defer, listener: RequestListener) {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const close = () => server.close().closeAllConnections();
  defer(close);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}

/** `silent` swallows requests, `deaf` loses the answers to appends, and `portal` answers everything with 200. */
export type Mode = "up" | "down" | "silent" | "deaf" | "portal";
const OPEN_TO_ALL = { "access-control-allow-origin": "*", "access-control-allow-headers": "*, authorization" };

export async function startWifi(defer: Defer, port: number) {
  let mode: Mode = "up";
  const running = new Set<ServerResponse>();
  const { url } = await serve(defer, (asked, response) => {
    const { method, url: path, headers } = asked;
    if (mode === "silent") return;
    if (mode === "down") return void response.destroy();
    if (mode === "portal") return void response.writeHead(200, OPEN_TO_ALL).end('{"id":"accept-the-terms"}');
    if (Number(headers["content-length"]) > wifi.maxBytes) return void response.writeHead(413, OPEN_TO_ALL).end();
    const passed = request({ host: "127.0.0.1", port, method, path, headers }, (answer) => {
      if (mode === "deaf" && "idempotency-key" in headers) return void response.destroy();
      if (path === "/watch") answer.on("data", ({ length }) => (wifi.watchedBytes += length));
      pipeline(answer, response.writeHead(answer.statusCode!, answer.headers), () => {});
    });
    running.add(response);
    response.on("close", () => {
      running.delete(response);
      if (!response.writableFinished) passed.destroy();
    });
    asked.pipe(passed).on("error", () => response.destroy());
  });
  const wifi = {
    url,
    watchedBytes: 0,
    maxBytes: Infinity,
    streams: () => [...running].filter(({ req }) => req.url === "/watch").length,
    set(next: Mode) {
      mode = next;
      if (mode === "down" || mode === "portal") for (const response of running) response.destroy();
    },
  };
  return wifi;
}
