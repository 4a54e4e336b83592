/**
 * Discovery on the local network by mDNS, in iroh's format (mdns-records.ts). It is the only discovery method that
 * finds members of a mesh without knowing their ids.
 *
 * 1. The node sends a query at startup, and then at growing intervals. It starts over when it looks for an id, and when
 *    it joins a network.
 * 2. It announces itself when its addresses change, and when somebody asks, but only once in `ANSWER_MS`. Its own
 *    questions reach it as well, so it announces itself at least once a minute.
 * 3. It remembers what others announce for as long as their records are valid.
 *
 * The packets travel only over IPv4, but they name IPv4 and IPv6 addresses.
 * `NodeDiscovery` owns this object, which has two timers. It remembers at most `MAX_NODES` nodes, and runs at most
 * `MAX_LOOK_UPS` lookups at a time.
 */
import { backOffMs, setNewest } from "@meshwork/base";
import type { Packet } from "dns-packet";
import type { Discovery, Member, Reach } from "./discovery.js";
import {
  type Announcement,
  asksForService,
  decodeAnnouncements,
  encodeAnnouncement,
  SERVICE,
  TTL_S,
} from "./mdns-records.js";
import { MdnsSocket, type MdnsSocketOptions } from "./mdns-socket.js";

const FIRST_ASK_MS = 1_000;
const MAX_ASK_MS = 60_000;
/**
 * The minimum time between two announcements, because RFC 6762 §6 allows only one per second. The RFC also requires a
 * random delay of 20 to 120 ms before an answer (see `SPREAD_MS`).
 */
const ANSWER_MS = 1_000;
const SPREAD_MS = 100;
const MAX_NODES = 256;
const MAX_LOOK_UPS = 64;

export interface MdnsOptions extends MdnsSocketOptions {
  readonly id: string;
  /**
   * A string that this node includes in its mDNS announcements, so that other nodes can recognise it as a member of
   * their mesh.
   */
  readonly userData: string | undefined;
  readonly isMember: (id: string, userData: string) => boolean;
  /** Called whenever a member announces itself, which each member does repeatedly. */
  readonly onMember: (member: Member) => void;
}

interface Heard {
  readonly reach: Reach;
  readonly atMs: number;
}

interface LookUp {
  readonly id: string;
  readonly end: (reach: Reach | undefined) => void;
}

export class MdnsDiscovery implements Discovery {
  readonly republishMs = undefined;
  readonly #options: MdnsOptions;
  readonly #heard = new Map<string, Heard>();
  readonly #lookUps = new Set<LookUp>();
  #socket: MdnsSocket | undefined;
  #own: Reach | undefined;
  #questions = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #askTimer: NodeJS.Timeout | undefined;
  #answerTimer: NodeJS.Timeout | undefined;
  #answeredAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  private constructor(options: MdnsOptions) {
    this.#options = options;
  }

  static async start(options: MdnsOptions): Promise<MdnsDiscovery> {
    const discovery = new MdnsDiscovery(options);
    discovery.#socket = await MdnsSocket.open(
      options,
      (packet) => discovery.#received(packet),
      () => discovery.#joinedNetwork(),
    );
    discovery.#startAsking();
    return discovery;
  }

  async publish(reach: Reach): Promise<void> {
    this.#own = reach;
    this.#answer(0);
  }

  async lookUp(id: string, signal: AbortSignal): Promise<Reach | undefined> {
    const known = this.#heard.get(id);
    if (known !== undefined && isValid(known)) return known.reach;
    if (signal.aborted || this.#isClosed || this.#lookUps.size >= MAX_LOOK_UPS) return undefined;
    return new Promise((resolve) => {
      const lookUp: LookUp = {
        id,
        end: (reach) => {
          this.#lookUps.delete(lookUp);
          signal.removeEventListener("abort", onAbort);
          resolve(reach);
        },
      };
      const onAbort = () => lookUp.end(undefined);
      signal.addEventListener("abort", onAbort);
      this.#lookUps.add(lookUp);
      this.#startAsking();
    });
  }

  sizes(): Readonly<Record<string, number>> {
    return { mdnsNodes: this.#heard.size, mdnsLookUps: this.#lookUps.size, ...this.#socket?.sizes() };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#askTimer);
    clearTimeout(this.#answerTimer);
    for (const lookUp of this.#lookUps) lookUp.end(undefined);
    await this.#socket?.close();
  }

  /** Sends an mDNS query now, or as soon as a second has passed since the last query. */
  #startAsking(): void {
    this.#questions = 0;
    clearTimeout(this.#askTimer);
    const pauseMs = this.#askedAtMs + FIRST_ASK_MS - performance.now();
    if (pauseMs <= 0) this.#ask();
    else this.#askTimer = setTimeout(() => this.#ask(), pauseMs).unref();
  }

  #joinedNetwork(): void {
    if (this.#socket === undefined) return;
    this.#startAsking();
    this.#answer(0);
  }

  #ask(): void {
    if (this.#isClosed) return;
    this.#askedAtMs = performance.now();
    this.#socket?.send({ questions: [{ type: "PTR", name: SERVICE, class: "IN" }] });
    for (const [id, heard] of this.#heard) if (!isValid(heard)) this.#heard.delete(id);
    this.#askTimer = setTimeout(() => this.#ask(), backOffMs(FIRST_ASK_MS, MAX_ASK_MS, this.#questions++)).unref();
  }

  /**
   * Schedules an announcement of this node in answer to an mDNS query. If an announcement is already scheduled, no
   * second one is needed.
   */
  #answer(delayMs: number): void {
    if (this.#isClosed || this.#own === undefined || this.#answerTimer !== undefined) return;
    const pauseMs = this.#answeredAtMs + ANSWER_MS - performance.now();
    this.#answerTimer = setTimeout(() => this.#announce(), Math.max(delayMs, pauseMs)).unref();
  }

  #announce(): void {
    this.#answerTimer = undefined;
    this.#answeredAtMs = performance.now();
    const { id, userData } = this.#options;
    if (this.#own !== undefined) this.#socket?.send(encodeAnnouncement({ id, reach: this.#own, userData }));
  }

  #received(packet: Packet): void {
    if (this.#isClosed) return;
    if (packet.type === "query") {
      if (asksForService(packet)) this.#answer(20 + Math.random() * SPREAD_MS);
      return;
    }
    for (const announced of decodeAnnouncements(packet))
      if (announced.id !== this.#options.id) this.#remember(announced);
  }

  #remember({ id, reach, userData }: Announcement): void {
    setNewest(this.#heard, id, { reach, atMs: performance.now() }, MAX_NODES);
    for (const lookUp of this.#lookUps) if (lookUp.id === id) lookUp.end(reach);
    if (userData !== undefined && this.#options.isMember(id, userData)) this.#options.onMember({ id, reach });
  }
}

const isValid = ({ atMs }: Heard) => performance.now() - atMs < TTL_S * 1_000;
