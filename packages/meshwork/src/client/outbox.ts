/**
 * Brings the store's events to the node, and forgets them when a keeper has them.
 *
 * 1. No tab is the leader. Each tab sends the oldest waiting event, and the node drops repeats by their idempotency key.
 * 2. An event is sent only after the node has answered for the topic's event before it, so the order holds.
 * 3. An event with a receipt is sent again only if the node says that it is absent.
 * 4. An error about the event itself moves it to `refused`. Any other error makes its topic wait.
 * 5. The node does not recognise a repeat from another client. So a tab sends an event that was made with another
 *    token only if no other tab does.
 */
import { ageMsOf, type Contact, isUnbroken, moment } from "./age.js";
import { codeOf, messageOf, storeFailure } from "./errors.js";
import { REQUEST_MS, type Session } from "./session.js";
import { type Entry, loadCopy, MAX_EVENTS, pagesOf, SHELVES, type Store } from "./store.js";

const CONTACT = "contact";
const RECEIPT = /^[0-9a-f]{64}\/\w+\/\d+$/;
const ABOUT_THE_EVENT = /^MESH_E_(OTHER_REQUEST|INVALID_INPUT|BAD_(ARGUMENT|OPTION|OPERATION))$/;
/** The pause between two looks at the store, to which other tabs may have added events. */
const LOOK_MS = 1_000;
const REPORT_MS = 10_000;
/** A running tab needs at most this long to give up a silent request and to send the event again. */
const TAKE_OVER_MS = REQUEST_MS + 5_000;
/** The pauses grow by this much with each event on the device, so that a long outage does not drain its battery. */
const PAUSE_MS_PER_EVENT = 0.5;

type Receipt = "kept" | "here" | "absent" | "unknown";
type Held = Record<string, { waiting: number; refused: number }>;

export class Outbox {
  /** Sends the waiting events now. */
  readonly wake: () => void;
  readonly #session: Session;
  readonly #store: Store;
  /** Delivered events that a full store could not move from `waiting`, by `seq`. They leave when kept or absent. */
  readonly #unmoved = new Map<number, Entry>();
  /** Each topic's oldest event, if it has another token, and since when it has waited with the node in reach. */
  #foreign = new Map<string, { readonly seq: number; readonly sinceMs: number }>();
  #contact: Contact | undefined;
  /** The topics for which `mesh complete` waits for this device. */
  #writes: readonly string[] = [];
  #counts: readonly number[] = [];
  #isClosing = false;
  #adding: Promise<void> | undefined;

  constructor(session: Session, store: Store) {
    this.#session = session;
    this.#store = store;
    const pauseMs = (): number => this.#counts.reduce((sum, count) => sum + count * PAUSE_MS_PER_EVENT, LOOK_MS);
    this.wake = session.repeat(async () => {
      await this.#sendAll();
      return pauseMs();
    });
    let dueAtMs = 0;
    session.repeat(async () => {
      const hasChanged = await this.#recount();
      if (hasChanged || this.#counts[1]! + this.#unmoved.size > 0) dueAtMs = 0;
      if (performance.now() >= dueAtMs) {
        await this.#report();
        dueAtMs = performance.now() + REPORT_MS - LOOK_MS;
      }
      return pauseMs();
    });
  }

  async add(event: Pick<Entry, "topic" | "id" | "key" | "text">): Promise<void> {
    const loading = loadCopy<Contact>(this.#store, CONTACT);
    const sender = this.#session.tokenChecksum;
    this.#adding = loading.then((contact) => this.#store.add({ ...event, contact, sender, made: moment() }));
    await this.#adding.catch((error) => Promise.reject(storeFailure(error)));
    this.#session.changed();
    this.wake();
  }

  /** Delivers what it can, and tells the node that the device stops. */
  async finish(): Promise<void> {
    this.#isClosing = true;
    await this.#sendAll();
    await this.#report(true);
  }

  /** Notices the changes of other tabs. */
  async #recount(): Promise<boolean> {
    const before = this.#counts.join();
    this.#counts = await Promise.all(SHELVES.map((shelf) => this.#store.count(shelf)));
    const total = this.#counts.reduce((sum, count) => sum + count);
    const warning = `this device holds ${total} events that no keeper has, and is full at ${MAX_EVENTS}`;
    this.#session.setProblem("room", total >= MAX_EVENTS / 2 ? warning : undefined);
    const hasChanged = this.#counts.join() !== before;
    if (hasChanged) this.#session.changed();
    return hasChanged;
  }

  /** Fetches a stamp and the node's time, and stores both for the events that any tab makes from now on. */
  async #greet(): Promise<Contact> {
    const { stamp, time, writes } = await this.#tell({});
    const contact = { ...moment(), stamp, nodeMs: time };
    [this.#contact, this.#writes] = [contact, writes];
    // A full device must go on sending.
    await this.#store.save(CONTACT, JSON.stringify(contact)).catch(() => {});
    return contact;
  }

  #tell(report: object): Promise<{ stamp: string; time: number; writes: string[] }> {
    return this.#session.ask("/outbox", JSON.stringify(report), ({ stamp, writes }) => !!stamp && !!writes);
  }

