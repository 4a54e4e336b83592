/**
 * The store of a browser. Each transaction issues its requests and commits at once. If it waited for JavaScript, a tab
 * that the browser pauses inside the transaction would block all other tabs.
 */
import { failure } from "./errors.js";
import { admits, damagedEntry, type Entry, SHELVES, type Shelf, type Store } from "./store.js";

const COPIES = "copies";
/** Some browsers never answer a request to open or to read. A write has no limit, because it may still succeed. */
const ANSWER_MS = 5_000;

/** Returns a store in the IndexedDB database of this name, which all pages of the origin share. */
export function indexedDbStore(name: string): Store {
  if (typeof indexedDB === "undefined")
    throw failure("MESH_E_DEVICE_STORE", 'there is no IndexedDB here; pass `store: fileStore("till.outbox")`');
  let opening: Promise<IDBDatabase> | undefined;

  /** Runs one transaction, which only reads if it has no durability, and returns the results of its requests. */
  async function run<Result>(
    names: readonly string[],
    issue: (store: IDBObjectStore) => IDBRequest[],
    durability?: IDBTransactionDurability,
  ): Promise<Result[]> {
    opening ??= open(name);
    const database = await inTime(opening);
    const transaction = database.transaction([...names], durability && "readwrite", durability && { durability });
    const requests = names.flatMap((each) => issue(transaction.objectStore(each)));
    transaction.commit();
    const ending = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    await (durability ? ending : inTime(ending));
    // Chromium delivers a large value only after its transaction has completed.
    return Promise.all(requests.map(resultOf));
  }

  /** A browser can close the database under a running page, so a failed transaction is repeated on a new connection. */
  const transact: typeof run = async (...args) => {
    try {
      return await run(...args);
    } catch {
      opening?.then((database) => database.close()).catch(() => {});
      opening = undefined;
      return run(...args);
    }
  };
  const read = async <Result>(from: string, issue: (store: IDBObjectStore) => IDBRequest<Result>): Promise<Result> =>
    (await transact<Result>([from], (store) => [issue(store)]))[0]!;

  /** Chromium keeps a large entry in a file of its own. If that file is gone, each read that includes the entry fails. */
  async function list(shelf: Shelf, afterSeq: number, count: number): Promise<Entry[]> {
    const range = IDBKeyRange.lowerBound(afterSeq, true);
    const readAll = () => read(shelf, (all) => all.getAll(range, count));
    return readAll().catch(async (error) => {
      if (!isLostForGood(error)) throw error;
      for (const seq of await read(shelf, (all) => all.getAllKeys(range, count))) {
        if (!(await read(shelf, (all) => all.get(seq)).then(() => false, isLostForGood))) continue;
        const entry = damagedEntry(`${seq}`, null, `the browser has lost the content of a ${shelf} event`);
        await move([{ ...entry, seq: seq as number }], shelf, "refused");
      }
      return readAll();
    });
  }

  async function move(entries: readonly Entry[], from: Shelf, to?: Shelf): Promise<void> {
    const change = (shelf: IDBObjectStore) =>
      entries.map((entry) => (shelf.name === to ? shelf.put(entry) : shelf.delete(entry.seq)));
    await transact(to ? [from, to] : [from], change, "relaxed");
  }

  return {
    async add(entry) {
      // If two tabs add the same event at the same moment, both succeed here, and the node drops the repeat.
      const found = await transact<Entry[] | number>(SHELVES, (all) => [all.index("id").getAll(entry.id), all.count()]);
      const total = found.filter((each) => typeof each === "number").reduce((sum, count) => sum + count);
      if (admits(entry, found.filter(Array.isArray).flat(), total))
        await transact(["waiting"], (store) => [store.add(entry)], "strict");
    },
    list,
    count: (shelf) => read(shelf, (all) => all.count()),
    move,
    load: (key) => read(COPIES, (copies) => copies.get(key)),
    save: async (key, text) => void (await transact([COPIES], (copies) => [copies.put(text, key)], "relaxed")),
  };
}

/** A failure that may pass, such as a lack of memory, has another name. */
const isLostForGood = (error: Error | null): boolean => error?.name === "NotReadableError";

function inTime<Result>(answer: Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(failure("MESH_E_DEVICE_STORE", "the browser's database does not answer"));
    const timer = setTimeout(giveUp, ANSWER_MS);
    void answer.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const settle = (): void => (request.error ? reject(request.error) : resolve(request.result));
    if (request.readyState === "done") settle();
    else request.onsuccess = request.onerror = settle;
  });
}

async function open(name: string): Promise<IDBDatabase> {
  const request = indexedDB.open(name, 1);
  request.onupgradeneeded = () => {
    for (const shelf of SHELVES)
      request.result.createObjectStore(shelf, { keyPath: "seq", autoIncrement: true }).createIndex("id", "id");
    request.result.createObjectStore(COPIES);
    // If the user clears the data under a running page, the numbers must not begin at 1 again. A late answer about an
    // old event would then delete a new event. Adding a number makes the store count on from that number.
    const [waiting, seq] = [request.transaction!.objectStore("waiting"), Math.floor(Math.random() * 2 ** 48)];
    waiting.add({ seq });
    waiting.delete(seq);
  };
  const database = await resultOf(request);
  database.onversionchange = () => database.close();
  return database;
}
