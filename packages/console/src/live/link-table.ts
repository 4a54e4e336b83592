/**
 * Tracks which nodes are gossip neighbours, based on the active views that the nodes report. Each pair of neighbours
 * has one row per mesh, which exists as long as either node reports the other. The table accepts at most `MAX_REPORTED`
 * neighbours per node and mesh.
 */
import type { NodeStats } from "@meshwork/node";
import type { History } from "../history/history.js";
import type { LinkView, PathView } from "../schemas/api-types.js";
import { Removals, type VersionClock } from "../store/version-clock.js";

/**
 * The maximum number of gossip peers that the console accepts from one node's report, per mesh. A healthy node has up
 * to five neighbours plus its observers, so only a broken or hostile node exceeds this limit.
 */
const MAX_REPORTED = 64;
const MAX_MESHES = 16;

const RELAY_URL = /^https?:\/\/[\x21-\x7e]{1,128}$/;

interface Row {
  readonly key: string;
  readonly mesh: string;
  readonly a: string;
  readonly b: string;
  readonly sinceMs: number;
  version: number;
}

interface Report {
  readonly peers: ReadonlyMap<string, ReadonlySet<string>>;
  /** The relay of each peer that has no direct path. Undefined if the node does not report its relays. */
  readonly relays: ReadonlyMap<string, string> | undefined;
  readonly atMs: number;
}

export class LinkTable {
  readonly #versions: VersionClock;
  readonly #history: History;
  readonly #nameOf: (id: string) => string | null;
  readonly #rows = new Map<string, Row>();
  readonly #reports = new Map<string, Report>();
  readonly removals: Removals;

  constructor(versions: VersionClock, history: History, nameOf: (id: string) => string | null) {
    this.#versions = versions;
    this.#history = history;
    this.#nameOf = nameOf;
    this.removals = new Removals(versions, this.#rows);
  }

  get size(): number {
    return this.#rows.size;
  }

  /** Replaces the stored neighbours of a node with the neighbours in its newest stats. */
  report(id: string, { activeViews, relayedLinks }: NodeStats, nowMs: number): void {
    const peers = new Map<string, ReadonlySet<string>>();
    for (const [mesh, ids] of Object.entries(activeViews).slice(0, MAX_MESHES))
      peers.set(mesh, new Set(ids.filter((peer) => peer !== id).slice(0, MAX_REPORTED)));
    const before = this.#reports.get(id);
    const relays = relayedLinks && relaysOf(relayedLinks);
    this.#reports.set(id, { peers, relays, atMs: nowMs });
    this.#apply(id, before?.peers, peers, nowMs);
    if (before !== undefined) this.#applyRelays(id, before.relays, relays);
  }

  #applyRelays(id: string, before: Report["relays"], after: Report["relays"]): void {
    const changed = [...new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])])].filter(
      (peer) => before?.get(peer) !== after?.get(peer),
    );
    if (changed.length === 0) return;
    for (const row of this.#rows.values())
      if (changed.includes(row.a === id ? row.b : row.b === id ? row.a : "")) this.#renewed(row);
  }

  /** Forgets which neighbours a departed node reported. */
  forget(id: string): void {
    const before = this.#reports.get(id);
    this.#reports.delete(id);
    this.#apply(id, before?.peers, new Map(), 0);
  }

  #apply(id: string, before: Report["peers"] | undefined, after: Report["peers"], nowMs: number): void {
    for (const [mesh, peers] of after)
      for (const peer of peers) if (!before?.get(mesh)?.has(peer)) this.#changed(mesh, id, peer, nowMs);
    for (const [mesh, peers] of before ?? [])
      for (const peer of peers) if (!after.get(mesh)?.has(peer)) this.#changed(mesh, id, peer, nowMs);
    // Each row describes two nodes, and shows whether each lists the other as a neighbour. The row shows "unknown" for
    // a node that has not reported its neighbours. So all rows of the node `id` change when its first report arrives or
    // its report is removed.
    if (before === undefined || !this.#reports.has(id))
      for (const row of this.#rows.values()) if (row.a === id || row.b === id) this.#renewed(row);
  }

  #changed(mesh: string, id: string, peer: string, nowMs: number): void {
    const [a, b] = id < peer ? [id, peer] : [peer, id];
    const key = `${mesh}|${a}|${b}`;
    const row = this.#rows.get(key);
    if (this.#says(a, b, mesh) !== true && this.#says(b, a, mesh) !== true) {
      if (row === undefined) return;
      this.#rows.delete(key);
      this.removals.add(key);
      this.#history.linkGone(key, this.#nameOf);
      return;
    }
    const held = row ?? { key, mesh, a, b, sinceMs: nowMs, version: 0 };
    this.#rows.set(key, held);
    this.#renewed(held);
  }

  #renewed(row: Row): void {
    row.version = this.#versions.next();
    const { key, mesh, a, b } = row;
    const link = { key, mesh, a, b, aReports: this.#says(a, b, mesh), bReports: this.#says(b, a, mesh) };
    this.#history.link(link, this.#nameOf);
  }

  #says(id: string, peer: string, mesh: string): boolean | null {
    const report = this.#reports.get(id);
    return report === undefined ? null : (report.peers.get(mesh)?.has(peer) ?? false);
  }

  #pathOf({ a, b, mesh }: Row): PathView | null {
    let path: PathView | null = null;
    for (const [id, peer] of [[a, b] as const, [b, a] as const]) {
      const relays = this.#says(id, peer, mesh) === true ? this.#reports.get(id)?.relays : undefined;
      const relay = relays?.get(peer);
      if (relay !== undefined) return { kind: "relay", address: relay };
      if (relays !== undefined) path = { kind: "direct", address: null };
    }
    return path;
  }

  views(nowMs: number, sinceVersion = 0): LinkView[] {
    const views: LinkView[] = [];
    for (const row of this.#rows.values()) {
      const { key, mesh, a, b, sinceMs, version } = row;
      if (version <= sinceVersion) continue;
      const aReports = this.#says(a, b, mesh);
      const bReports = this.#says(b, a, mesh);
      const newestMs = Math.max(
        aReports === true ? (this.#reports.get(a)?.atMs ?? 0) : 0,
        bReports === true ? (this.#reports.get(b)?.atMs ?? 0) : 0,
      );
      views.push({
        key,
        mesh,
        a,
        b,
        aName: this.#nameOf(a),
        bName: this.#nameOf(b),
        aReports,
        bReports,
        path: this.#pathOf(row),
        sinceMs: Math.max(0, nowMs - sinceMs),
        ageMs: Math.max(0, nowMs - newestMs),
      });
    }
    return views;
  }
}

function relaysOf(reported: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  const valid = Object.entries(reported).filter(([, url]) => RELAY_URL.test(url));
  return new Map(valid.slice(0, MAX_REPORTED));
}
