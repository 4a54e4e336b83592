import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/** The system gives higher ports to outgoing connections, one of which could take the port before the test does. */
const PORTS = { from: 12_000, below: 32_768 };

/** Returns a port of 127.0.0.1 that was free a moment ago. */
export async function freePort() {
  for (;;) {
    const port = randomInt(PORTS.from, PORTS.below);
    const server = createServer().listen(port, "127.0.0.1");
    const error = await new Promise((resolve) => server.once("listening", resolve).once("error", resolve));
    if (error === undefined) return new Promise((resolve) => server.close(() => resolve(port)));
    if (error.code !== "EADDRINUSE") throw error;
  }
}
