/**
 * Implements the stream on which a home reports its leaves to each keeper of the roster. The stream first lists all
 * connected leaves, and then each arrival and departure. When the stream ends, the keeper treats all leaves of that
 * home as gone. With these reports, the roster can list a leaf even if the leaf's home is not allowed to write to the
 * roster.
 */
import type { Duplex } from "node:stream";
import { type Hold, MeshError, peerUser } from "@meshwork/base";
import {
  type DirectoryEntry,
  encodeFrame,
  FrameDecoder,
  keepsTopic,
  LEAF_LIMITS,
  LEAF_OPERATIONS,
  LEAF_REPORT,
  type LeafReport,
  SITES_TOPIC,
} from "@meshwork/protocol";
import { introduce } from "../addresses/reachable-at.js";
import type { StreamHandler } from "../api/stream-types.js";
import type { ByteStreams } from "../streams/byte-streams.js";
import { outsideTraces } from "../telemetry/outside-traces.js";
import type { Home } from "./home.js";
import type { Departure, KnownLeaves } from "./known-leaves.js";
import { ANSWER_MS, type LeafParts } from "./leaf-parts.js";
import { provenLeaf } from "./proofs.js";

/**
 * A home streams reports about its leaves to each keeper of the roster. Such a stream is restarted if it has more than
 * this many unsent bytes. For comparison, the reports for 4,096 leaves take about 1.5 MB.
 */
const MAX_UNSENT_BYTES = 8 * 2 ** 20;
/** A home reports its leaves to at most this many keepers of the roster. */
const MAX_WITNESSES = 16;
const RETRY_MS = 5_000;
/**
 * When a home reports one of its leaves to a keeper of the roster, the keeper reserves memory for that leaf. It
 * reserves this many bytes, plus three times the size of the report.
 */
const LEAF_BYTES = 2_048;

export const isWitness = ({ record }: DirectoryEntry): boolean =>
  record.takesLeaves === true && keepsTopic(record.keeps, SITES_TOPIC);

/**
 * Streams a home's reports about its leaves to the keepers of the roster, on at most `MAX_WITNESSES` streams.
 * `MemberLeaves` owns this object and ends it with `stop`.
 */
export class LeafReporter {
  readonly #parts: LeafParts;
  readonly #streams: ByteStreams;
  readonly #home: Home;
  /**
   * The streams on which this home reports its leaves, one for each keeper of the roster. A value is undefined while
   * its stream is being opened.
   */
  readonly #open = new Map<string, Duplex | undefined>();
  #notBeforeMs = 0;
  #isStopped = false;

  constructor(parts: LeafParts, streams: ByteStreams, home: Home) {
    this.#parts = parts;
    this.#streams = streams;
    this.#home = home;
    home.onCheck = () => this.#openAll();
    home.onReport = (report) => {
      for (const stream of this.#open.values()) if (stream !== undefined) send(stream, [report]);
      this.#openAll();
    };
  }

  get size(): number {
    return this.#open.size;
  }

  #openAll(): void {
    const { directories, options, identity } = this.#parts;
    if (this.#isStopped || performance.now() < this.#notBeforeMs) return;
    this.#notBeforeMs = performance.now() + RETRY_MS;
    for (const witness of directories.entries({ mesh: options.mesh }).filter(isWitness)) {
      if (witness.id === identity.id || this.#open.has(witness.id) || this.#open.size >= MAX_WITNESSES) continue;
      this.#open.set(witness.id, undefined);
      outsideTraces(() => this.#openTo(witness)).catch(() => this.#open.delete(witness.id));
    }
  }

  async #openTo(witness: DirectoryEntry): Promise<void> {
    const limits = { body: new Uint8Array(0), isEndless: true, timeoutMs: ANSWER_MS, signal: undefined };
    const stream = await this.#streams.open(introduce(this.#parts.transport, witness), LEAF_OPERATIONS.report, limits);
    stream
      .on("error", () => {})
      .on("close", () => this.#open.delete(witness.id))
      .resume();
    this.#open.set(witness.id, stream);
    if (this.#isStopped) stream.destroy();
    else send(stream, this.#home.reports());
  }

  stop(): void {
    this.#isStopped = true;
    for (const stream of this.#open.values()) stream?.destroy();
  }
}

function send(stream: Duplex, reports: readonly LeafReport[]): void {
  if (stream.writableLength > MAX_UNSENT_BYTES) stream.destroy();
  else if (reports.length > 0)
    stream.write(Buffer.concat(reports.map((report) => encodeFrame(LEAF_REPORT.encode(report)))));
}

/**
 * Receives a home's reports about its leaves. The memory for tracking these leaves is charged to that home's share of
 * the pool `overhead`.
 */
export const reportHandler =
  (parts: LeafParts, known: KnownLeaves): StreamHandler =>
  async (stream, { from, signal }) => {
    const share = parts.transport.shares.open(peerUser(from.id));
    const frames = new FrameDecoder(LEAF_LIMITS.questionBytes);
    const stays = new Map<string, { readonly hold: Hold; readonly depart: (departure: Departure) => void }>();
    const apply = (frame: Uint8Array) => {
      const { id, presence, ...departure } = LEAF_REPORT.decode(frame);
      const before = stays.get(id);
      const entry = presence && leafOrNothing(() => provenLeaf(parts, id, from.id, presence));
      if (entry === undefined) stays.delete(id);
      else
        stays.set(id, {
          hold: share.hold("overhead", LEAF_BYTES + 3 * frame.length),
          depart: known.add(entry, from.id),
        });
      before?.hold.release();
      before?.depart(departure);
    };
    signal.addEventListener("abort", () => stream.destroy());
    try {
      for await (const chunk of stream) {
        for (let at = 0; at < chunk.length && !stream.destroyed; at += LEAF_LIMITS.questionBytes) {
          await share.turn();
          for (const frame of frames.push(chunk.subarray(at, at + LEAF_LIMITS.questionBytes))) apply(frame);
        }
      }
    } finally {
      for (const { depart } of stays.values()) depart({});
      share.close();
    }
  };

/**
 * Verifies a leaf that a home has reported, and returns undefined if the leaf is not admitted. Even an honest home can
 * report such a leaf, because it may learn of a revocation later than this node. Throwing would end the home's stream
 * of reports, and all its leaves would count as gone.
 */
function leafOrNothing(prove: () => DirectoryEntry): DirectoryEntry | undefined {
  try {
    return prove();
  } catch (error) {
    if (error instanceof MeshError && error.code === "MESH_E_REFUSED") return undefined;
    throw error;
  }
}
