import type { EventsHost } from "@meshwork/events";
import { type DirectoryChange, LEAF_OPERATIONS } from "@meshwork/protocol";
import type { Handler } from "../api/types.js";
import type { Handlers } from "../messages/handlers.js";
import type { ByteStreams } from "../streams/byte-streams.js";
import { CloneWatch } from "./clone-watch.js";
import { Home } from "./home.js";
import { KnownLeaves } from "./known-leaves.js";
import { LeafCalls } from "./leaf-calls.js";
import type { LeafParts } from "./leaf-parts.js";
import { LeafReporter, reportHandler } from "./leaf-reports.js";

type Members = EventsHost["members"];

export class MemberLeaves {
  readonly home: Home;
  readonly calls: LeafCalls;
  readonly #parts: LeafParts;
  readonly #known = new KnownLeaves();
  readonly #clones: CloneWatch;
  #reporter: LeafReporter | undefined;

  constructor(parts: LeafParts) {
    this.#parts = parts;
    this.#clones = new CloneWatch(this.#known, parts.problems);
    this.home = new Home(parts, this.#known);
    this.calls = new LeafCalls(parts, this.#known, this.home);
  }

  /**
   * Registers the handlers that answer leaves and other homes. Does nothing if the mesh has no authority, because it
   * then cannot have leaves.
   */
  open(handlers: Handlers<Handler>, streams: ByteStreams): void {
    const { admissions, options, directories } = this.#parts;
    if (admissions.of(options.mesh) === undefined) return;
    handlers.register(LEAF_OPERATIONS.visit, this.home.answer);
    for (const [operation, handler] of Object.entries(this.calls.handlers)) handlers.register(operation, handler);
    streams.handlers.register(LEAF_OPERATIONS.report, reportHandler(this.#parts, this.#known));
    this.#reporter = new LeafReporter(this.#parts, streams, this.home);
    directories.onChange((change) => {
      const hasKept = change.kind === "updated" && change.previous.record.keeps !== undefined;
      if (hasKept || change.entry === undefined || change.entry.record.keeps !== undefined) this.home.keepersChanged();
    });
  }

  /**
   * Returns a view of `members` that also contains the leaves that this node knows of. A node that has just become a
   * leaf, or has stopped being one, can be listed both as a full member and as a leaf. The view then uses its entry in
   * `members`.
   */
  among(members: Members): Members {
    const known = this.#known;
    const isOnlyLeaf = (id: string) => members.byId(id) === undefined;
    const byId = (id: string) => members.byId(id) ?? known.get(id)?.entry;
    const leavesOf = (mesh = this.#parts.options.mesh) =>
      [...known.names.values()].filter((leaf) => leaf.mesh === mesh && isOnlyLeaf(leaf.id));
    return {
      ...members,
      byId,
      entries: (mesh) => (known.size === 0 ? members.entries(mesh) : [...members.entries(mesh), ...leavesOf(mesh)]),
      homeOf: (id) => known.get(id)?.home,
      onChange: (listener) => {
        const pass = (change: DirectoryChange) => {
          listener(change);
          const hasGone = change.kind === "left" || change.kind === "dead" || change.kind === "expired";
          const entry = hasGone ? known.get(change.entry.id)?.entry : undefined;
          if (entry !== undefined) listener({ kind: "joined", entry, atMs: change.atMs });
        };
        const stops = [
          members.onChange(pass),
          known.onChange((change) => isOnlyLeaf(change.entry!.id) && listener(change)),
        ];
        return () => {
          for (const stop of stops) stop();
        };
      },
    };
  }

  sizes(): Record<string, number> {
    return {
      leaves: this.home.size,
      leavesKnown: this.#known.size,
      leavesWatched: this.#clones.size,
      leafReports: this.#reporter?.size ?? 0,
      ...this.calls.sizes(),
    };
  }

  stop(): void {
    this.#reporter?.stop();
    this.#clones.stop();
    this.home.stop();
  }
}
