/**
 * Keeps a table's view equal to its topic. It loads the file, catches up, and then follows the topic. It also stores
 * the changes of this node's programs.
 *
 * Owner: Tables, which ends it with `close` when its last handle closes.
 */
import { type EventName, type Position, positionFromText, positionToText } from "@meshwork/log";
import { encodeEvent, isReservedKey } from "@meshwork/protocol";
import type { TableOptions, TableSetOptions } from "../api/types.js";
import type { EventsHost } from "../host.js";
import { follow } from "../state/follow.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { appendTo, type Topic } from "../topics/topic.js";
import { checkedCopies, checkedLabels, checkedTimeout, checkKey, reportUnknown } from "../values/arguments.js";
import type { Change } from "./table-file.js";
import { type TableLimits, TableView } from "./table-view.js";

type Opening = Pick<TableOptions, "from" | "timeoutMs">;

export class OpenTable {
  readonly view: TableView;
  /** Resolves when programs may use the table. */
  readonly ready: Promise<void>;
  readonly #host: EventsHost;
  readonly #topic: Topic;
  readonly #stop = new AbortController();
  readonly #following: Promise<void>;
  /** The view has all changes up to this position. */
  #position: Position | undefined;
  /** Whether the view has once caught up with the mesh. */
  #isComplete = false;

  constructor(host: EventsHost, topic: Topic, limits: TableLimits, opening: Opening) {
    this.#host = host;
    this.#topic = topic;
    this.view = new TableView(host, topic.key, limits);
    this.ready = this.#fill(opening);
    this.#following = this.ready.then(
      () => this.#follow(),
      () => {},
    );
  }

  /** A table that has once caught up opens from this disk. Any other table waits for the keepers. */
  async #fill({ from, timeoutMs }: Opening): Promise<void> {
    const { changes, position = "", wasComplete } = await this.view.file.read();
    for (const change of changes) this.view.restore(change, sizeOf(change));
    this.#position = positionFromText(position);
    this.#isComplete = wasComplete && position !== "";
    // The log may have changes that a crash has kept from the file.
    await this.#catchUp({ from: "disk" });
    if (this.#isComplete || from === "disk") return;
    try {
      await this.#catchUp({ timeoutMs: checkedTimeout(timeoutMs) });
      this.#isComplete = true;
      this.#recordProgress();
    } catch (error) {
      // If the file was complete and is damaged now, its old values are better than none.
      if (!wasComplete || changes.length === 0 || this.#stop.signal.aborted) throw error;
    }
  }

  get #query() {
    return { after: this.#position, includeExpired: true, signal: this.#stop.signal };
  }

  async #catchUp(query: Pick<ReadQuery, "from" | "timeoutMs">): Promise<void> {
    for await (const events of this.#topic.read({ ...this.#query, ...query })) this.#take(events);
  }

  async #follow(): Promise<void> {
    // The read has already reported the errors that an operator can do something about.
    const onError = () => this.view.hasFailed && this.#stop.abort();
    const options = { clock: this.#host.clock, onError };
    await follow(this.#topic, this.#query, (events) => this.#take(events), options).catch((refusal) =>
      this.view.fail(refusal),
    );
  }

  /** Throws if the table has failed. */
  #take(events: readonly ReadEvent[]): void {
    for (const event of events) {
      const { key, body, labels, changedAtMs } = event;
      if (key === undefined || isReservedKey(key)) continue;
      const value = labels?.body === undefined ? undefined : jsonOrText(body);
      this.view.apply({ key, changedAtMs, id: event.id, value }, body.length);
    }
    this.view.check();
    this.#position = events.at(-1)!.reached;
    this.#recordProgress();
  }

  #recordProgress(): void {
    this.view.file.setProgress({ position: positionToText(this.#position!), isComplete: this.#isComplete });
  }

  /** Without a body, it deletes the key. The view has the change as soon as this disk has it. */
  async set(key: string, body: Uint8Array | undefined, options: TableSetOptions = {}): Promise<void> {
    const host = this.#host;
    checkKey(key);
    reportUnknown(host, "set", options, ["copies", "timeoutMs", "headers"]);
    const copies = checkedCopies(options);
    const labels = checkedLabels(host.clock, { key, headers: options.headers });
    await this.view.change(key, (changedAtMs) => {
      const value = body && jsonOrText(body);
      const onStored = ({ incarnation, n }: EventName) =>
        this.view.apply({ key, changedAtMs, id: `${host.self.id}/${incarnation}/${n}`, value }, body?.length ?? 0);
      return appendTo(this.#topic, encodeEvent({ ...labels, changedAtMs, body }), { ...copies, hooks: { onStored } });
    });
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#following;
    await this.view.file.close();
  }
}

/** Returns the JSON in a body, or its text if a program has appended something else. */
function jsonOrText(body: Uint8Array): unknown {
  const text = new TextDecoder().decode(body);
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const sizeOf = ({ value }: Change): number => (value === undefined ? 0 : JSON.stringify(value).length);
