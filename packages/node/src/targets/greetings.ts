/**
 * Lets linked meshes find each other if one mesh's link code had no address, or if its addresses have changed.
 *
 * 1. If a linked mesh may call this node, this node greets the contacts of that mesh. A greeting is only a connection
 *    attempt, from which the contact learns this node's address even if it refuses the connection. The node greets when
 *    it begins to admit guests, when its links change, and then about once a minute.
 * 2. If a node of a linked mesh calls from an address that the link does not list, this node broadcasts that address to
 *    its own mesh. It repeats the broadcast about once a minute until the caller is gone.
 *
 * `NodeRuntime` owns this object and ends it with `stop`. The object has one timer, sends one greeting at a time, and
 * remembers one caller for each link.
 */
import {
  type Caller,
  decodeCaller,
  encodeCaller,
  keepsTopic,
  offeredTopics,
  offeredTypes,
  readable,
  type Seed,
} from "@meshwork/protocol";
import type { Transport, TransportEvent } from "@meshwork/transport";
import { splitAddress } from "../addresses/host-lookup.js";
import { bringsRevocations, type LinkedMeshes } from "../admission/linked-meshes.js";
import type { RemoteMeshes } from "./remote-meshes.js";

const SOON_MS = 500;
const EVERY_MS = 60_000;
/**
 * A node of a linked mesh counts as gone if it is not connected and has not called for this long. A live node calls
 * about once a minute to announce its address.
 */
const GONE_MS = 4 * EVERY_MS;
/**
 * When a linked mesh calls from a new host, this node broadcasts the new address. If the caller is a different node of
 * that mesh than last time, this node broadcasts only if its previous broadcast is at least this old.
 */
const NEXT_HOST_MS = 10_000;

export class Greetings {
  /** This node's type. */
  readonly #type: string;
  readonly #keeps: readonly string[];
  readonly #links: LinkedMeshes;
  readonly #transport: Transport;
  readonly #remote: RemoteMeshes;
  readonly #broadcast: (content: Uint8Array) => void;
  /** For each linked mesh, by name, the last of its nodes that has called this node. */
  readonly #callers = new Map<string, { readonly seed: Seed; readonly atMs: number; toldMs: number }>();
  #timer: NodeJS.Timeout | undefined;
  #isBusy = false;
  #isStopped = false;
  /**
   * A signed document lists the mesh's links. This is the serial number that the document had when this node last
   * announced its address to the linked meshes.
   */
  #serial: number | undefined;

  /** `broadcast` sends to the other members of this node's own mesh. `keeps` lists the topics that this node keeps. */
  constructor(
    type: string,
    links: LinkedMeshes,
    transport: Transport,
    remote: RemoteMeshes,
    broadcast: (content: Uint8Array) => void,
    keeps: readonly string[] = [],
  ) {
    this.#type = type;
    this.#keeps = keeps;
    this.#links = links;
    this.#transport = transport;
    this.#remote = remote;
    this.#broadcast = broadcast;
    this.#links.onChange(() => {
      if (!this.#isBusy && this.#hasNewLinks()) this.#later(SOON_MS);
    });
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Called when a node of a linked mesh has dialled this node. */
  called({ peerId: id, linked, address }: Extract<TransportEvent, { kind: "guest-called" }>): void {
    // Ignore the short-lived node that `mesh revoke` starts. Remembering its address would only displace useful
    // addresses of the linked mesh.
    if (bringsRevocations(linked)) return;
    const nowMs = performance.now();
    if (!this.#remote.called(linked.mesh, { id, address }) || address === undefined) return;
    const seed = { id, address };
    const last = this.#callers.get(linked.mesh);
    const isNews = last === undefined || !this.#isThere(linked.mesh) || hasMoved(last.seed, seed, nowMs - last.toldMs);
    this.#callers.set(linked.mesh, { seed, atMs: nowMs, toldMs: last?.toldMs ?? nowMs });
    if (isNews) this.#tell(linked.mesh);
  }

  /** Handles a broadcast in which another member reports the address of a linked mesh's node. */
  told(content: Uint8Array): void {
    const caller: Caller | undefined = readable(content, decodeCaller);
    if (caller !== undefined) this.#remote.called(caller.mesh, caller.seed);
  }

  #hasNewLinks(): boolean {
    const links = this.#links.openLinks;
    return links !== undefined && links.document?.serial !== this.#serial;
  }

  #later(delayMs: number): void {
    clearTimeout(this.#timer);
    const jitter = 0.75 + Math.random() / 2;
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.#round(), delayMs * jitter).unref();
  }

  async #round(): Promise<void> {
    const own = this.#links.openLinks;
    this.#isBusy = true;
    this.#serial = own?.document?.serial;
    for (const mesh of this.#callers.keys()) this.#tell(mesh);
    // Connect to each linked mesh that may call this node, so that it learns this node's address. Skip links to a
    // backbone (those with a `pass`), because a backbone never calls.
    const isOffered = (offers: readonly string[]) =>
      offeredTypes(offers).includes(this.#type) ||
      offeredTopics(offers).some((topic) => keepsTopic(this.#keeps, topic));
    const callable = own?.links.filter(({ offers, pass }) => pass === undefined && isOffered(offers)) ?? [];
    for (const contact of callable.flatMap(({ seeds }) => seeds))
      if (!this.#isStopped) await this.#remote.greet(contact).catch(() => {});
    this.#isBusy = false;
    if (this.#hasNewLinks()) this.#later(SOON_MS);
    else if (own !== undefined && own.links.length > 0) this.#later(EVERY_MS);
  }

  #isThere(mesh: string): boolean {
    const caller = this.#callers.get(mesh);
    return (
      caller !== undefined && (performance.now() - caller.atMs < GONE_MS || this.#transport.isConnected(caller.seed.id))
    );
  }

  #tell(mesh: string): void {
    const caller = this.#callers.get(mesh);
    // `caller` is the node of the linked mesh that called last. Forget it if it is gone, or if the link has ended. Also
    // forget it if its address is now among the link's seeds.
    if (caller === undefined || !this.#isThere(mesh) || !this.#remote.called(mesh, caller.seed))
      this.#callers.delete(mesh);
    else {
      caller.toldMs = performance.now();
      this.#broadcast(encodeCaller({ mesh, seed: caller.seed, nonce: Math.floor(Math.random() * 2 ** 32) }));
    }
  }
}

/** Whether a linked mesh now calls from another address, as happens each night behind some home routers. */
function hasMoved(before: Seed, now: Seed, toldAgoMs: number): boolean {
  if (before.id === now.id) return before.address !== now.address;
  return splitAddress(before.address).host !== splitAddress(now.address).host && toldAgoMs >= NEXT_HOST_MS;
}
