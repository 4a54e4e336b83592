/**
 * Proves who has written the events that another node hands on: by their signatures, and in closed meshes by the writers' passes. Without those, a keeper
 * could sign events with keys of its own. What nobody can prove is left out, because one wrong writer must not hide the rest.
 *
 * A keeper stores the pass of each writer, in `.passes` beside the logs of the realm. Readers and other keepers ask it for the pass of a writer that is not
 * there any more. Events of a writer that had a pass stay readable, also if the node or its issuer was removed since.
 *
 * Owner: KeptTopics. Bound: 32,768 writers of each realm.
 */
import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { areSigned, type Batch, isSigned } from "@meshwork/log";
import {
  type DirectoryEntry,
  decodePass,
  decodeWriterPass,
  dropOldest,
  encodeTopicGive,
  encodeWriterPass,
  MeshError,
  nodeIdToBytes,
  TOPIC_OPERATIONS,
  type Verify,
  type WriterPass,
} from "@meshwork/protocol";
import type { Receiver } from "@meshwork/replicator";
import type { IncomingStream } from "../api/types.js";
import { topicOf } from "../pubsub/topic-gossip.js";
import type { DiskSpace, TenantShare } from "./disk-space.js";
import type { KeptSet } from "./keepers.js";
import type { Tenants } from "./tenants.js";
import { realmOf, type TopicRealms, tenantOf } from "./topic-realms.js";
import type { TopicRights } from "./topic-rights.js";

const FILE = ".passes";
const MAX_WRITERS = 32_768;

/** The node that has the events. */
export type KeeperRef = Pick<DirectoryEntry, "id" | "name">;

export interface WriterPassesOptions {
  readonly dataDir: string;
  readonly realms: TopicRealms;
  readonly rights: Pick<TopicRights, "hasWriters" | "mayHaveWritten">;
  readonly verify: Verify;
  readonly request: (keeper: KeeperRef, operation: string, body: Uint8Array) => Promise<Uint8Array>;
  /** This keeper has events without the signature of their writer, or nobody shows that writer's pass, or one for a type that may write. */
  readonly onUnproven: (key: string, keeper: KeeperRef, writer: string, lacks: "pass" | "signature" | "right") => void;
}

export class WriterPasses {
  readonly #options: WriterPassesOptions;
  /** By realm and writer. */
  readonly #realms = new Map<string, Map<string, WriterPass>>();

  /** Realms whose file ends with a whole line. */
  readonly #isWhole = new Set<string>();
  /** Read from the disk, and not verified yet. */
  readonly #unchecked = new WeakSet<WriterPass>();

  constructor(options: WriterPassesOptions) {
    this.#options = options;
  }

