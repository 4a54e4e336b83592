/**
 * Checks the values of one topic against its schema. A schema may answer at once or with a promise, and so do the methods
 * here. With a synchronous schema, a typed call therefore reaches the log at the same moment as a plain call.
 *
 * A typed node has one instance for each declared topic.
 */
import { isThenable, MeshError, Serial } from "@meshwork/base";
import type { SchemaResult, TopicSchema } from "../api/schema-types.js";
import type { TopicEvent } from "../api/types.js";
import type { EventsHost } from "../host.js";
import { jsonBodyOf } from "../tables/table-handle.js";
import { readersOf, textOf } from "../values/user-values.js";

const MAX_ISSUES = 3;
const MAX_FAULT_CHARS = 300;

export type Soon<T> = T | Promise<T>;
/** Holds the schema's output, or says why the value does not fit. */
export type Verdict = { readonly value?: unknown; readonly fault?: string };

export const whenReady = <T, U>(soon: Soon<T>, next: (value: T) => Soon<U>): Soon<U> =>
  isThenable(soon) ? Promise.resolve(soon as Promise<T>).then(next) : next(soon as T);

export const allOf = <T>(list: readonly Soon<T>[]): Soon<T[]> =>
  list.some(isThenable) ? Promise.all(list) : (list as T[]);

export class SchemaCheck {
  readonly #topic: string;
  readonly #schema: TopicSchema;
  readonly #report: EventsHost["report"];
  readonly #writes = new Serial();
  #waitingWrites = 0;

  constructor(topic: string, schema: TopicSchema, report: EventsHost["report"]) {
    this.#topic = topic;
    this.#schema = schema;
    this.#report = report;
  }

  /** Never throws, because a transformation that fails on one value must not stop a reader. */
  judge(value: unknown): Soon<Verdict> {
    const failed = (error: unknown): Verdict => verdictOf({ issues: [{ message: textOf(error) }] });
    try {
      const verdict = whenReady(this.#schema["~standard"].validate(value), verdictOf);
      return isThenable(verdict) ? verdict.catch(failed) : verdict;
    } catch (error) {
      return failed(error);
    }
  }

  /** Lets the event's `json` return the schema's output. If the event does not fit, reports it and returns the fault. */
  apply(event: Pick<TopicEvent, "id" | "isDeletion" | "json" | "text">): Soon<string | undefined> {
    if (event.isDeletion) return undefined;
    return whenReady(this.judge(valueIn(event)), ({ value, fault }) => {
      if (fault === undefined) Object.assign(event, { json: () => value });
      else this.report(`the event ${event.id}`, fault);
      return fault;
    });
  }

  report(what: string, fault: string): void {
    this.#report({ kind: "misfit", topic: this.#topic, what, fault });
  }

  /** Returns the values as JSON. The schema gets what a reader would get, because JSON changes dates and `NaN`. */
  encode(values: readonly unknown[]): Soon<Uint8Array[]> {
    const bodies = Array.from(values, jsonBodyOf);
    return whenReady(allOf(bodies.map((body) => this.judge(valueIn(readersOf(body))))), (verdicts) => {
      const at = verdicts.findIndex(({ fault }) => fault !== undefined);
      if (at < 0) return bodies;
      const where = values.length > 1 ? `${this.#topic}, at index ${at}` : this.#topic;
      throw new MeshError("MESH_E_SCHEMA", `${where}: ${verdicts[at]!.fault}`, { stored: 0 });
    });
  }

  /** Calls `store` with the checked values. Writes keep the order of their calls, however long each check takes. */
  async write<T>(values: readonly unknown[], store: (bodies: Uint8Array[]) => Promise<T>): Promise<T> {
    const bodies = this.encode(values);
    if (Array.isArray(bodies) && this.#waitingWrites === 0) return store(bodies);
    // The check may fail before its turn, and the caller gets that error below.
    Promise.resolve(bodies).catch(() => {});
    this.#waitingWrites++;
    // The next write waits only until this write has begun, so the promise of `store` is wrapped.
    const begun = this.#writes.run(async () => ({ stored: store(await bodies) }));
    return (await begun.finally(() => this.#waitingWrites--)).stored;
  }
}

/** As in a table, a body that is not JSON counts as a string. */
export function valueIn(content: Pick<TopicEvent, "json" | "text">): unknown {
  try {
    return content.json();
  } catch {
    return content.text();
  }
}

function verdictOf({ value, issues }: SchemaResult): Verdict {
  if (!issues) return { value };
  const faults = [...issues].slice(0, MAX_ISSUES).map(({ message, path = [] }) => {
    const field = Array.from(path, (step) => String(typeof step === "object" ? step.key : step)).join(".");
    return field === "" ? message : `${field}: ${message}`;
  });
  return { fault: faults.join("; ").slice(0, MAX_FAULT_CHARS) };
}
