/** The device's copy of a table. It lives until its client closes. */
import type { Table } from "./api.js";
import { messageOf } from "./errors.js";
import { checked, type Schema } from "./schema.js";
import type { Session } from "./session.js";
import { loadCopy, type Store } from "./store.js";
import type { Line, Watch } from "./watch.js";

/** A device without a copy waits this long for the node, so that its first page does not show an empty table. */
const FIRST_COPY_MS = 5_000;

export async function openTable(
  { session, store, watch }: { readonly session: Session; readonly store: Store; readonly watch: Watch },
  topic: string,
  schema: Schema | undefined,
): Promise<Table<unknown>> {
  const name = `table ${topic}`;
  const table = { values: new Map<string, unknown>(), isCurrent: false };
  /** The store gets the values as the node has sent them, because the page's next version may have another schema. */
  const raw = new Map<string, unknown>();
  let position: string | undefined;
  /** The lines of an update whose last line has not come yet. */
  let pending: Line[] = [];
  let isUnsaved = false;
  let isSaving = false;

  /** Checks all values first, so that the page never sees half of an update. */
  async function apply(lines: readonly Line[]): Promise<void> {
    const fitting = new Map<unknown, unknown>();
    for (const pair of lines.flatMap(({ set = [] }) => set)) {
      const check = () => checked(schema, `the value of ${pair[0]} in ${topic}`, () => structuredClone(pair[1]));
      await session.guard(async () => fitting.set(pair, await check()));
    }
    for (const line of lines) {
      for (const map of [raw, table.values]) {
        if (line.reset) map.clear();
        for (const key of line.delete ?? []) map.delete(key);
      }
      for (const pair of line.set ?? []) {
        raw.set(...pair);
        if (fitting.has(pair)) table.values.set(pair[0], fitting.get(pair));
        else table.values.delete(pair[0]);
      }
      position = line.position;
    }
  }

  /** Saves the values together with their position, so the copy is consistent whichever tab has saved last. */
  async function save(): Promise<void> {
    isUnsaved = true;
    if (isSaving) return;
    for (isSaving = true; isUnsaved; ) {
      isUnsaved = false;
      const text = JSON.stringify({ position, set: [...raw] });
      const problem = await store.save(name, text).catch((error) => {
        isUnsaved = !session.isStopped;
        return `this device cannot store its copy of ${topic}: ${messageOf(error)}`;
      });
      session.setProblem(name, problem);
      // A table that changes all the time writes at most 200 kB a second.
      await new Promise<void>((resolve) => session.after(problem ? FIRST_COPY_MS : text.length / 200, resolve));
    }
    isSaving = false;
  }

  const copy = await loadCopy<Line>(store, name);
  if (copy) await apply([copy]);
  await new Promise<void>((resolve) => {
    const ready = session.after(FIRST_COPY_MS, resolve);
    const setCurrent = (isCurrent: boolean): void => {
      if (table.isCurrent !== isCurrent) session.changed();
      table.isCurrent = isCurrent;
      pending = [];
      ready();
    };
    watch.add({
      begin() {
        pending = [];
        return { table: topic, after: position };
      },
      async take(line) {
        pending.push(line);
        if (line.position === undefined) return;
        const before = position;
        await apply(pending);
        setCurrent(line.current === true);
        if (position === before) return;
        session.changed();
        void save();
      },
      interrupt: () => setCurrent(false),
    });
    if (copy) ready();
  });
  return table;
}
