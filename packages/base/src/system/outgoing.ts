/**
 * Opens all outgoing TCP connections: to buckets, the targets of sinks, webhooks, collectors and consoles.
 * `tests/scripts/outgoing-connections.test.ts` fails if other code connects by itself.
 *
 * If a name has several addresses, Node.js gives up on each address but the last after 250 or 500 ms. On a satellite
 * uplink without IPv6, no attempt would ever succeed. So each address gets more time here, and addresses without a
 * route are left out. The last attempt, which has no time limit, then goes to an address that can answer.
 *
 * The settings apply to single connections, because a library must not change the connections of its program.
 */
import { createSocket } from "node:dgram";
import dns, { type LookupAddress } from "node:dns";
import type { Agent, ClientRequest } from "node:http";
import type { AgentOptions, RequestOptions } from "node:https";
import { getDefaultAutoSelectFamilyAttemptTimeout, type LookupFunction, Socket } from "node:net";

/**
 * TCP repeats a lost SYN after 1 s and 3 s. The time is not longer, because an address that drops all packets delays
 * each new connection by this much. A longer default of the process stays in force.
 */
const ATTEMPT_MS = 4_000;
const NO_ROUTE = /^(ENETUNREACH|EHOSTUNREACH|EADDRNOTAVAIL|EAFNOSUPPORT)$/;

/** Like `request` of `node:http` or `node:https`, whichever the URL needs. It follows no redirect. */
export function outgoingRequest(url: string | URL, options: RequestOptions): ClientRequest {
  return moduleFor(url).request(url, { ...options, ...connectOptions() });
}

/** Creates a pool of connections for `outgoingRequest`. Its owner must call `destroy`. */
export function outgoingAgent(url: string | URL, options: AgentOptions): Agent {
  return new (moduleFor(url).Agent)(options);
}

/**
 * Creates a socket that is not connected yet. Call `connect(port, host)` or `connect(path)`, or pass the socket to a
 * client that does so. For TLS, pass the socket on to `tls.connect({ socket })`.
 */
export function outgoingSocket(): Socket {
  const socket = new Socket();
  const connect = socket.connect.bind(socket);
  return Object.assign(socket, {
    connect: (portOrPath: number | string, host?: string) =>
      typeof portOrPath === "string" ? connect(portOrPath) : connect({ port: portOrPath, host, ...connectOptions() }),
  });
}

/** Loads the module on first use, because most nodes need neither module. */
const moduleFor = (url: string | URL) =>
  /^https:/i.test(String(url)) ? process.getBuiltinModule("node:https") : process.getBuiltinModule("node:http");

const connectOptions = () => ({
  autoSelectFamilyAttemptTimeout: Math.max(ATTEMPT_MS, getDefaultAutoSelectFamilyAttemptTimeout()),
  lookup: lookUpRoutable,
});

/** Like `dns.lookup`, but leaves out the addresses to which this machine has no route, unless none would remain. */
const lookUpRoutable: LookupFunction = (host, options, done) =>
  dns.lookup(host, options, (error, found, family) => {
    if (error || typeof found === "string" || found.length < 2) return done(error, found, family);
    void Promise.all(found.map(hasRoute)).then((routes) => {
      const routable = found.filter((_, at) => routes[at]);
      done(null, routable.length > 0 ? routable : found);
    });
  });

/** Asks the kernel for a route. Connecting a UDP socket sends no packet. */
function hasRoute({ address, family }: LookupAddress): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(family === 6 ? "udp6" : "udp4");
    const finish = (error?: NodeJS.ErrnoException): void => {
      socket.close();
      resolve(!NO_ROUTE.test(error?.code ?? ""));
    };
    socket.once("error", finish).bind({ exclusive: true }, () => socket.connect(9, address, finish));
  });
}
