/**
 * Splits archive objects into chunks of batches for one reader, and downloads the next object meanwhile.
 *
 * A reader may pause for ever, and must not pin whole objects in memory. So chunks are copied out of their object, and
 * a slow reader's objects are freed when memory is short. The stream downloads the object again when the reader
 * continues.
 *
 * A read owns its stream and ends it with `close`. The stream holds at most two objects and one chunk, which are
 * charged to the reader's share.
 */

import { DecodeError, every, type Hold } from "@meshwork/base";
import { type Batch, type Pacing, ReadPace } from "@meshwork/log";
import type { ArchiveContext } from "./context.js";
import { type Downloads, MAX_WANTED_BYTES, type Requester, roomFor } from "./downloads.js";
import type { ArchiveObject } from "./names.js";
import { batchesIn, endOfBatch } from "./object-format.js";

const GIVE_WAY_MS = 2_000;

interface Content {
  readonly batches: Buffer;
  /**
   * The writers' passes that came with the archive object, one line of text each. The keys are writer ids. An entry is
   * removed once this node has loaded its passes.
   */
  readonly passes: Map<string, string[]>;
}

interface Loading {
  readonly name: string;
  readonly content: Promise<Content | undefined>;
  readonly release: () => void;
}

export class ObjectStream implements Requester {
  readonly share: Requester["share"];
  readonly #context: ArchiveContext;
  readonly #downloads: Downloads;
  readonly #end = new AbortController();
  readonly signal: AbortSignal = this.#end.signal;
  readonly #endedBy: readonly AbortSignal[];
  readonly #pace: ReadPace;
  readonly #stopChecks: () => void;
  #current: Loading | undefined;
  #ahead: Loading | undefined;
  /**
   * The time at which the current archive object finished downloading. The value is `Infinity` while the reader waits
   * for an object.
   */
  #loadedAtMs = Number.POSITIVE_INFINITY;
  /** If true, the header of each downloaded object is cached for later searches. */
  keepsHeads = false;

  constructor(context: ArchiveContext, downloads: Downloads, { share, pool, signal }: Pacing) {
    const { clock, shares } = context.host;
    this.#context = context;
    this.#downloads = downloads;
    this.share = share ?? shares.own;
    this.#pace = new ReadPace({ share, pool, signal: this.signal });
    this.#stopChecks = every(clock, GIVE_WAY_MS, () => {
      const isSlow = clock.nowMs() - this.#loadedAtMs >= GIVE_WAY_MS;
      if (isSlow && !this.share.hasRoom("archiveObjects", MAX_WANTED_BYTES)) this.release();
    });
    this.#endedBy = signal === undefined ? [context.signal] : [context.signal, signal];
    for (const each of this.#endedBy) each.addEventListener("abort", this.close);
    if (this.#endedBy.some(({ aborted }) => aborted)) this.close();
  }

  /**
   * Yields the object's batches, which are not verified yet. If the object is damaged, the generator marks it as
   * damaged and ends early.
   */
  async *chunksOf(object: ArchiveObject, following?: ArchiveObject): AsyncGenerator<Batch[]> {
    for (let at = 0; at < object.size; ) {
      await this.#pace.beforeChunk(object.size - at);
      const batches = await this.#chunkAt(object, at, following);
      if (batches === undefined) return;
      for (const { bytes } of batches) at += bytes.length;
      await this.#pace.afterChunk(batches);
      yield batches;
    }
  }

  async #chunkAt(object: ArchiveObject, at: number, following?: ArchiveObject): Promise<Batch[] | undefined> {
    this.signal.throwIfAborted();
    if (this.#current?.name !== object.name) await this.#turnTo(object, following);
    const content = await this.#current?.content;
    const { clock } = this.#context.host;
    this.#loadedAtMs = Math.min(this.#loadedAtMs, clock.nowMs());
    // Yield to the event loop, or a whole object would be decoded and verified in one turn.
    await new Promise<void>(clock.soon);
    await this.#pace.turn();
    this.signal.throwIfAborted();
    try {
      return content && this.#decode(content, at);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#downloads.damaged.add(object.name);
      return undefined;
    }
  }

  #decode({ batches, passes }: Content, at: number): Batch[] {
    let end = at;
    while (end < batches.length && end - at < this.#pace.chunkBytes) end = endOfBatch(batches, end);
    const chunk = [...batchesIn(Buffer.from(batches.subarray(at, end)))];
    for (const { id } of passes.size > 0 ? chunk : []) {
      for (const line of passes.get(id) ?? []) this.#context.passes.learnLine(line);
      passes.delete(id);
    }
    return chunk;
  }

  async #turnTo(object: ArchiveObject, following: ArchiveObject | undefined): Promise<void> {
    const ready = this.#ahead?.name === object.name ? this.#ahead : undefined;
    if (ready !== undefined) this.#ahead = undefined;
    this.release();
    this.#current = ready ?? this.#load(object, await roomFor(this, memoryFor(object)));
    if (this.signal.aborted) return this.release();
    // Prefetch the next archive object only if twice the memory that it needs is free. That leaves room for another
    // reader to load an object.
    if (following !== undefined && this.share.hasRoom("archiveObjects", 2 * memoryFor(following)))
      this.#ahead = this.#load(following, this.share.count("archiveObjects", memoryFor(following)));
  }

  #load(object: ArchiveObject, hold: Hold): Loading {
    const end = new AbortController();
    const content = this.#downloads.read(object, end.signal, async (open) => {
      const { batches, passes } = await open.body();
      if (this.keepsHeads) await this.#downloads.keepHead(object, open);
      if (!end.signal.aborted) hold.set(batches.length + passes.length);
      return { batches, passes: linesByWriter(passes) };
    });
    // Avoid an unhandled rejection. The error is thrown later, when the read awaits `content`.
    content.catch(() => {});
    const release = () => {
      end.abort(this.signal.reason);
      hold.release();
    };
    return { name: object.name, content, release };
  }

  /**
   * Frees the archive objects that this stream holds or is downloading. Call this before waiting for any other
   * download.
   */
  release(): void {
    for (const loading of [this.#current, this.#ahead]) loading?.release();
    this.#current = undefined;
    this.#ahead = undefined;
    this.#loadedAtMs = Number.POSITIVE_INFINITY;
  }

  readonly close = (): void => {
    this.#end.abort(this.#endedBy.find(({ aborted }) => aborted)?.reason);
    for (const each of this.#endedBy) each.removeEventListener("abort", this.close);
    this.#stopChecks();
    this.release();
    this.#pace.release();
  };
}

const memoryFor = ({ bytes, size }: ArchiveObject): number => bytes + size;

/**
 * The maximum number of one writer's passes that are read from an archive object. A keeper never stores more passes
 * than this for a writer.
 */
const MAX_PASSES = 8;

function linesByWriter(text: string): Map<string, string[]> {
  const lines = new Map<string, string[]>();
  for (const [line, id = ""] of text.matchAll(/^([0-9a-f]{64}) .*$/gm))
    lines.set(id, [...(lines.get(id) ?? []), line].slice(-MAX_PASSES));
  return lines;
}
