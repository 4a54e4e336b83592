/**
 * Provides the network streams for a node's `MeshPeer` objects, each of which runs the membership protocol for one
 * mesh. Each exchange of that protocol is called a lane, and has its own stream. A stream begins with the byte 0x03 for
 * a directory sync, and with 0x02 for a probe request or an obituary.
 *
 * `MembershipDriver` owns this object, and the `MeshPeer`s limit the number of lanes. A lane is removed when both nodes
 * have finished sending, when `end` is called, or when its connection closes.
 */
import {
  decodeProbeFrame,
  encodeProbeFrame,
  type LaneFrame,
  type MeshPeer,
  type ProbeFrame,
  readSyncOpening,
} from "@meshwork/protocol";
import {
  type FramedReader,
  type FramedWriter,
  type InboundStream,
  StreamTag,
  type Transport,
} from "@meshwork/transport";

export interface PeerStreamsOptions {
  readonly transport: Transport;
  readonly peerOf: (mesh: string) => MeshPeer | undefined;
  /** Whether the node with this id may take part in the mesh. */
  readonly mayUse: (peerId: string, mesh: string) => boolean;
}

interface LaneBasis {
  readonly owner: MeshPeer;
  readonly peerId: string;
  readonly number: number;
  readonly kind: "sync" | "probe";
}

interface Lane extends LaneBasis {
  /** Settles when all frames that have been queued so far are written to this stream. */
  written: Promise<FramedWriter>;
  recv: FramedReader | undefined;
  /** True once the peer has finished sending. */
  isRead: boolean;
  isFinished: boolean;
  hasEnded: boolean;
}

export class PeerStreams {
  readonly #options: PeerStreamsOptions;
  readonly #lanes = new Map<number, Lane>();
  #lastNumber = 0;

  constructor(options: PeerStreamsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#lanes.size;
  }

  start(): void {
    const { transport } = this.#options;
    transport.handleStreams(StreamTag.sync, (stream) => this.#accept(stream, "sync"));
    transport.handleStreams(StreamTag.probe, (stream) => this.#accept(stream, "probe"));
  }

  newNumber(): number {
    this.#lastNumber++;
    return this.#lastNumber;
  }

  open(owner: MeshPeer, peerId: string, number: number, frame: LaneFrame): void {
    const kind = frame.kind === "probe" ? "probe" : "sync";
    const opened = this.#options.transport.openBi(peerId, StreamTag[kind]);
    const lane = this.#begin(
      { owner, peerId, number, kind },
      opened.then(({ send }) => send),
    );
    opened.then(
      ({ recv }) => {
        lane.recv = recv;
        if (lane.hasEnded) recv.stop(0);
        else void this.#read(lane, recv);
      },
      () => this.#lost(lane),
    );
    this.#write(lane, frame);
  }

  #begin(of: LaneBasis, written: Promise<FramedWriter>, recv?: FramedReader): Lane {
    const lane = { ...of, written, recv, isRead: false, isFinished: false, hasEnded: false };
    this.#lanes.set(of.number, lane);
    return lane;
  }

  answer(number: number, frame: LaneFrame): void {
    const lane = this.#lanes.get(number);
    if (lane !== undefined) this.#write(lane, frame);
  }

  end(number: number): void {
    const lane = this.#lanes.get(number);
    if (lane === undefined) return;
    this.#lanes.delete(number);
    lane.hasEnded = true;
    lane.recv?.stop(0);
    if (!lane.isFinished) lane.written.then((send) => send.reset(0)).catch(() => {});
  }

  /**
   * Called when the last connection to a peer has closed. Drops all directory syncs and probes with that peer, without
   * reporting each of them as lost.
   */
  peerLost(peerId: string): void {
    for (const lane of [...this.#lanes.values()]) if (lane.peerId === peerId) this.#lanes.delete(lane.number);
  }

  async #accept({ peerId, recv, send }: InboundStream, kind: Lane["kind"]): Promise<void> {
    const first = await recv.next();
    if (first === null || send === undefined) {
      recv.stop(0);
      send?.reset(0);
      return;
    }
    const frame = kind === "sync" ? syncFrame(first, true) : probeFrame(first);
    const mesh = kind === "sync" ? readSyncOpening(first).mesh : meshOf(frame);
    const owner = this.#options.peerOf(mesh);
    if (owner === undefined || !this.#options.mayUse(peerId, mesh)) {
      recv.stop(0);
      send.reset(0);
      return;
    }
    const number = this.newNumber();
    const lane = this.#begin({ owner, peerId, number, kind }, Promise.resolve(send), recv);
    owner.onFrame(peerId, number, frame);
    if (!lane.hasEnded) await this.#read(lane, recv);
  }

  /** Reads until the peer finishes sending. An unread stream would keep the connection in use. */
  async #read(lane: Lane, recv: FramedReader): Promise<void> {
    const { owner, peerId, number, kind } = lane;
    try {
      for (let bytes = await recv.next(); bytes !== null && !lane.hasEnded; bytes = await recv.next()) {
        owner.onFrame(peerId, number, kind === "sync" ? syncFrame(bytes, false) : probeFrame(bytes));
      }
      lane.isRead = true;
      if (lane.hasEnded) return;
      if (kind === "sync") owner.onFrame(peerId, number, { kind: "sync-end" });
      // The peer has finished sending. If this node has finished too, the exchange is over. Otherwise the stream stays
      // open for this node's answer.
      else if (lane.isFinished) this.#lost(lane);
    } catch {
      this.#lost(lane);
    }
  }

  #write(lane: Lane, frame: LaneFrame): void {
    const bytes =
      frame.kind === "sync" ? frame.frame : frame.kind === "probe" ? encodeProbeFrame(frame.frame) : undefined;
    // A directory sync sends several frames. In every other exchange, this node sends one frame and then finishes its
    // side of the stream.
    const isLast = frame.kind !== "sync";
    if (isLast) lane.isFinished = true;
    lane.written = lane.written.then(async (send) => {
      if (bytes !== undefined) await send.write(bytes);
      if (isLast) await send.finish();
      // This node has written its only frame of a probe exchange. If the peer has finished sending too, the exchange is
      // over.
      if (isLast && lane.kind === "probe" && lane.isRead) this.end(lane.number);
      return send;
    });
    lane.written.catch(() => this.#lost(lane));
  }

  #lost(lane: Lane): void {
    if (lane.hasEnded) return;
    this.end(lane.number);
    lane.owner.laneLost(lane.peerId, lane.number);
  }
}

const syncFrame = (frame: Uint8Array, opens: boolean): LaneFrame => ({ kind: "sync", opens, frame });
const probeFrame = (bytes: Uint8Array) => ({ kind: "probe", frame: decodeProbeFrame(bytes) }) as const;

function meshOf(frame: LaneFrame): string {
  const probe = (frame as { readonly frame: ProbeFrame }).frame;
  if (probe.kind === "obituary") return probe.obituary.mesh;
  return probe.kind === "indirect-request" ? probe.accusation.mesh : "";
}
