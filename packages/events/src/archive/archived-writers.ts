/**
 * Verifies the writers of archived events for `mesh archive`, as `WriterPasses` does in a running node. In a closed
 * mesh, a writer needs a pass of the mesh's authority, and that pass must name a type that the topic's rule allows.
 *
 * Each check of an archive owns one instance, which holds the passes of at most `MAX_WRITERS` writers.
 */

import { isNodeId, setNewest } from "@meshwork/base";
import { type Batch, eventsOf } from "@meshwork/log";
import {
  type Admission,
  classifyName,
  decodeEvent,
  decodePass,
  FAILED_HEADER,
  rightsRuleFor,
} from "@meshwork/protocol";
import { typesThatKept, typesThatWrote, WITHOUT_TYPE } from "../rule-rights.js";
import { nameOf, tenantOf } from "../topic-keys.js";

const MAX_WRITERS = 32_768;
const MAX_PASSES_OF_WRITER = 8;

interface Proof {
  readonly line: string;
  readonly types: readonly string[];
}

export class ArchivedWriters {
  readonly #admission: Admission;
  readonly #proofs = new Map<string, readonly Proof[]>();
  /** The types that may have written the topic's events. Undefined if all types may. */
  readonly #writers: readonly string[] | undefined;
  /** Whether keepers store the failed events of a group in this topic. They need no right to write for that. */
  readonly #isDeadLetters: boolean;
  readonly #keepers: readonly string[] | undefined;

  /** `admission` holds the authority of the topic's writers, and the charter and the rules as far as they are known. */
  constructor(key: string, admission: Admission) {
    this.#admission = admission;
    const rules = tenantOf(key) === undefined ? (admission.rules?.rules ?? []) : [];
    const rule = rightsRuleFor(rules, nameOf(key));
    this.#writers = rule && typesThatWrote(rule, "ordinary");
    const { kind, owner } = classifyName(key);
    this.#isDeadLetters = kind === "dead-letters";
    const main = this.#isDeadLetters ? rightsRuleFor(rules, nameOf(owner!)) : undefined;
    this.#keepers = main && typesThatKept(main);
  }

  get hasPasses(): boolean {
    return this.#proofs.size > 0;
  }

  hasPassOf(id: string): boolean {
    return this.#proofs.has(id);
  }

  /** Keeps the valid passes among these lines of a file `.passes`. */
  learn(lines: Iterable<string>): void {
    for (const line of lines) {
      const [id = "", pass = "", charter = ""] = line.split(" ", 3);
      const known = this.#proofs.get(id) ?? [];
      if (!isNodeId(id) || known.some((proof) => proof.line.startsWith(`${id} ${pass} `))) continue;
      const bytes = Buffer.from(pass, "base64");
      if (!this.#admission.hasAdmitted(id, bytes, charter ? Buffer.from(charter, "base64") : undefined)) continue;
      const { types } = decodePass(bytes);
      // Copy the line, because a slice of a string keeps the whole string in memory.
      const proof = { line: Buffer.from(line).toString(), types: types.length > 0 ? types : [WITHOUT_TYPE] };
      const others = known.filter((each) => `${each.types}` !== `${proof.types}`);
      setNewest(
        this.#proofs,
        proof.line.slice(0, id.length),
        [...others, proof].slice(-MAX_PASSES_OF_WRITER),
        MAX_WRITERS,
      );
    }
  }

  /** Returns what the batch's writer lacks. Returns undefined if a keeper of the closed mesh would accept the batch. */
  lackOf(batch: Batch): "pass" | "right" | undefined {
    const proofs = this.#proofs.get(batch.id);
    if (proofs === undefined) return "pass";
    const isAmong = (allowed: readonly string[] | undefined) =>
      allowed === undefined || proofs.some(({ types }) => types.some((type) => allowed.includes(type)));
    if (isAmong(this.#writers)) return undefined;
    const isFailed = (event: Uint8Array) => FAILED_HEADER.id in (decodeEvent(event).headers ?? {});
    return this.#isDeadLetters && isAmong(this.#keepers) && eventsOf(batch).every(isFailed) ? undefined : "right";
  }

  /** Returns the valid passes of the batches' writers, as lines of the file `.passes`. */
  linesOf(batches: readonly Batch[]): string[] {
    return [...new Set(batches.map(({ id }) => id))]
      .flatMap((id) => this.#proofs.get(id) ?? [])
      .map(({ line }) => line);
  }
}
