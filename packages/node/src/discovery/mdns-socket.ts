/**
 * Sends and receives mDNS packets on every interface of the machine, through one socket.
 *
 * `multicast-dns` sends only on the interface of the default route. A host without a default route could send nothing,
 * and a host with several interfaces would use only one. This class therefore selects the socket's interface before
 * each packet. Node.js sends packets asynchronously, so the class waits until a packet has left before it selects the
 * next interface.
 *
 * `MdnsDiscovery` owns the socket. At most `MAX_WAITING` messages are queued, and each is sent as one packet per
 * interface.
 */

import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { isLoopback } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import type { Answer, Packet, Question } from "dns-packet";
import multicastDns from "multicast-dns";
import { allInterfaces, LOOPBACK } from "./mdns-interfaces.js";

const GROUP = "224.0.0.251";
const MDNS_PORT = 5353;
const MAX_WAITING = 8;
/** `multicast-dns` retries a failed join every five seconds, and reports no success. This much silence counts as one. */
const JOINED_MS = 12_000;
/**
 * On Linux, the socket binds to the multicast address, so that it does not intercept unicast packets for the machine's
 * own mDNS service. Other systems cannot send from a socket that is bound to a multicast address. The port must be
 * 5353, because receivers ignore answers from other ports (RFC 6762 §6).
 */
const BIND = process.platform === "linux" ? GROUP : "0.0.0.0";

export interface MdnsSocketOptions {
  /** The IPv4 addresses of the interfaces to use, or undefined for all interfaces. */
  readonly interfaces: readonly string[] | undefined;
  readonly port?: number;
  /** The address to bind to. Default: the multicast group on Linux, and 0.0.0.0 on other systems. */
  readonly bind?: string;
  /** Called after each attempt to send on an interface or to receive. `why` is undefined if the step works. */
  readonly onOutcome: (step: string, why: string | undefined) => void;
}

export type Message =
  | { readonly questions: Question[] }
  | { readonly answers: Answer[]; readonly additionals: Answer[] };

export class MdnsSocket {
  readonly #interfaces: readonly string[] | undefined;
  readonly #socket: Socket;
  readonly #mdns: multicastDns.MulticastDNS;
  #sending: Promise<void> = Promise.resolve();
  readonly #onOutcome: MdnsSocketOptions["onOutcome"];
  #deafTimer: NodeJS.Timeout | undefined;
  /** Interfaces that could not send the last message. */
  #mute: ReadonlySet<string> = new Set();
  #failedSends = 0;
  #waiting = 0;
  #closed: Promise<void> | undefined;

  private constructor(
    { interfaces, port = MDNS_PORT, bind = BIND, onOutcome }: MdnsSocketOptions,
    onPacket: (packet: Packet) => void,
    onInterface: () => void,
  ) {
    this.#interfaces = interfaces;
    this.#onOutcome = onOutcome;
    this.#socket = createSocket({ type: "udp4", reuseAddr: true });
    this.#mdns = multicastDns({
      socket: this.#socket,
      port,
      ip: GROUP,
      bind,
      // `multicast-dns` accepts a list for its option `interface`, although its type declarations allow only one
      // string.
      ...(interfaces === undefined ? {} : { interface: interfaces as unknown as string }),
    });
    const isLocal = interfaces?.every((address) => address === LOOPBACK) === true;
    this.#mdns.on("packet", (packet: Packet, from: RemoteInfo) => {
      if (!isLocal || isLoopback(from.address)) onPacket(packet);
    });
    this.#mdns.on("networkInterface", onInterface);
    this.#mdns.on("warning", (error: NodeJS.ErrnoException) => {
      // The library's other warnings are about packets that are not DNS messages.
      if (error.syscall !== "addMembership") return;
      onOutcome("receiving", `an interface cannot receive: ${textOf(error)}`);
      clearTimeout(this.#deafTimer);
      this.#deafTimer = setTimeout(() => onOutcome("receiving", undefined), JOINED_MS).unref();
    });
  }

  /**
   * Rejects if another program holds the port exclusively. `onInterface` is called when the machine joins another
   * network.
   */
  static async open(
    options: MdnsSocketOptions,
    onPacket: (packet: Packet) => void,
    onInterface: () => void,
  ): Promise<MdnsSocket> {
    const socket = new MdnsSocket(options, onPacket, onInterface);
    await once(socket.#mdns, "ready");
    socket.#mdns.on("error", () => {});
    return socket;
  }

  sizes(): Readonly<Record<string, number>> {
    return { mdnsWaiting: this.#waiting, mdnsFailedSends: this.#failedSends };
  }

  /** Sends on all interfaces. */
  send(message: Message): void {
    if (this.#closed !== undefined || this.#waiting >= MAX_WAITING) return;
    this.#waiting++;
    this.#sending = this.#sending.then(async () => {
      const mute = new Set<string>();
      for (const address of this.#interfaces ?? allInterfaces()) {
        const error = await this.#sendOn(address, message);
        if (error === undefined || this.#closed !== undefined) continue;
        mute.add(address);
        this.#failedSends++;
        this.#onOutcome(`sending on ${address}`, `${address} cannot send: ${textOf(error)}`);
      }
      for (const address of this.#mute) if (!mute.has(address)) this.#onOutcome(`sending on ${address}`, undefined);
      this.#mute = mute;
      this.#waiting--;
    });
  }

  close(): Promise<void> {
    clearTimeout(this.#deafTimer);
    this.#closed ??= new Promise((resolve) => this.#mdns.destroy(resolve));
    return this.#closed;
  }

  /** Resolves with the error if the interface cannot send. */
  #sendOn(address: string, message: Message): Promise<unknown> {
    return new Promise((resolve) => {
      if (this.#closed !== undefined) return resolve(undefined);
      const done = (error?: Error | null) => resolve(error ?? undefined);
      try {
        this.#socket.setMulticastInterface(address);
        // Pass a copy, because `multicast-dns` modifies its argument. A modified answer would be mistaken for a
        // question when it is sent on the next interface.
        if ("questions" in message) this.#mdns.query({ ...message }, done);
        else this.#mdns.respond({ ...message }, done);
      } catch (error) {
        resolve(error);
      }
    });
  }
}
