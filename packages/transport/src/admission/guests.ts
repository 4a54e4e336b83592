/**
 * Serves guests, which here are nodes that have no pass yet and want to redeem a ticket. A guest connects with a
 * separate protocol, sends one request and gets one answer. It skips the normal handshake, and never becomes a peer.
 *
 * `Transport` owns this object. At most `maxGuests` guests are served at a time, each for at most `guestMs`. At the
 * limit, a new guest replaces the guest that has been idle longest.
 */
import { MeshError } from "@meshwork/base";
import { encodeFrame } from "@meshwork/protocol";
import { type Clock, withTimeout } from "../clock.js";
import { closeToken } from "../close-tokens.js";
import type { TransportLimits } from "../limits.js";
import type { LinkConnection, LinkEndpoint } from "../link/link.js";
import { StreamReader } from "../streams/stream-reader.js";
import { ALPN_ADMISSION, CloseCode, type GuestHandler } from "../types.js";

/** This size is enough for the longest answer that an issuer sends when a node redeems a ticket. */
const MAX_FRAME_BYTES = 12_288;

export class Guests {
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #handler: () => GuestHandler | undefined;
  /**
   * The guests that have not sent their request yet, or already have their answer. The guest that has been silent
   * longest comes first.
   */
  readonly #silent = new Set<LinkConnection>();
  #served = 0;

  constructor(clock: Clock, limits: TransportLimits, handler: () => GuestHandler | undefined) {
    this.#clock = clock;
    this.#limits = limits;
    this.#handler = handler;
  }

  get size(): number {
    return this.#served;
  }

  accept(link: LinkConnection): void {
    const handler = this.#handler();
    if (handler === undefined || (this.#served >= this.#limits.maxGuests && !this.#makeRoom())) {
      refuse(link);
      return;
    }
    this.#served += 1;
    this.#silent.add(link);
    void link.closed.then(() => {
      this.#served -= 1;
      this.#silent.delete(link);
    });
    const tooSlow = () => new Error("too slow");
    withTimeout(this.#clock, this.#serve(link, handler), this.#limits.guestMs, tooSlow).catch(() => refuse(link));
  }

  #makeRoom(): boolean {
    const oldest = this.#silent.values().next().value;
    if (oldest === undefined) return false;
    this.#silent.delete(oldest);
    refuse(oldest);
    return true;
  }

  /** Resolves when the guest has closed the connection, which it does after it has read the answer. */
  async #serve(link: LinkConnection, handler: GuestHandler): Promise<void> {
    const stream = await link.acceptBi();
    if (stream === null) return;
    const request = await new StreamReader(stream.recv, { maxFrameBytes: MAX_FRAME_BYTES, maxFrames: 1 }).next();
    this.#silent.delete(link);
    if (request === null) throw new Error("no request");
    const path = link.path();
    const guest = { id: link.remoteId, address: path?.kind === "direct" ? path.address : undefined };
    await stream.send.write(encodeFrame(await handler(guest, request)));
    await stream.send.finish();
    this.#silent.add(link);
    await link.closed;
    this.#silent.delete(link);
  }
}

/** Closes a connection for which this node has no free slot. */
export function refuse(link: LinkConnection): void {
  link.close(CloseCode.overCapacity, closeToken(CloseCode.overCapacity));
}

/** Connects as a guest, sends the request and returns the answer. Rejects with a MeshError. */
export async function askAsGuest(
  endpoint: LinkEndpoint,
  clock: Clock,
  target: { readonly id: string; readonly addresses: readonly string[] },
  request: Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array> {
  const deadlineMs = clock.now() + timeoutMs;
  let link: LinkConnection | undefined;
  const ask = async () => {
    link = await endpoint.connect(target.id, target.addresses, ALPN_ADMISSION, { timeoutMs });
    const stream = await link.openBi();
    await stream.send.write(encodeFrame(request));
    const answer = await new StreamReader(stream.recv, { maxFrameBytes: MAX_FRAME_BYTES, maxFrames: 1 }).next();
    if (answer === null) throw new Error("no answer");
    return answer;
  };
  try {
    return await withTimeout(clock, ask(), deadlineMs - clock.now(), () => new Error(`no answer in ${timeoutMs} ms`));
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new MeshError("MESH_E_UNREACHABLE", `${target.id}: ${why}`, { cause: error });
  } finally {
    link?.close(CloseCode.shutdown, closeToken(CloseCode.shutdown));
  }
}