  /** A writer gives its events itself. The node that keeps them will have to prove that it exists. */
  met(key: string, writer: string): void {
    const realm = realmOf(key);
    if (this.#isClosed(realm)) this.#proofOf(realm, writer);
  }

  /** The batches with the signature and the pass of their writer. For a program that reads them now, one signature can prove several. */
  proven(key: string, keeper: KeeperRef, batches: readonly Batch[]): Promise<readonly Batch[]> {
    const { realms, verify } = this.#options;
    const isProven = areSigned(realms.signedNameOf(key), batches, verify);
    return this.admitted(key, keeper, isProven ? batches : this.signed(key, keeper, batches));
  }

  /** The same for a node that stores them. Others will get them in other portions, so each needs its own signature. */
  storable(key: string, keeper: KeeperRef, batches: readonly Batch[]): Promise<readonly Batch[]> {
    return this.permitted(key, keeper, this.signed(key, keeper, batches));
  }

  /** The batches whose writers have a pass, and one for a type that may write to the topic. */
  async permitted(key: string, keeper: KeeperRef, batches: readonly Batch[]): Promise<readonly Batch[]> {
    const admitted = await this.admitted(key, keeper, batches);
    if (!this.#options.rights.hasWriters(key)) return admitted;
    const realm = realmOf(key);
    const others = new Set<string>();
    for (const id of new Set(admitted.map((batch) => batch.id))) {
      if (this.#mayHaveWritten(key, id)) continue;
      // The node may have got another pass since.
      const pass = this.#options.realms.credentialOf(realm, id);
      const charter = this.#options.realms.admissionOf(realm)?.charter?.bytes;
      if (pass !== undefined && this.#learn(realm, id, { pass, charter }) && this.#mayHaveWritten(key, id)) continue;
      if ((await this.#ask(key, keeper, id)) && this.#mayHaveWritten(key, id)) continue;
      others.add(id);
      this.#options.onUnproven(key, keeper, id, "right");
    }
    return others.size === 0 ? admitted : admitted.filter(({ id }) => !others.has(id));
  }

  #mayHaveWritten(key: string, id: string): boolean {
    const proof = this.#proofOf(realmOf(key), id);
    return proof !== undefined && this.#options.rights.mayHaveWritten(key, decodePass(proof.pass).types);
  }

  /** Those that their writer has signed. */
  signed(key: string, keeper: KeeperRef, batches: readonly Batch[]): readonly Batch[] {
    const { realms, verify, onUnproven } = this.#options;
    const topic = realms.signedNameOf(key);
    return batches.filter((batch) => {
      const isProven = isSigned(topic, batch, verify);
      if (!isProven) onUnproven(key, keeper, batch.id, "signature");
      return isProven;
    });
  }

  /** The batches with the pass of their writer. */
  async admitted(key: string, keeper: KeeperRef, batches: readonly Batch[]): Promise<readonly Batch[]> {
    const realm = realmOf(key);
    if (!this.#isClosed(realm)) return batches;
    const unproven = new Set<string>();
    for (const id of new Set(batches.map((batch) => batch.id))) {
      if (this.#proofOf(realm, id) !== undefined || (await this.#ask(key, keeper, id))) continue;
      unproven.add(id);
      this.#options.onUnproven(key, keeper, id, "pass");
    }
    return unproven.size === 0 ? batches : batches.filter(({ id }) => !unproven.has(id));
  }

  /** What another node hears of a writer. */
  answer(key: string, id: Uint8Array): Uint8Array {
    const realm = realmOf(key);
    const isClosed = this.#isClosed(realm);
    return encodeWriterPass(isClosed ? this.#proofOf(realm, Buffer.from(id).toString("hex")) : undefined);
  }

  #isClosed(realm: string): boolean {
    return this.#options.realms.isClosed(realm);
  }

  async #ask(key: string, keeper: KeeperRef, id: string): Promise<boolean> {
    const body = encodeTopicGive({ topic: topicOf(key), starts: nodeIdToBytes(id) });
    const proof = decodeWriterPass(await this.#options.request(keeper, TOPIC_OPERATIONS.pass, body));
    return proof !== undefined && this.#learn(realmOf(key), id, proof);
  }

  #proofOf(realm: string, id: string): WriterPass | undefined {
    const { realms } = this.#options;
    const stored = this.#known(realm);
    const known = stored.get(id);
    if (known !== undefined && !this.#unchecked.has(known)) return known;
    // A crash may have cut off the line.
    if (known !== undefined && realms.admissionOf(realm)?.hasAdmitted(id, known.pass, known.charter) === true) {
      this.#unchecked.delete(known);
      return known;
    }
    stored.delete(id);
    const pass = realms.credentialOf(realm, id);
    const charter = realms.admissionOf(realm)?.charter?.bytes;
    return pass !== undefined && this.#learn(realm, id, { pass, charter }) ? this.#known(realm).get(id) : undefined;
  }

  /** Returns false if the pass proves nothing. */
  #learn(realm: string, id: string, { pass, charter }: WriterPass): boolean {
    if (this.#options.realms.admissionOf(realm)?.hasAdmitted(id, pass, charter) !== true) return false;
    const known = this.#known(realm);
    // Copies, because these may be views of a much larger buffer.
    known.set(id, { pass: pass.slice(), charter: charter?.slice() });
    dropOldest(known, MAX_WRITERS);
    try {
      // The line before may be cut off.
      const isWhole = this.#isWhole.has(realm);
      this.#isWhole.add(realm);
      appendFileSync(this.#fileOf(realm), `${isWhole ? "" : "\n"}${id} ${base64(pass)} ${base64(charter)}\n`, {
        mode: 0o600,
      });
    } catch {
      // A reader has no such directory. A keeper whose disk is full learns the pass again from the next one who has it.
    }
    return true;
  }

  #known(realm: string): Map<string, WriterPass> {
    const known = this.#realms.get(realm) ?? new Map(this.#stored(realm));
    this.#realms.set(realm, known);
    return known;
  }

  /** A line that was cut off by a crash proves nothing to others, who ask elsewhere. */
  #stored(realm: string): [string, WriterPass][] {
    try {
      const all = readFileSync(this.#fileOf(realm), "utf8").split("\n").slice(0, -1);
      const lines = all.slice(-MAX_WRITERS);
      if (lines.length < all.length) this.#shorten(realm, lines);
      return lines.filter(Boolean).map((line) => {
        const [id = "", pass = "", charter = ""] = line.split(" ");
        const stored = {
          pass: Buffer.from(pass, "base64"),
          charter: charter ? Buffer.from(charter, "base64") : undefined,
        };
        this.#unchecked.add(stored);
        return [id, stored];
      });
    } catch {
      return [];
    }
  }

  /** Otherwise the file would grow with each node that ever wrote, and containers get new keys. */
  #shorten(realm: string, lines: readonly string[]): void {
    const temporary = `${this.#fileOf(realm)}.tmp`;
    try {
      writeFileSync(temporary, `${lines.join("\n")}\n`, { mode: 0o600 });
      renameSync(temporary, this.#fileOf(realm));
    } catch {
      // The disk may be full. The next process tries again.
    }
  }

  #fileOf(realm: string): string {
    return join(this.#options.dataDir, "topics", realm, FILE);
  }
}

const base64 = (bytes: Uint8Array | undefined): string =>
  bytes === undefined ? "" : Buffer.from(bytes).toString("base64");

interface ReceiversOptions {
  readonly realms: TopicRealms;
  readonly verify: Verify;
  readonly passes: WriterPasses;
  readonly space: DiskSpace;
  readonly tenants: Tenants;
  readonly share: TenantShare;
  readonly kept: KeptSet;
  /** The topic gets events. Rejects if there is no place for it. */
  readonly begin: (key: string) => Promise<void>;
  /** Whether `begin` has nothing to do. */
  readonly isBegun: (key: string) => boolean;
}

/** Says which events a keeper takes from others: there must be space and a turn for them, and their writers must have signed them and had a pass. */
export class Receivers {
  readonly #options: ReceiversOptions;

  constructor(options: ReceiversOptions) {
    this.#options = options;
  }

  /** For what another keeper has. */
  ofKeeper(key: string, keeper: KeeperRef): Receiver {
    const { passes, begin } = this.#options;
    return async (batches, store) => {
      await this.#spaceCheckOf(key)();
      const admitted = await passes.storable(key, keeper, batches);
      if (admitted.length > 0) await begin(key);
      await store(admitted);
    };
  }

  /** For what a node gives by itself: its own events, and those of others that it has stopped keeping. */
  ofWriter(key: string, { from, signal }: Pick<IncomingStream, "from" | "signal">): Receiver {
    const { realms, verify, passes, tenants, kept, begin, isBegun } = this.#options;
    const giver = { ...from, name: from.name ?? from.id };
    const topic = realms.signedNameOf(key);
    /**
     * The process of the writer whose first signature and pass here were right. Its other events need no check, which would be a third of a keeper's
     * work: the connection proves who sends them.
     */
    let provenIncarnation: string | undefined;
    const isProven = ({ id, incarnation }: Batch) => id === from.id && incarnation === provenIncarnation;
    const prove = async (batches: readonly Batch[]): Promise<readonly Batch[]> => {
      const own = batches.filter(({ id }) => id === from.id);
      const unsure = own.filter(({ incarnation }) => incarnation !== provenIncarnation);
      if (!areSigned(topic, unsure, verify)) throw new MeshError("MESH_E_REFUSED", "events with a wrong signature");
      const others = batches.filter(({ id }) => id !== from.id);
      const admitted = await passes.permitted(key, giver, [...own, ...passes.signed(key, giver, others)]);
      provenIncarnation = admitted.findLast(({ id }) => id === from.id)?.incarnation ?? provenIncarnation;
      return admitted;
    };
    const limits = tenantOf(key) === undefined ? undefined : kept.limitsOf(key);
    const checkSpace = this.#spaceCheckOf(key);
    const proveAndStore: Receiver = async (batches, store) => {
      const admitted = batches.every(isProven) ? batches : await prove(batches);
      if (admitted.length > 0) await begin(key);
      await store(admitted);
    };
    // Nearly always there is nothing to wait for, and each promise takes a microsecond or two.
    const work: Receiver = (batches, store) =>
      batches.every(isProven) && isBegun(key) ? store(batches) : proveAndStore(batches, store);
    const workInTurn: Receiver = (batches, store) => {
      if (limits === undefined) return work(batches, store);
      const events = batches.reduce((sum, { first, last }) => sum + last - first + 1, 0);
      return tenants.run(key, events, limits, () => work(batches, store), signal);
    };
    return (batches, store) => checkSpace()?.then(() => workInTurn(batches, store)) ?? workInTurn(batches, store);
  }

  /** The check rejects if there is no space. It returns undefined if there certainly is. */
  #spaceCheckOf(key: string): () => Promise<void> | undefined {
    const { space, share, kept } = this.#options;
    const hasShare = tenantOf(key) !== undefined && kept.limitsOf(key)?.bytes === undefined;
    if (hasShare) return () => space.check().then(() => share.check(realmOf(key)));
    return () => (space.isKnownEnough ? undefined : space.check());
  }
}
