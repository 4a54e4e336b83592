/**
 * Sends telemetry over the mesh (tag 0x05) to a console, which stores it. Also receives
 * batches from other nodes, and stores them or forwards them to a console.
 *
 * 1. A batch is accepted only from a member or an observer of one of this node's meshes.
 * 2. A console is a node of type `console` that is in a directory or is connected. A
 *    node that knows none asks some of its peers, which forward the batch once.
 * 3. Telemetry contains names from all of this node's meshes, so it is sent only to a peer that is admitted to all of
 *    these meshes.
 * 4. The number of batches in progress is limited. Above the limit, the answer is `later`, and the sender keeps the batch.
 *
 * The node owns this object. Each batch has its own stream, which ends with the answer. Without an answer, the sender
 * gives up after 5 s, and the receiver after 10 s.
 */
import {
  decodeTelemetryAnswer,
  decodeTelemetryBatch,
  encodeTelemetryAnswer,
  encodeTelemetryBatch,
  MAX_TELEMETRY_HOPS,
  parseName,
  type TelemetryAnswer,
  type TelemetryBatch,
  type TelemetryKind,
} from "@meshwork/protocol";
import { type InboundStream, type PeerInfo, StreamTag, type Transport } from "@meshwork/transport";
import { introduce } from "../addresses/reachable-at.js";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import type { PeerViews } from "../directory/peer-view.js";

const INTAKE_TYPE = "console";
const EXCHANGE_TIMEOUT_MS = 5_000;
/**
 * Each attempt to deliver a telemetry batch tries the consoles first, and then up to this many random connected peers.
 */
const MAX_ASKED = 3;

/**
 * Stores a batch of telemetry and returns true, or returns false if there is no room now. Throws if the batch is
 * invalid.
 */
export type StoreTelemetry = (kind: TelemetryKind, body: Uint8Array) => boolean;

export class TelemetryForwarder {
  readonly #transport: Transport;
  readonly #directories: Directories;
  readonly #views: PeerViews;
  readonly #topics: ReadonlySet<string>;
  #store: StoreTelemetry | undefined;
  /** The peer that accepted this node's most recent batch of telemetry. */
  #lastAcceptedBy: string | undefined;
  #refused = 0;
  #passedOn = 0;

  constructor(transport: Transport, swarms: readonly Swarm[], directories: Directories, views: PeerViews) {
    this.#transport = transport;
    this.#topics = new Set(swarms.map(({ topic }) => topic));
    this.#directories = directories;
    this.#views = views;
  }

