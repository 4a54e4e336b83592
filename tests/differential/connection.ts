/**
 * A raw MQTT connection, built on `mqtt-packet`. It acknowledges messages, but never retries or reconnects. It makes
 * the test fail if the broker sends a forbidden reason code, exceeds Receive Maximum, or closes unexpectedly.
 */
import { connect, type NetConnectOpts, type Socket } from "node:net";
import { generate, type IConnectPacket, type IPublishPacket, type Packet, parser } from "mqtt-packet";
import { printAnswer } from "./inbox.js";
import type { Progress } from "./progress.js";
import { forbiddenReasonCode } from "./reason-codes.js";

interface ConnectionOptions {
  readonly address: NetConnectOpts;
  readonly connect: IConnectPacket;
  readonly progress: Progress;
  readonly onMessage: (packet: IPublishPacket) => void;
  readonly onAnswer: (answer: string) => void;
}

export class Connection {
  readonly version: 4 | 5;
  /** The number of packets that have arrived, without the answers to pings. */
  packetCount = 0;
  isClosed = false;
  /** True if the test expects the broker to close this connection. */
  mayClose = false;
  ignoresMessages = false;
  readonly #options: ConnectionOptions;
  readonly #socket: Socket;
  /**
   * The packet ids of the client's requests that the broker has not fully acknowledged yet. CONNECT is tracked under
   * the id 0.
   */
  readonly #requests = new Set([0]);
  /** The packet ids of received messages that the client has not fully acknowledged yet. */
  readonly #inFlight = new Set<number>();
  #heldAcknowledgements: Packet[] | undefined;
  #lastId = 0;
  #openPings = 0;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.version = options.connect.protocolVersion as 4 | 5;
    const packets = parser({ protocolVersion: this.version });
    packets.on("packet", (packet) => this.#receive(packet));
    packets.on("error", (error) => this.#fail(`got a malformed packet: ${error.message}`));
    this.#socket = connect({ ...options.address, noDelay: true });
    this.#socket.on("data", (chunk) => {
      packets.parse(chunk);
      options.progress.notify();
    });
    // Ignore socket errors. Each error is followed by "close", whose listener reports an unexpected disconnect.
    this.#socket.on("error", () => {});
    this.#socket.on("close", () => {
      this.isClosed = true;
      if (!this.mayClose) this.#fail("lost its connection");
      options.progress.notify();
    });
    this.#write(options.connect);
  }

  get isSlow(): boolean {
    return this.#heldAcknowledgements !== undefined || this.#socket.isPaused();
  }

  /** Sends the packets in a single write, and waits until the broker has fully acknowledged them. */
  async request(packets: readonly Packet[] = []): Promise<void> {
    if (packets.length > 0) this.#socket.write(this.#encode(packets));
    await this.#until("has its answers", () => this.#requests.size === 0);
  }

  /**
   * Sends a ping and waits for the answer, which proves that the broker has read all earlier packets of this client.
   */
  async ping(): Promise<void> {
    this.#openPings++;
    this.#write({ cmd: "pingreq" });
    await this.#until("has an answer to its ping", () => this.#openPings === 0);
    if (!this.isSlow && !this.ignoresMessages) await this.#until("has each PUBREL", () => this.#inFlight.size === 0);
  }

  /** Sends the packets and closes the socket in a single call. Then waits until the broker has closed its side too. */
  async close(packets: readonly Packet[]): Promise<void> {
    this.mayClose = true;
    this.#socket.end(this.#encode(packets));
    await this.closed();
  }

  closed(): Promise<void> {
    return this.#until("is closed by the broker", () => this.isClosed);
  }

  destroy(): void {
    this.mayClose = true;
    this.#socket.destroy();
  }

  holdAcknowledgements(): void {
    this.#heldAcknowledgements = [];
  }

  stopReading(): void {
    this.#socket.pause();
  }

  resume(): void {
    const held = this.#heldAcknowledgements ?? [];
    this.#heldAcknowledgements = undefined;
    for (const packet of held) this.#acknowledge(packet);
    this.#socket.resume();
  }

  #receive(packet: Packet): void {
    const forbidden = forbiddenReasonCode(packet, this.version);
    if (forbidden !== undefined) this.#fail(`got ${packet.cmd} with the forbidden code 0x${forbidden.toString(16)}`);
    // Ignore packets that arrive after the client has closed. Their number depends on timing, so they cannot be
    // compared.
    if (this.#socket.writableEnded) return;
    if (packet.cmd === "pingresp") {
      this.#openPings--;
      return;
    }
    this.packetCount++;
    const { messageId = 0 } = packet;
    if (packet.cmd === "publish") this.#receiveMessage(packet);
    else if (packet.cmd === "pubrel") this.#acknowledge({ cmd: "pubcomp", messageId });
    else {
      this.#options.onAnswer(printAnswer(packet));
      if (packet.cmd === "disconnect" && !this.mayClose) this.#fail(`got ${printAnswer(packet)}`);
      if (packet.cmd === "pubrec" && (packet.reasonCode ?? 0) < 0x80) this.#write({ cmd: "pubrel", messageId });
      else this.#requests.delete(messageId);
    }
  }

  #receiveMessage(packet: IPublishPacket): void {
    const { qos, messageId = 0 } = packet;
    if (qos > 0) {
      if (this.#inFlight.has(messageId)) this.#fail(`got the packet id ${messageId}, which is in use`);
      this.#inFlight.add(messageId);
      const { receiveMaximum = 65_535 } = this.#options.connect.properties ?? {};
      if (this.#inFlight.size > receiveMaximum) this.#fail(`got more than its Receive Maximum of ${receiveMaximum}`);
    }
    if (this.ignoresMessages) return;
    this.#options.onMessage(packet);
    if (qos > 0) this.#acknowledge({ cmd: qos === 1 ? "puback" : "pubrec", messageId });
  }

  #acknowledge(packet: Packet): void {
    if (this.#heldAcknowledgements !== undefined) {
      this.#heldAcknowledgements.push(packet);
      return;
    }
    if (packet.cmd !== "pubrec") this.#inFlight.delete(packet.messageId!);
    this.#write(packet);
  }

  /** Encodes the packets. Each packet that needs an answer from the broker gets a new packet id. */
  #encode(packets: readonly Packet[]): Buffer {
    const encoded = packets.map((packet) => {
      const isAnswered = packet.cmd === "publish" ? packet.qos > 0 : packet.cmd !== "disconnect";
      if (isAnswered) this.#requests.add(++this.#lastId);
      return generate(isAnswered ? { ...packet, messageId: this.#lastId } : packet, { protocolVersion: this.version });
    });
    return Buffer.concat(encoded);
  }

  #write(packet: Packet): void {
    this.#socket.write(generate(packet, { protocolVersion: this.version }));
  }

  #until(what: string, condition: () => boolean): Promise<void> {
    return this.#options.progress.until(`${this.#options.connect.clientId} ${what}`, condition);
  }

  #fail(why: string): void {
    this.#options.progress.fail(`${this.#options.connect.clientId} ${why}`);
  }
}
