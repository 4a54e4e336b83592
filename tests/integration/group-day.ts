/**
 * Runs a group whose workers are real processes. Some workers are killed or frozen while the others keep working. All
 * workers log the start and the end of each job to one shared file, which therefore shows the overall order.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { MeshNode } from "meshwork";
import { type Program, run, seedOf } from "../kit/examples.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;
/**
 * The longest time that a worker's confirmation may need to reach the keeper on a busy machine. If a worker is killed
 * within this time after finishing a job, the test allows the job to run again.
 */
const ON_THE_WAY_MS = 2_000;

const WORKER = `
  import { appendFileSync } from "node:fs";
  const { startNode } = await import(${JSON.stringify(LIBRARY)});
  const [file, ...seeds] = process.argv.slice(1);
  const node = await startNode({ mesh: "jobs", type: "worker", dataDir: ".", seeds });
  const note = (what, id, text) => appendFileSync(file, JSON.stringify({ what, id, text, pid: process.pid, atMs: Date.now() }) + "\\n");
  await node.work("jobs", { group: "hash", parallel: 8, retries: 4 }, async ({ id, text, json, attempt }) => {
    note("begins", id, text());
    await new Promise((resolve) => setTimeout(resolve, 5 + Math.random() * 40));
    const fails = text() === "fails" || (attempt === 1 && json().number % 97 === 0);
    note(fails ? "fails" : "ends", id, text());
    if (fails) throw new Error("no tea");
  });
  console.log(node.seed);`;

const KEEPER = `
  const { startNode } = await import(${JSON.stringify(LIBRARY)});
  const node = await startNode({ mesh: "jobs", type: "keeper", dataDir: ".", seeds: process.argv.slice(1), keep: ["jobs"] });
  console.log(node.seed);`;

interface Note {
  readonly what: "begins" | "ends" | "fails";
  readonly id: string;
  readonly text: string;
  readonly pid: number;
  readonly atMs: number;
}

export interface Judgement {
  /** The bodies of the events that no worker has finished. */
  readonly open: readonly string[];
  /** Events that ran again although neither their worker had been killed nor their handler had failed. */
  readonly doubled: readonly string[];
  readonly disordered: readonly string[];
  readonly runs: number;
}

export class GroupDay {
  readonly #file = join(temporaryDirectory(), "runs.jsonl");
  readonly #killedAtMs = new Map<number, number>();
  readonly #keys: number;
  readonly workers: Program[] = [];
  added = 0;

  constructor(keys: number) {
    this.#keys = keys;
  }

  startKeeper(seeds: readonly string[], directory = temporaryDirectory()): Program {
    return run(["--input-type=module", "--eval", KEEPER, ...seeds], directory);
  }

  /** Starts a worker, and resolves when it has joined the group. */
  async startWorker(seeds: readonly string[]): Promise<void> {
    const worker = run(["--input-type=module", "--eval", WORKER, this.#file, ...seeds], temporaryDirectory());
    await seedOf(worker);
    this.workers.push(worker);
  }

  killWorker(): void {
    const [worker] = this.workers.splice(Math.floor(Math.random() * this.workers.length), 1);
    this.#killedAtMs.set(worker!.child.pid!, Date.now());
    worker!.child.kill("SIGKILL");
  }

  async add(client: MeshNode, count: number): Promise<void> {
    const jobs = Array.from({ length: count }, () => this.added++);
    await Promise.all(
      jobs.map((number) =>
        client.append("jobs", { number }, number % 5 === 0 ? {} : { key: `k${number % this.#keys}` }),
      ),
    );
  }

  get notes(): readonly Note[] {
    if (!existsSync(this.#file)) return [];
    return readFileSync(this.#file, "utf8")
      .split("\n")
      .filter((line) => line.endsWith("}"))
      .map((line) => JSON.parse(line));
  }

  get ended(): number {
    return new Set(this.notes.flatMap(({ what, id }) => (what === "ends" ? [id] : []))).size;
  }

  judge(): Judgement {
    const { notes } = this;
    const runs = new Map<string, Note[]>();
    for (const note of notes) runs.set(note.id, [...(runs.get(note.id) ?? []), note]);
    const numbers = new Set(notes.flatMap(({ what, text }) => (what === "ends" ? [JSON.parse(text).number] : [])));
    const open = Array.from({ length: this.added }, (_, number) => number).filter((number) => !numbers.has(number));
    const doubled = [...runs.values()].flatMap((own) => own.flatMap((note, at) => this.#doubledAt(own, note, at)));
    return { open: open.map(String), doubled, disordered: this.#disordered(notes), runs: notes.length };
  }

  #doubledAt(own: readonly Note[], note: Note, at: number): string[] {
    if (note.what !== "begins" || at === 0) return [];
    const before = own[at - 1]!;
    const killedAtMs = this.#killedAtMs.get(before.pid);
    const wasKilled = killedAtMs !== undefined && before.atMs > killedAtMs - ON_THE_WAY_MS;
    return before.what === "fails" || wasKilled
      ? []
      : [`${note.text} at ${note.pid}, after it ${before.what} at ${before.pid}`];
  }

  /** Returns a message for each job that began before the previous job with the same key had ended. */
  #disordered(notes: readonly Note[]): string[] {
    const next = new Map<number, number>();
    const found: string[] = [];
    const ended = new Set<number>();
    for (const { what, text } of notes) {
      if (text === "fails") continue;
      const { number } = JSON.parse(text) as { readonly number: number };
      if (what === "ends") ended.add(number);
      if (what !== "begins" || number % 5 === 0) continue;
      const before = next.get(number % this.#keys);
      if (before !== undefined && before < number && !ended.has(before))
        found.push(`${number} began before ${before} had ended`);
      next.set(number % this.#keys, Math.max(number, before ?? 0));
    }
    return found;
  }
}
