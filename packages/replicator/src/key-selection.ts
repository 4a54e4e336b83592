/**
 * Chooses what a keeper sends to a reader with a key filter: whole batches, excerpts of wide batches, and notices of the
 * events that it has left out. Each such read owns one instance.
 */
import {
  addSpan,
  type Batch,
  Excerpts,
  encodeLeftOut,
  endOfEventAt,
  HEAD_BYTES,
  LENGTH_BYTES,
  MAX_EXCERPT_EVENT_BYTES,
  Position,
  type Slice,
  type Span,
  slicesOf,
} from "@meshwork/log";
import { isLabelled, keyMatcher, keyOf, LoneKeyReader } from "@meshwork/protocol";

/**
 * The keeper filters and sends about this many batches or slices at a time. If the stream to the reader is then full,
 * the keeper does other work until the stream has room.
 */
const STEP_PIECES = 200;
/**
 * The keeper sends a notice once the events that it has left out amount to this many bytes per writer. The threshold is
 * per writer because each notice lists the writers' ids. More frequent notices could use more bytes than the events that
 * match the filter.
 */
const LEFT_OUT_BYTES_OF_WRITER = 16 * 1024;
/** The keeper sends a notice at the latest after this many bytes, so that the reader sees progress. */
const LEFT_OUT_BYTES = 4 * 1024 * 1024;

interface KeySelectionOptions {
  readonly key: string;
  /** The reader's position when the read begins. */
  readonly position: Position;
  readonly takesExcerpts: boolean;
  readonly isSigned: (batch: Batch) => boolean;
  readonly bytesOf: (batch: Batch) => Uint8Array;
}

/** The bytes to send next, and the events in them. */
interface Step {
  readonly parts: Uint8Array[];
  readonly sent: Batch[];
}

/** The slices from `from` to before `end`, and their size. */
interface Run {
  readonly from: number;
  end: number;
  bytes: number;
}

export class KeySelection {
  readonly #options: KeySelectionOptions;
  readonly #matches: (key: string | undefined) => boolean;
  /** The reader's position when the read began. */
  readonly #initial: Position;
  /** The ends of the branches that the reader knows from its initial position and from the notices so far. */
  readonly #told: Position;
  #leftOut: Position;
  #leftOutBytes = 0;

  constructor(options: KeySelectionOptions) {
    this.#options = options;
    this.#matches = keyMatcher(options.key);
    this.#initial = options.position.copy();
    this.#told = options.position.copy();
    this.#leftOut = new Position(options.position.incarnations);
  }

  leaveOut(events: readonly Span[], bytes: number): void {
    for (const span of events) addSpan(this.#leftOut, span);
    this.#leftOutBytes += bytes;
  }

  /** Yields at least one step, because a notice can be due without any batch. */
  *stepsOf(batches: readonly Batch[]): Generator<Step> {
    let at = 0;
    do {
      const step: Step = { parts: [], sent: [] };
      for (let pieces = 0; pieces < STEP_PIECES && at < batches.length; at++)
        pieces += this.#select(batches[at]!, step);
      const dueBytes = Math.min(LEFT_OUT_BYTES, LEFT_OUT_BYTES_OF_WRITER * Math.max(1, this.#leftOut.writerCount));
      if (this.#leftOutBytes >= dueBytes) step.parts.unshift(this.takeNotice()!);
      yield step;
    } while (at < batches.length);
  }

  /** Returns the notice of the events that were left out since the last notice, or undefined if there are none. */
  takeNotice(): Buffer | undefined {
    if (this.#leftOutBytes === 0) return undefined;
    const notice = encodeLeftOut(this.#leftOut, this.#told);
    // A merge would keep one gap for each sent batch, for as long as the read lasts.
    for (const writer of this.#leftOut.writers)
      for (const { incarnation, n } of this.#leftOut.endsOf(writer)) this.#told.add(writer, incarnation, 1, n);
    this.#leftOut = new Position(this.#told.incarnations);
    this.#leftOutBytes = 0;
    return notice;
  }

  /** Returns the number of pieces that the batch has. */
  #select(batch: Batch, step: Step): number {
    const slices = this.#options.takesExcerpts ? slicesOf(batch.bytes) : undefined;
    if (!this.#hasWanted(batch.bytes, HEAD_BYTES)) this.leaveOut([batch], batch.bytes.length);
    else if (slices === undefined || !this.#addExcerpts(batch, slices, step)) {
      step.parts.push(this.#options.bytesOf(batch));
      step.sent.push(batch);
    }
    return slices?.length ?? 1;
  }

  /** Returns false and changes nothing if the batch has to be sent whole. */
  #addExcerpts(batch: Batch, slices: readonly Slice[], step: Step): boolean {
    const [wanted, unwanted]: [Run[], Run[]] = [[], []];
    for (const [index, { skipped, count, events }] of slices.entries()) {
      const first = batch.first + skipped;
      // The reader may begin in the middle of the batch.
      if (this.#initial.missing(batch.writer, batch.incarnation, first, first + count - 1).length === 0) continue;
      addSlice(this.#hasWanted(events, 0) ? wanted : unwanted, index, events.length);
    }
    if (wanted.reduce((sum, { from, end }) => sum + end - from, 0) === slices.length) return false;
    const excerpts = new Excerpts(batch, slices);
    // The reader would drop excerpts with a wrong signature, although the whole batch may be genuine.
    if (!this.#options.isSigned({ ...batch, proof: excerpts.proof })) return false;
    const eventsOf = ({ from, end }: Run): Batch => {
      const [{ skipped }, final] = [slices[from]!, slices[end - 1]!];
      return { ...batch, skipped, first: batch.first + skipped, last: batch.first + final.skipped + final.count - 1 };
    };
    for (const run of unwanted) this.leaveOut([eventsOf(run)], run.bytes);
    for (const run of wanted) {
      step.parts.push(excerpts.encode(run.from, run.end));
      step.sent.push(eventsOf(run));
    }
    return true;
  }

  /** Whether one of the events from the offset `at` on matches the filter. */
  #hasWanted(bytes: Buffer, at: number): boolean {
    const lone = new LoneKeyReader(bytes);
    for (let end = at; end < bytes.length; ) {
      const from = end + LENGTH_BYTES;
      end = endOfEventAt(bytes, end);
      const key = lone.read(from, end) ?? (isLabelled(bytes, from, end) ? keyOf(bytes.subarray(from, end)) : undefined);
      if (this.#matches(key)) return true;
    }
    return false;
  }
}

function addSlice(runs: Run[], index: number, bytes: number): void {
  const run = runs.at(-1);
  if (run?.end !== index || run.bytes + bytes > MAX_EXCERPT_EVENT_BYTES)
    return void runs.push({ from: index, end: index + 1, bytes });
  run.end++;
  run.bytes += bytes;
}
