/** Helpers for tests of the transport: ids, hellos, recorded events, and a peer that the test controls itself. */
import type { Hello } from "@meshwork/protocol";
import { OPEN_GATE } from "../admission/gatekeeper.js";
import { exchangeHello, type HelloExchange } from "../admission/hello.js";
import { type Clock, systemClock } from "../clock.js";
import { TransportCounters } from "../counters.js";
import { DEFAULT_LIMITS } from "../limits.js";
import type { LinkConnection, LinkEndpoint } from "../link/link.js";
import type { Transport } from "../transport.js";
import { ALPN_MESHWORK, type TransportEvent } from "../types.js";

/** Limit for every wait on the system clock. Even a slow, busy machine stays below it, so only a hang exceeds it. */
export const HANG_LIMIT_MS = 20_000;

export function helloOf(bootNonce: number, more: Partial<Hello> = {}): Hello {
  return {
    protocolVersion: 1,
    bootNonce: bootNonce.toString(16).padStart(16, "0"),
    mesh: "mesh1",
    topics: ["0a".repeat(32)],
    role: "member",
    name: `mesh1.test.${bootNonce}`,
    ...more,
  };
}

export type EventOf<K extends TransportEvent["kind"]> = Extract<TransportEvent, { kind: K }>;

export interface Recorder {
  readonly all: readonly TransportEvent[];
  of<K extends TransportEvent["kind"]>(kind: K): EventOf<K>[];
}

export function record(transport: Transport): Recorder {
  const all: TransportEvent[] = [];
  transport.onEvent((event) => all.push(event));
  return { all, of: (kind) => all.filter((event): event is EventOf<typeof kind> => event.kind === kind) };
}

/** Resolves with the first event that matches. */
export function nextEvent(transport: Transport, matches: (event: TransportEvent) => boolean): Promise<TransportEvent> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("the event did not arrive")), HANG_LIMIT_MS);
    const remove = transport.onEvent((event) => {
      if (!matches(event)) return;
      clearTimeout(timer);
      remove();
      resolve(event);
    });
  });
}

export function helloExchange(link: LinkConnection, hello: Hello, clock: Clock): HelloExchange {
  const judge = (shown: Hello) => OPEN_GATE.judge(link.remoteId, shown);
  const counters = new TransportCounters();
  return { link, own: () => hello, gate: OPEN_GATE, judge, clock, limits: DEFAULT_LIMITS, counters };
}

/**
 * Opens a connection to `target` and exchanges hellos. The dialling side has no `Transport`, so a test can use the raw
 * connection to act as a misbehaving peer.
 */
export async function dialRaw(
  endpoint: LinkEndpoint,
  target: Transport,
  hello: Hello,
  alpn = ALPN_MESHWORK,
): Promise<LinkConnection> {
  const link = await endpoint.connect(target.id, target.boundAddresses(), alpn, { timeoutMs: HANG_LIMIT_MS });
  await exchangeHello(helloExchange(link, hello, systemClock));
  return link;
}

/** Polls until `holds` returns true. Use this for states that no event announces. */
export async function eventually(holds: () => boolean): Promise<void> {
  const deadline = performance.now() + HANG_LIMIT_MS;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`not reached within ${HANG_LIMIT_MS} ms: ${holds}`);
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
}
