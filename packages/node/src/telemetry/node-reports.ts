/**
 * Reports what happens to peers, seeds, members and the node itself. A report can produce a span and a log entry, and
 * also a process warning if the operator has to act. The spans have no duration. They only record when something
 * happened and why.
 */
import { isLoopback, MeshError, type Problems } from "@meshwork/base";
import { type DirectoryChange, formatSeed, type Seed } from "@meshwork/protocol";
import { ATTR, SPAN, type Telemetry } from "@meshwork/telemetry";
import type { PeerInfo, TransportEvent } from "@meshwork/transport";
import { type Attributes, SpanKind, SpanStatusCode } from "@opentelemetry/api";
import { BOUND } from "../addresses/own-addresses.js";
import type { NetworkPath } from "../api/types.js";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import { log } from "../logging/log.js";
import { NODE_PROBLEMS } from "../problem-table.js";

export class NodeReports {
  readonly #telemetry: Telemetry;
  readonly #node: string;
  readonly #directories: Directories;
  readonly #problems: Problems;
  readonly #members = new LineLimit((line) => log("info", this.#node, () => line));
  /** The addresses and the relay that the node published last. */
  #addresses: readonly string[] | undefined;
  #relayUrl: string | undefined;

  constructor(telemetry: Telemetry, node: string, directories: Directories, problems: Problems) {
    this.#problems = problems;
    this.#telemetry = telemetry;
    this.#node = node;
    this.#directories = directories;
  }

