/**
 * The half of `mesh read --position-file` that runs beside the read, usually inside a node. It chooses where the read
 * begins, and reports how far it has printed. `position-file.ts` runs in the user's process, and stores the reports.
 *
 * A report is a line on standard error that begins with a random word. So it travels in order with the output, also
 * through a node of an earlier version, and no event can imitate it.
 */
import type { MeshError } from "@meshwork/base";
import type { MeshNode, ReadTopicOptions, TopicEvent } from "@meshwork/node";
import { undecided } from "../../terminal/failure.js";
import type { Io } from "../../terminal/io.js";
import type { EventPrinter } from "./event-printer.js";

/** After a kill, the next command repeats the events of about this time. Each report costs up to three syncs. */
const REPORT_MS = 250;

/** The content of a position file. */
export interface Checkpoint {
  /** The topic's full name, such as `shop/sales`. */
  readonly topic: string;
  readonly key?: string | undefined;
  /** The Unix time in ms that `--since` meant at the first run. */
  readonly since?: number | undefined;
  readonly after: string | readonly string[];
}

export interface Resume {
  readonly file: string;
  readonly word: string;
  readonly saved?: Checkpoint | undefined;
}

type Wanted = ReadTopicOptions & { readonly mesh: string; readonly since?: number };

export class PrintedProgress {
  readonly #resume: Resume;
  readonly #io: Io;
  readonly #printer: EventPrinter;
  #start: Checkpoint | undefined;
  #unreported: TopicEvent | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(resume: Resume, io: Io, printer: EventPrinter) {
    this.#resume = resume;
    this.#io = io;
    this.#printer = printer;
  }

  /**
   * Returns the options of the read. `last`, `since` and `after` apply only to a new file, which gets the starting point
   * at once. A second run after a quiet day would otherwise choose a later starting point, and skip events.
   */
  async begin(node: MeshNode, name: string, wanted: Wanted): Promise<ReadTopicOptions> {
    const { file, saved } = this.#resume;
    const { last: _, since, key, ...rest } = wanted;
    const topic = `${wanted.mesh}/${name}`;
    if (saved !== undefined && (saved.topic !== topic || saved.key !== key))
      throw undecided(
        `${file} belongs to a read of ${saved.topic} ${saved.key === undefined ? "without --key" : `with --key ${saved.key}`}`,
        "give each topic and each key filter a position file of its own",
      );
    this.#start = saved ?? { topic, key, since, after: await startOf(node, name, wanted) };
    if (saved === undefined) this.#send(this.#start);
    return { ...rest, key, since: this.#start.since, after: this.#start.after };
  }

  /** Call this after the event was passed to the printer. */
  add(event: TopicEvent): void {
    this.#unreported = event;
    this.#timer ??= setTimeout(() => this.report(), REPORT_MS);
  }

  /** The command must call this method when it ends. */
  report(): void {
    const event = this.#unreported;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#unreported = undefined;
    if (event === undefined) return;
    this.#printer.end();
    this.#send({ ...this.#start!, after: event.position });
  }

  #send(checkpoint: Checkpoint): void {
    this.#io.err(`${this.#resume.word}${Buffer.from(JSON.stringify(checkpoint)).toString("base64")}\n`);
  }
}

/** Turns `last` into a position, which is that of the event before the last ones. */
async function startOf(node: MeshNode, topic: string, wanted: Wanted): Promise<Checkpoint["after"]> {
  const { last, after = "" } = wanted;
  if (last === undefined) return after;
  let [count, first] = [0, ""];
  try {
    for await (const event of node.read(topic, { ...wanted, live: false, last: last + 1 })) {
      first ||= event.position;
      if (++count > last) return first;
    }
  } catch (error) {
    // The read that prints the events reports the loss.
    if ((error as MeshError).code !== "MESH_E_EVENTS_LOST") throw error;
  }
  return after;
}
