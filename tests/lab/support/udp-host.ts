/** Plain UDP sockets on hosts of the lab, to test the network without nodes. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Lab, LabHost } from "meshwork/chaos";
import { eventually } from "../../kit/wait.mjs";
import { startOnHost } from "./start-on-host.js";

const PROGRAM = join(import.meta.dirname, "udp-process.mjs");

export interface Datagram {
  readonly text: string;
  readonly bytes: number;
  /** The sender's address, as the receiver sees it. */
  readonly address: string;
  readonly port: number;
  /** The arrival time, on the machine's monotonic clock. */
  readonly atMs: number;
}

type Told = Datagram & {
  readonly socket?: number;
  readonly call?: number;
  readonly value?: unknown;
  readonly error?: string;
};

export class UdpSocket {
  readonly port: number;
  readonly received: Datagram[] = [];
  readonly #send: (input: object) => Promise<unknown>;

  constructor(port: number, send: (input: object) => Promise<unknown>) {
    this.port = port;
    this.#send = send;
  }

  /** Sends a datagram for each text, in this order. Each is padded to `bytes`. */
  async send(texts: string | readonly string[], address: string, port: number, bytes = 0): Promise<void> {
    await this.#send({ texts: [texts].flat(), bytes, address, port });
  }

  /** Waits for a datagram with this text. */
  receives(text: string): Promise<Datagram> {
    return eventually(`${text} arrives`, async () => this.received.find((datagram) => datagram.text.trim() === text));
  }

  async receivesCount(count: number): Promise<void> {
    await eventually(`${count} datagrams arrive`, async () => this.received.length >= count);
  }

  get texts(): string[] {
    return this.received.map(({ text }) => text.trim());
  }
}

export class UdpHost {
  readonly #child: ChildProcess;
  readonly #sockets = new Map<number, UdpSocket>();
  #calls = 0;

  static async on(lab: Lab, host: LabHost): Promise<UdpHost> {
    const child = startOnHost(lab, host, [PROGRAM], { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    await once(child, "message");
    return new UdpHost(child);
  }

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.setMaxListeners(0);
    child.on("message", (told: Told) => {
      if (told.socket !== undefined) this.#sockets.get(told.socket)?.received.push(told);
    });
  }

  async open(port = 0): Promise<UdpSocket> {
    const opened = (await this.#order("open", { port })) as { id: number; port: number };
    const socket = new UdpSocket(opened.port, (input) => this.#order("send", { ...input, id: opened.id }));
    this.#sockets.set(opened.id, socket);
    return socket;
  }

  #order(order: string, input: object): Promise<unknown> {
    const call = ++this.#calls;
    return new Promise((resolve, reject) => {
      const listen = (told: Told) => {
        if (told.call !== call) return;
        this.#child.off("message", listen);
        if (told.error === undefined) resolve(told.value);
        else reject(new Error(told.error));
      };
      this.#child.on("message", listen);
      this.#child.send({ order, call, input });
    });
  }
}