  #event(name: string, attributes: Attributes, error?: string): void {
    const span = this.#telemetry.startSpan(name, { kind: SpanKind.INTERNAL, attributes, root: true });
    if (error !== undefined) span.setStatus({ code: SpanStatusCode.ERROR, message: error });
    span.end();
  }

  #peer(id: string, name = this.#directories.byId(id)?.name): Attributes {
    return { [ATTR.peerId]: id, ...(name === undefined ? {} : { [ATTR.peerName]: name }) };
  }

  onTransportEvent(event: TransportEvent): void {
    if (event.kind === "peer-connected") {
      const { id, hello, direction, path } = event.peer;
      const attributes = { [ATTR.direction]: direction, [ATTR.path]: path?.kind ?? "direct" };
      this.#event(SPAN.peerConnected, { ...this.#peer(id, hello?.name), ...attributes });
    } else if (event.kind === "peer-lost")
      this.#event(SPAN.peerDisconnected, { ...this.#peer(event.peerId), [ATTR.reason]: event.reason });
    else if (event.kind === "violation")
      this.#event(SPAN.peerDisconnected, { ...this.#peer(event.peerId), [ATTR.reason]: "violation" }, event.what);
  }

  seedFound(peer: PeerInfo): void {
    log("info", this.#node, () => `seed ${peer.hello?.name ?? peer.id} answered`);
    this.#event(SPAN.peerDiscovered, { [ATTR.peerId]: peer.id, [ATTR.peerSource]: "seed" });
  }

  seedRetry(seed: Seed, attempt: number, delayMs: number, reason: string): void {
    log("info", this.#node, () => {
      return `seed ${formatSeed(seed)}: attempt ${attempt} failed, the next one follows in ${(delayMs / 1_000).toFixed(1)} s: ${reason}`;
    });
    this.#event(SPAN.seedRetry, {
      [ATTR.seed]: formatSeed(seed),
      [ATTR.attempt]: attempt,
      [ATTR.delayMs]: Math.round(delayMs),
      [ATTR.reason]: reason,
    });
  }

  seedGivenUp(seed: Seed, attempts: number, reason: string): void {
    const isAlone = this.#directories.entries().every(({ name }) => name === this.#node);
    this.#problems.raise(
      NODE_PROBLEMS[isAlone ? "no-seed-answers" : "seed-given-up"],
      formatSeed(seed),
      `seed ${formatSeed(seed)}: ${attempts} attempts failed: ${reason}`,
    );
    this.#event(SPAN.seedGiveup, { [ATTR.seed]: formatSeed(seed), [ATTR.attempt]: attempts }, reason);
  }

  seedMismatch(seed: Seed, error: MeshError): void {
    const attributes = { [ATTR.seed]: formatSeed(seed), [ATTR.reason]: "mesh_mismatch" };
    this.#event(SPAN.seedGiveup, attributes, error.message);
    this.#problems.raise(NODE_PROBLEMS["peer-of-other-mesh"], seed.id, error);
  }

  /** Reports that a seed or former member answers again after being unreachable, but now belongs to another mesh. */
  contactMismatch(topic: Swarm, peerId: string, peer: PeerInfo | undefined): void {
    const theirs = peer?.hello?.mesh ?? "another";
    const error = new MeshError(
      "MESH_E_MESH_MISMATCH",
      `${peer?.hello?.name ?? peerId} now belongs to mesh "${theirs}", not to "${topic.mesh}"`,
    );
    const attributes = { [ATTR.peerId]: peerId, [ATTR.meshId]: topic.mesh, [ATTR.reason]: "mesh_mismatch" };
    this.#event(SPAN.seedGiveup, attributes, error.message);
    this.#problems.raise(NODE_PROBLEMS["peer-of-other-mesh"], peerId, error);
  }

  synced(mesh: string, entries: number, durationMs: number): void {
    this.#event(SPAN.directorySynced, {
      [ATTR.meshId]: mesh,
      [ATTR.entries]: entries,
      [ATTR.durationMs]: durationMs,
    });
  }

  /** `isBack` means that this node had declared the member dead before it joined again. */
  changed(change: DirectoryChange, isBack: boolean): void {
    if (change.kind === "lagged") return;
    const { id, name, mesh } = change.entry;
    if (change.kind === "joined") this.#problems.clearWhere((kind) => kind === NODE_PROBLEMS["no-seed-answers"]);
    if (change.kind !== "updated") {
      const isRoutine = change.kind === "suspected" || change.kind === "refuted";
      if (isRoutine) log("debug", this.#node, () => `${name}: ${change.kind}`);
      else this.#members.line(`${name}: ${change.kind}`);
    }
    const attributes: Attributes = { [ATTR.peerId]: id, [ATTR.peerName]: name, [ATTR.meshId]: mesh };
    if (change.kind === "suspected") this.#event(SPAN.peerSuspected, attributes);
    else if (change.kind === "refuted" || (change.kind === "joined" && isBack))
      this.#event(SPAN.peerRefuted, attributes);
    else if (change.kind === "dead") {
      this.#event(SPAN.peerDead, { ...attributes, [ATTR.accusedBy]: [...change.by] });
    } else if (change.kind === "expired") {
      this.#event(SPAN.stalenessPruned, { ...attributes, [ATTR.removed]: 1 });
    }
  }

  /** Reports that the connection to a neighbour has changed between a direct path and a relay. */
  pathChanged(peerId: string, { kind, address }: NetworkPath): void {
    const name = this.#directories.byId(peerId)?.name;
    const way = kind === "direct" ? "directly" : `through the relay ${address}`;
    log("info", this.#node, () => `${name ?? peerId} is now connected ${way}`);
    this.#event(SPAN.pathChanged, {
      ...this.#peer(peerId, name),
      [ATTR.path]: kind,
      ...(kind === "relay" ? { [ATTR.relay]: address } : {}),
    });
  }

  /**
   * Reports changes to the node's published addresses and relay. The initial addresses are not reported, but the
   * initial relay is.
   */
  published(addresses: readonly string[], relayUrl: string | undefined): void {
    const before = this.#addresses;
    this.#addresses = [...addresses].sort();
    if (before !== undefined && before.join() !== this.#addresses.join()) {
      log("info", this.#node, () => `addresses: ${addresses.join(", ") || "none"}`);
      this.#event(SPAN.addressesChanged, { [ATTR.addresses]: [...addresses] });
    }
    if (relayUrl === this.#relayUrl) return;
    this.#relayUrl = relayUrl;
    log("info", this.#node, () => `home relay: ${relayUrl ?? "none"}`);
    this.#event(SPAN.homeRelayChanged, { [ATTR.relay]: relayUrl ?? "none" });
  }

  /**
   * Warns about two likely mistakes: exposing an open mesh to other machines, and advertising an address at which
   * nobody can reach the node.
   */
  reachableAt(bound: readonly string[], advertised: readonly string[], isOpen: boolean): void {
    const isLocal = bound.every(isLoopback);
    if (!isLocal && isOpen)
      this.#problems.raise(NODE_PROBLEMS["open-mesh"], "", new MeshError("MESH_E_OPEN_MESH", this.#node));
    // Warn if the node advertises an external address but listens only on loopback. This mistake is common in
    // containers with a published port, and nobody could reach the node.
    const outward = advertised.find(
      (address) => address !== BOUND && !isLoopback(address) && !address.startsWith("localhost:"),
    );
    if (!isLocal || outward === undefined) return;
    const detail = `${this.#node} advertises ${outward}, but listens only on ${bound.join(" and ")}; set MESH_BIND_ADDR, for example to 0.0.0.0:4711`;
    this.#problems.raise(NODE_PROBLEMS["unreachable-address"], outward, new MeshError("MESH_E_BAD_ADDRESS", detail));
  }

  /** Reports that another process uses the same identity and started earlier. */
  duplicateIdentity(bootNonce: string): MeshError {
    const error = new MeshError(
      "MESH_E_DUPLICATE_IDENTITY",
      `${this.#node} also runs with the boot nonce ${bootNonce}`,
    );
    this.#problems.raise(NODE_PROBLEMS["duplicate-identity"], "", error);
    return error;
  }
}

/**
 * Limits how many log lines other nodes can cause. A hostile member can invent 50 members a second, and each would be
 * logged. When logging resumes, the first line says how many lines were dropped.
 */
const MINUTE_MS = 60_000;
/** This limit is high enough to log every join when a mesh of 300 nodes starts at once. */
const LINES_PER_MINUTE = 300;

export class LineLimit {
  readonly #write: (line: string) => void;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #lines = 0;

  constructor(write: (line: string) => void) {
    this.#write = write;
  }

  line(text: string): void {
    const nowMs = performance.now();
    if (nowMs - this.#sinceMs >= MINUTE_MS) {
      const missing = this.#lines - LINES_PER_MINUTE;
      if (missing > 0) this.#write(`${missing.toLocaleString("en")} changes of members are not in this log`);
      [this.#sinceMs, this.#lines] = [nowMs, 0];
    }
    this.#lines += 1;
    if (this.#lines <= LINES_PER_MINUTE) this.#write(text);
  }
}