  /** Whether the connected peer may read the telemetry of this node. */
  #mayRead(peerId: string): boolean {
    return this.#views.of(peerId).isWhole;
  }

  open(): void {
    this.#transport.handleStreams(StreamTag.telemetry, (stream) => this.#accept(stream));
  }

  /**
   * Makes this node pass the telemetry batches that it receives to `store`. Returns a function that unregisters
   * `store`.
   */
  storeWith(store: StoreTelemetry): () => void {
    this.#store = store;
    return () => {
      if (this.#store === store) this.#store = undefined;
    };
  }

  sizes(): Record<string, number> {
    return {
      telemetryStreams: this.#transport.shares.pool("telemetryBatches").taken,
      telemetryRefused: this.#refused,
      telemetryPassedOn: this.#passedOn,
    };
  }

  /**
   * Offers a telemetry batch to one peer after another, until a peer answers `taken` or `refused`. Returns `later` if
   * no peer gives either answer.
   */
  async deliver(kind: TelemetryKind, body: Uint8Array): Promise<TelemetryAnswer> {
    const batch = { kind, hops: 0, body };
    for (const peer of this.#candidates()) {
      const answer = await this.#offer(peer, batch);
      if (answer === "taken") this.#lastAcceptedBy = peer;
      if (answer === "taken" || answer === "refused") return answer;
      if (this.#lastAcceptedBy === peer) this.#lastAcceptedBy = undefined;
    }
    return "later";
  }

  /**
   * Returns the peers to try, in order: the consoles, the peer that accepted the last batch, and up to `MAX_ASKED`
   * random connected peers.
   */
  #candidates(): string[] {
    const linked = this.#peers()
      .filter(({ id }) => this.#mayRead(id))
      .map(({ id }) => ({ id, order: Math.random() }))
      .sort((a, b) => a.order - b.order)
      .slice(0, MAX_ASKED);
    return [...new Set([...this.#consoles(), this.#lastAcceptedBy ?? [], linked.map(({ id }) => id)].flat())];
  }

  #consoles(): string[] {
    const listed = this.#directories.entries({ type: INTAKE_TYPE }).map(({ id }) => id);
    const met = this.#peers().filter(({ hello }) => parseName(hello?.name ?? "")?.type === INTAKE_TYPE);
    return [...new Set([...listed, ...met.map(({ id }) => id)])].filter((id) => id !== this.#transport.id);
  }

  /** Returns the connected peers that share a mesh with this node. */
  #peers(): PeerInfo[] {
    return this.#transport.peers().filter(({ hello }) => hello !== undefined && this.#sharesTopic(hello.topics));
  }

  async #offer(peer: string, batch: TelemetryBatch): Promise<TelemetryAnswer> {
    const entry = this.#directories.byId(peer);
    if (entry !== undefined) introduce(this.#transport, entry);
    let end = () => {};
    const deadline = setTimeout(() => end(), EXCHANGE_TIMEOUT_MS);
    deadline.unref();
    try {
      const { send, recv } = await this.#transport.openBi(peer, StreamTag.telemetry);
      end = () => {
        recv.stop(0);
        send.reset(0);
      };
      // Check that the peer may read this node's telemetry. The check comes after opening the stream, because that may
      // have created the connection, and this node learns a peer's rights only in the connection's handshake.
      if (!this.#mayRead(peer)) {
        end();
        return "no-intake";
      }
      await send.write(encodeTelemetryBatch(batch));
      await send.finish();
      const answer = await recv.next();
      return answer === null ? "later" : decodeTelemetryAnswer(answer);
    } catch {
      end();
      return "later";
    } finally {
      clearTimeout(deadline);
    }
  }

  async #accept(stream: InboundStream): Promise<void> {
    const { peerId, recv, send } = stream;
    if (send === undefined) return recv.stop(0);
    const deadline = setTimeout(() => {
      recv.stop(0);
      send.reset(0);
    }, 2 * EXCHANGE_TIMEOUT_MS);
    deadline.unref();
    const slot = stream.share.account.tryHold("telemetryBatches");
    try {
      const answer = await this.#answer(peerId, slot !== undefined, () => recv.next());
      if (answer === "refused") this.#refused++;
      await send.write(encodeTelemetryAnswer(answer));
      await send.finish();
      recv.stop(0);
    } finally {
      clearTimeout(deadline);
      slot?.release();
    }
  }

  async #answer(peerId: string, hasPlace: boolean, read: () => Promise<Uint8Array | null>): Promise<TelemetryAnswer> {
    const hello = this.#transport.peer(peerId)?.hello;
    if (hello === undefined || !this.#sharesTopic(hello.topics)) return "refused";
    if (!hasPlace) return "later";
    const frame = await read();
    if (frame === null) return "refused";
    const batch = decodeTelemetryBatch(frame);
    if (this.#store !== undefined) return this.#storeBatch(this.#store, batch);
    if (batch.hops >= MAX_TELEMETRY_HOPS) return "no-intake";
    for (const console of this.#consoles()) {
      const answer = await this.#offer(console, { ...batch, hops: batch.hops + 1 });
      if (answer === "taken") this.#passedOn++;
      if (answer !== "no-intake") return answer;
    }
    return "no-intake";
  }

  #storeBatch(store: StoreTelemetry, { kind, body }: TelemetryBatch): TelemetryAnswer {
    try {
      return store(kind, body) ? "taken" : "later";
    } catch {
      return "refused";
    }
  }

  #sharesTopic(topics: readonly string[]): boolean {
    return topics.some((topic) => this.#topics.has(topic));
  }
}
