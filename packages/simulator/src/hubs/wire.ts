/**
 * One TCP connection between a device and a hub. The hub gets a stream of real MQTT bytes. The connection also records
 * what the hub has seen and when, because the judges must know that even if the device does not.
 */
import { Duplex } from "node:stream";
import { encodePacket, FieldReader, type Packet, PacketType, type Qos } from "@meshwork/mqtt/hub";
import type { Port } from "./hub.js";
import type { HubWorld } from "./world.js";
import { NEVER } from "./world.js";

/** A packet from the hub. Fields that the packet's type lacks are 0, false or empty. */
export interface Answer {
  readonly type: keyof typeof PacketType;
  readonly packetId: number;
  readonly reason: number;
  readonly isPresent: boolean;
  readonly topic: string;
  readonly payload: string;
  readonly qos: Qos;
  readonly retain: boolean;
  /** When the hub wrote the packet. */
  readonly writtenMs: number;
}

interface WireOptions {
  readonly world: HubWorld;
  readonly port: Port;
  readonly version: 4 | 5;
  readonly latencyMs: number;
  readonly onAnswer: (answer: Answer) => void;
  /** Called when the device notices that the hub has closed the connection, or has crashed. */
  readonly onClosed: () => void;
}

const TYPES = Object.keys(PacketType) as Answer["type"][];

export class Wire {
  /** The CONNACK with which the hub has accepted the device, even if it never arrived. */
  accepted: Answer | undefined;
  /** When bytes last reached the hub. */
  heardMs = 0;
  /** When the connection ended for the hub, or the hub's process ended. */
  endedMs = NEVER;
  /** When the hub had finished with the connection, so that it handles no more of its packets. */
  finishedMs = NEVER;
  readonly #options: WireOptions;
  readonly #stream: Duplex;
  /** What is on its way to the hub, in order. */
  readonly #toHub: (() => void)[] = [];
  #isAttached = true;

  constructor(options: WireOptions) {
    const { port } = options;
    this.#options = options;
    this.#stream = new Duplex({
      read: () => {},
      write: (bytes: Buffer, _, done) => {
        if (port.node.life.isAlive) this.#fromHub(bytes);
        done();
      },
      final: (done) => {
        this.#closedByHub();
        done();
      },
    });
    this.#stream.once("close", () => this.#ended());
    void port.node.ended.then(() => this.#closedByHub());
    this.#travel(() => port.accept(this.#stream));
  }

  /** `onArrived` is called when the packet reaches a hub that still reads from the connection. */
  send(packet: Packet, onArrived?: () => void): void {
    const bytes = encodePacket(packet, this.#options.version);
    this.#travel(() => {
      if (this.endedMs !== NEVER) return;
      this.heardMs = this.#options.world.nowMs;
      onArrived?.();
      this.#stream.push(bytes);
    });
  }

  /**
   * Ends the connection for the device. With "close", the packets that are under way still arrive. With "reset" they
   * are lost. With "silence" they are lost too, and the hub is not told.
   */
  leave(how: "close" | "reset" | "silence"): void {
    this.#isAttached = false;
    if (how !== "close") this.#toHub.fill(() => {});
    if (how === "silence") return;
    this.#travel(() => {
      this.#ended();
      if (how === "close") this.#stream.push(null);
      else this.#stream.destroy();
    });
  }

  #travel(arrive: () => void): void {
    const { port, latencyMs } = this.#options;
    this.#toHub.push(arrive);
    port.node.life.after(latencyMs, () => this.#toHub.shift()!());
  }

  #toDevice(arrive: () => void): void {
    const { world, latencyMs } = this.#options;
    world.mesh.clock.after(latencyMs, () => this.#isAttached && arrive());
  }

  #ended(): void {
    if (this.endedMs !== NEVER) return;
    this.endedMs = this.#options.world.nowMs;
    this.#toDevice(this.#options.onClosed);
  }

  #closedByHub(): void {
    this.finishedMs = Math.min(this.finishedMs, this.#options.world.nowMs);
    this.#ended();
  }

  /** The hub writes only whole packets, unless a payload is large. */
  #fromHub(bytes: Buffer): void {
    const { world, version, onAnswer } = this.#options;
    const answers: Answer[] = [];
    for (const reader = new FieldReader(bytes); reader.left > 0; )
      answers.push(decode(reader.byte(), reader.section(reader.variable()), version, world.nowMs));
    this.accepted ??= answers.find(({ type, reason }) => type === "connack" && reason === 0);
    this.#toDevice(() => {
      for (const answer of answers) if (this.#isAttached) onAnswer(answer);
    });
  }
}

function decode(first: number, fields: FieldReader, version: 4 | 5, writtenMs: number): Answer {
  const type = TYPES[(first >> 4) - 1]!;
  const qos = (type === "publish" ? (first >> 1) & 3 : 0) as Qos;
  const isPresent = type === "connack" && fields.byte() === 1;
  const topic = type === "publish" ? fields.text() : "";
  const hasId = type === "publish" ? qos > 0 : !["connack", "pingresp", "disconnect"].includes(type);
  const packetId = hasId ? fields.uint16() : 0;
  if (version === 5 && ["publish", "suback", "unsuback"].includes(type)) fields.section(fields.variable());
  const payload = type === "publish" ? fields.take(fields.left).toString() : "";
  const reason = fields.left > 0 ? fields.byte() : 0;
  return { type, packetId, reason, isPresent, topic, payload, qos, retain: (first & 1) === 1, writtenMs };
}
