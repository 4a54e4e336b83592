/**
 * `mesh check` and `mesh archive check` tell a node where they have found damage. The node takes a finding only
 * as a hint: it reads the file or object itself before it repairs anything. If no node runs, the command stores its
 * findings in the file `findings` of the data directory, and the node works through that file after its next start.
 */
import { type Folder, SmallFile } from "@meshwork/log";

export interface Finding {
  /** The topic's name with its realm, such as `shop/sales`. */
  readonly topic: string;
  /** The names of the damaged log files. The node checks the topic's passes even if this list is empty. */
  readonly files: readonly string[];
  /** The numbers of the archive's damaged or missing objects. */
  readonly objects: readonly number[];
}

/** What is still wrong with a topic after the node has worked through a finding. */
export interface Remains {
  readonly topic: string;
  readonly events: number;
  readonly passes: number;
  readonly objects: number;
  /** Why the node could not read the topic's log or archive. */
  readonly error?: string;
}

/** Throws a TypeError unless `value` is a list of findings. */
export function checkedFindings(value: unknown): Finding[] {
  const isFinding = (each: Partial<Finding> | null): boolean =>
    typeof each?.topic === "string" &&
    Array.isArray(each.files) &&
    each.files.every((name) => typeof name === "string") &&
    Array.isArray(each.objects) &&
    each.objects.every(Number.isSafeInteger);
  if (!Array.isArray(value) || !value.every(isFinding)) throw new TypeError("not a list of findings");
  return value;
}

/** Returns one finding for each topic. */
export function joinFindings(findings: readonly Finding[]): Finding[] {
  const joined = new Map<string, Finding>();
  for (const { topic, files, objects } of findings) {
    const known = joined.get(topic);
    joined.set(topic, {
      topic,
      files: [...new Set([...(known?.files ?? []), ...files])],
      objects: [...new Set([...(known?.objects ?? []), ...objects])],
    });
  }
  return [...joined.values()];
}

export class FindingsFile {
  readonly #file: SmallFile;

  constructor(dataDir: Folder) {
    this.#file = new SmallFile(dataDir, "findings", "findings");
  }

  read(): Finding[] {
    return this.#file.peek(({ findings }) => checkedFindings(findings)) ?? [];
  }

  /** Throws the system's error if the directory is not writable. */
  add(findings: readonly Finding[]): void {
    this.#file.write({ findings: joinFindings([...this.read(), ...findings]) });
  }

  remove(): void {
    this.#file.remove();
  }
}
