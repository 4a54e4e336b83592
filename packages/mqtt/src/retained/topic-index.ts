/**
 * A tree of topic names, which finds the names that match a filter without scanning all names.
 *
 * `RetainedMessages` owns the tree, and adds and removes the names. A tree node is removed when no name uses it any
 * more.
 */
interface Node {
  /** The topic name that ends at this level, if any. */
  topic?: string | undefined;
  children?: Map<string, Node> | undefined;
}

/**
 * The number of levels of a topic name that get their own tree node. The rest of the name goes into a single tree node,
 * so that a name with a thousand slashes takes little memory.
 */
const MAX_DEPTH = 8;

function levelsOf(topic: string): string[] {
  const levels = topic.split("/");
  return levels.length <= MAX_DEPTH ? levels : [...levels.slice(0, MAX_DEPTH), levels.slice(MAX_DEPTH).join("/")];
}

/**
 * The approximate memory that the tree needs for one level of a topic name. The first two levels are not counted here,
 * because the fixed memory cost of each retained message includes them.
 */
const LEVEL_BYTES = 240;

export const memoryOfLevels = (topic: string): number => LEVEL_BYTES * Math.max(0, levelsOf(topic).length - 2);

export class TopicIndex {
  readonly #root: Node = {};

  add(topic: string): void {
    let node = this.#root;
    for (const level of levelsOf(topic)) {
      node.children ??= new Map();
      const child = node.children.get(level) ?? {};
      node.children.set(level, child);
      node = child;
    }
    node.topic = topic;
  }

  remove(topic: string): void {
    removeBelow(this.#root, levelsOf(topic), 0);
  }

  /**
   * Yields all topic names that match the filter. A name with more than `MAX_DEPTH` levels may be yielded even if it
   * does not match. For each visited tree node without a match, it yields undefined, so that the caller can pause a
   * long search. Names may be added and removed during a pause.
   */
  candidates(filter: string): Generator<string | undefined> {
    return candidatesBelow(this.#root, filter.split("/"), 0);
  }
}

/** Removes a topic name from the subtree of `node`. Returns true if that subtree holds no more names. */
function removeBelow(node: Node, levels: readonly string[], depth: number): boolean {
  const level = levels[depth];
  const child = level === undefined ? undefined : node.children?.get(level);
  if (level === undefined) node.topic = undefined;
  else if (child !== undefined && removeBelow(child, levels, depth + 1)) node.children!.delete(level);
  return node.topic === undefined && !node.children?.size;
}

function* candidatesBelow(node: Node, levels: readonly string[], depth: number): Generator<string | undefined> {
  const level = depth >= MAX_DEPTH ? "#" : levels[Math.min(depth, levels.length - 1)]!;
  const isOver = depth >= levels.length && level !== "#";
  yield isOver || level === "#" ? node.topic : undefined;
  if (isOver) return;
  const children = level === "+" || level === "#" ? node.children?.values() : [node.children?.get(level)];
  for (const child of children ?? []) if (child !== undefined) yield* candidatesBelow(child, levels, depth + 1);
}