  async #sendAll(): Promise<void> {
    const failures = new Map<string, unknown>();
    const [earlier, foreign] = [this.#foreign, new Map()];
    // If the node is out of reach, this method throws, and the wait for the other tabs begins anew.
    this.#foreign = new Map();
    const isLeftToOthers = (topic: string): boolean =>
      foreign.has(topic) && performance.now() - foreign.get(topic).sinceMs < TAKE_OVER_MS;
    const isDue = ({ topic, seq }: Entry): boolean =>
      !failures.has(topic) && !isLeftToOthers(topic) && !this.#unmoved.has(seq);
    while (!this.#session.isStopped) {
      // Each event is read just before it is sent, because another tab may have got its receipt meanwhile.
      const readAtMs = performance.now();
      let entry = await this.#oldest(isDue);
      // The browser may have paused this tab during the read.
      if (performance.now() - readAtMs > LOOK_MS) entry = await this.#oldest(isDue);
      if (entry === undefined) break;
      const { topic, seq, sender } = entry;
      if (sender !== this.#session.tokenChecksum && !foreign.has(topic) && !this.#isClosing) {
        await this.#greet();
        foreign.set(topic, earlier.get(topic)?.seq === seq ? earlier.get(topic) : { seq, sinceMs: performance.now() });
      } else if (this.#contact === undefined || !isUnbroken(this.#contact, moment())) await this.#greet();
      else await this.#send(entry, this.#contact).catch((error) => failures.set(topic, error));
    }
    this.#foreign = foreign;
    this.#session.setProblem("send", [...failures.values()][0]);
  }

  async #oldest(isDue: (entry: Entry) => boolean): Promise<Entry | undefined> {
    const [first] = await this.#store.list("waiting", 0, 1);
    if (first === undefined || isDue(first)) return first;
    for await (const page of pagesOf(this.#store, "waiting", first.seq)) if (page.some(isDue)) return page.find(isDue);
    return undefined;
  }

  async #send(entry: Entry, latest: Contact): Promise<void> {
    const { topic, id, key, text, made, contact } = entry;
    const age = `${Math.round(ageMsOf(made, contact, latest, moment()))}ms`;
    const query = new URLSearchParams({ age, ...(contact && { stamp: contact.stamp }), ...(key && { key }) });
    // The node takes some plus signs in a key literally.
    const path = `${pathOf(topic)}?${String(query).replaceAll("+", "%20")}`;
    const headers = { "idempotency-key": encodeURIComponent(id) };
    try {
      const answer = await this.#session.ask<{ id: string }>(path, text, (got) => RECEIPT.test(`${got.id}`), {
        headers,
      });
      const delivered = { ...entry, receipt: answer.id };
      await this.#store.move([delivered], "waiting", "delivered").catch(() => this.#unmoved.set(entry.seq, delivered));
    } catch (error) {
      // A proxy refuses a large body or a long key without a code.
      const isTooLarge = [413, 414, 431].includes((error as { status: number }).status);
      if (!isTooLarge && !ABOUT_THE_EVENT.test(`${codeOf(error)}`)) throw error;
      await this.#store.move([{ ...entry, reason: messageOf(error) }], "waiting", "refused");
    }
    this.#session.changed();
  }

  /** Checks the receipts, and tells the node what the device has held after the node made the stamp. */
  async #report(closed?: true): Promise<void> {
    const { stamp } = await this.#greet();
    // An event that is being stored may be older than the stamp.
    await this.#adding?.catch(() => {});
    // Another tab can move an event to or from `delivered` meanwhile, so the other shelves are read before and after.
    const held = await this.#held();
    const doubtful = await this.#checkReceipts();
    for (const [topic, after] of Object.entries(await this.#held())) {
      const { waiting, refused } = held[topic] ?? after;
      held[topic] = {
        waiting: Math.max(waiting, after.waiting + doubtful.filter((each) => each === topic).length),
        refused: Math.max(refused, after.refused),
      };
    }
    if (this.#writes.length > 0 && (closed || !this.#isClosing)) await this.#tell({ stamp, held, closed });
  }

  async #held(): Promise<Held> {
    const held = new Map(this.#writes.map((topic) => [topic, { waiting: 0, refused: 0 }]));
    // A damaged entry has no topic, and may have belonged to any topic.
    for (const shelf of held.size > 0 ? (["waiting", "refused"] as const) : [])
      for await (const page of pagesOf(this.#store, shelf))
        for (const { topic } of page)
          for (const [name, counts] of held) if (topic === "" || topic.toLowerCase() === name) counts[shelf]++;
    return Object.fromEntries(held);
  }

  /** Returns the topic of each delivered event for which the node cannot vouch. */
  async #checkReceipts(): Promise<string[]> {
    const doubtful: string[] = [];
    let problem: unknown;
    const check = async (page: readonly Entry[], shelf: "waiting" | "delivered"): Promise<void> => {
      for (const topic of new Set(page.map((entry) => entry.topic))) {
        const entries = page.filter((entry) => entry.topic === topic);
        const open = new Set(entries);
        await this.#settle(entries, shelf, open).catch((error) => {
          problem = error;
        });
        doubtful.push(...Array.from(open, () => topic.toLowerCase()));
      }
    };
    for await (const page of pagesOf(this.#store, "delivered")) await check(page, "delivered");
    await check([...this.#unmoved.values()].slice(0, 1_000), "waiting");
    this.#session.setProblem("receipts", problem);
    return doubtful;
  }

  /** Asks about events of one topic, and acts on the answers. Removes from `open` the events whose fate is known. */
  async #settle(entries: readonly Entry[], shelf: "waiting" | "delivered", open: Set<Entry>): Promise<void> {
    const { topic } = entries[0]!;
    const { receipts, waitsFor = [] } = await this.#session.ask<{ receipts: Receipt[]; waitsFor?: string[] }>(
      `${pathOf(topic)}/receipts`,
      JSON.stringify({ ids: entries.map(({ receipt }) => receipt), gone: this.#session.options.goneNodes }),
      (answer) => answer.receipts?.length === entries.length,
      // The node itself waits for silent keepers.
      { limitMs: 2 * REQUEST_MS },
    );
    const having = (receipt: Receipt): Entry[] => entries.filter((_, at) => receipts[at] === receipt);
    const [kept, absent] = [having("kept"), having("absent")];
    if (kept.length > 0) await this.#store.move(kept, shelf);
    if (absent.length > 0 && shelf === "delivered") await this.#store.move(absent, shelf, "waiting");
    for (const { seq } of [...kept, ...absent]) this.#unmoved.delete(seq);
    for (const entry of [...kept, ...absent, ...having("here")]) open.delete(entry);
    if (kept.length + absent.length > 0) this.#session.changed();
    if (absent.length > 0) this.wake();
    if (open.size === 0) return;
    const nodes = waitsFor.join(", ") || "the keepers";
    throw new Error(`events of ${topic} stay on this device until these nodes answer or are retired: ${nodes}`);
  }
}

const pathOf = (topic: string): string => `/topics/${encodeURIComponent(topic)}`;
