/** Validates MQTT topic names and topic filters, and matches names against filters (section 4.7 of MQTT 5). */
import { keyMatcher } from "@meshwork/protocol";

/**
 * Matches Unicode's control characters and non-characters. The MQTT standard lets a server refuse names that contain
 * them.
 */
const UNWANTED = /[\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/u;
const UNWANTED_IN_TOPICS = /[+#\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/u;
/** Matches a misplaced wildcard. A wildcard must fill a whole level, and `#` must be the last level. */
const MISPLACED_WILDCARD = /[^/][+#]|\+[^/]|#./s;
const SHARED = /^\$share\/([^/+#]+)\/(.+)$/s;

export function isPlainText(text: string): boolean {
  return !UNWANTED.test(text);
}

export function isTopicName(topic: string): boolean {
  return topic !== "" && !UNWANTED_IN_TOPICS.test(topic);
}

/** Whether the string is a valid topic filter or shared subscription. */
export function isTopicFilter(filter: string): boolean {
  if (filter === "" || !isPlainText(filter) || MISPLACED_WILDCARD.test(filter)) return false;
  return !filter.startsWith("$share/") || SHARED.test(filter);
}

/** The parts of `$share/group/filter`. Undefined for other filters. */
export function parseShared(filter: string): { group: string; filter: string } | undefined {
  const parts = filter.startsWith("$") && SHARED.exec(filter);
  return parts ? { group: parts[1]!, filter: parts[2]! } : undefined;
}

/**
 * Returns a function that tests whether an MQTT topic matches the filter. Unlike in `keyMatcher`, a leading wildcard
 * does not match topics such as `$SYS/…`.
 */
export function topicMatcher(filter: string): (topic: string | undefined) => boolean {
  const matches = keyMatcher(filter);
  return /^[+#]/.test(filter) ? (topic) => topic?.[0] !== "$" && matches(topic) : matches;
}

/**
 * If a search visits up to this many tree nodes, `FilterTree.cost` estimates its work from the number of matches alone.
 * The search for an ordinary topic visits fewer nodes.
 */
const FREE_NODES = 64;
/**
 * `FilterTree.cost` estimates the work of a search. It assumes that visiting this many tree nodes takes as long as
 * handling one match.
 */
const NODES_PER_MATCH = 4;

interface Node<T> {
  /**
   * The child nodes, keyed by the next level of the filter. The wildcards `+` and `#` are ordinary keys here. They
   * cannot collide with a level of a topic name, because topic names contain no wildcards.
   */
  children?: Map<string, Node<T>> | undefined;
  values?: Set<T> | undefined;
}

/**
 * Finds the filters that match a topic. A search visits only the filters whose leading levels match the topic.
 *
 * The caller that adds filters must also remove them, and must limit their number. A tree node is removed when no
 * filter uses it any more.
 */
export class FilterTree<T> {
  readonly #root: Node<T> = {};
  /**
   * Filters without wildcards are stored whole, as direct children of this tree node. Splitting them into levels would
   * take time and gain nothing.
   */
  readonly #exact: Node<T> = {};
  #size = 0;

  /** The number of pairs of a filter and a value in the tree. */
  get size(): number {
    return this.#size;
  }

  /** Does nothing if the filter already has this value. */
  add(filter: string, value: T): void {
    let { node, levels } = this.#pathTo(filter);
    for (const level of levels) {
      node.children ??= new Map();
      const known = node.children.get(level);
      const child = known ?? { children: undefined, values: undefined };
      if (known === undefined) node.children.set(level, child);
      node = child;
    }
    node.values ??= new Set();
    if (node.values.has(value)) return;
    node.values.add(value);
    this.#size++;
  }

  remove(filter: string, value: T): void {
    const { node, levels } = this.#pathTo(filter);
    const path = [node];
    for (const level of levels) {
      const child = path.at(-1)!.children?.get(level);
      if (!child) return;
      path.push(child);
    }
    if (!path.at(-1)!.values?.delete(value)) return;
    this.#size--;
    for (let depth = levels.length; depth > 0; depth--) {
      const { children, values } = path[depth]!;
      if (children?.size || values?.size) return;
      path[depth - 1]!.children!.delete(levels[depth - 1]!);
    }
  }

  #pathTo(filter: string): { readonly node: Node<T>; readonly levels: readonly string[] } {
    const hasWildcard = filter.includes("+") || filter.endsWith("#");
    return hasWildcard ? { node: this.#root, levels: filter.split("/") } : { node: this.#exact, levels: [filter] };
  }

  /** Counts the values of all filters that match the topic, without iterating over those values. */
  count(topic: string): number {
    let count = 0;
    this.#visit(topic, ({ size }) => {
      count += size;
    });
    return count;
  }

  /**
   * Estimates the work that `match` would do for the topic. The result is the number of matches, plus a surcharge if
   * the search visits many tree nodes. A search visits many tree nodes if many filters match all levels of the topic
   * except the last.
   */
  cost(topic: string): number {
    let count = 0;
    const visited = this.#visit(topic, ({ size }) => {
      count += size;
    });
    return visited <= FREE_NODES ? count : count + Math.floor(visited / NODES_PER_MATCH);
  }

  /**
   * Calls `found` with each value whose filter matches the topic, once per filter. A wildcard at the first level does
   * not match topics that begin with `$`.
   */
  match(topic: string, found: (value: T) => void): void {
    this.#visit(topic, (values) => {
      for (const value of values) found(value);
    });
  }

  /**
   * Calls `take` with the values of each filter that matches the topic. Returns the number of tree nodes that the
   * search visited.
   */
  #visit(topic: string, take: (values: ReadonlySet<T>) => void): number {
    const found = (node: Node<T> | undefined) => node?.values && take(node.values);
    found(this.#exact.children?.get(topic));
    // Use a loop instead of recursion, because a topic can have 65,535 levels.
    let nodes = [this.#root];
    let visited = 0;
    let hasWildcards = !topic.startsWith("$");
    for (const level of topic.split("/")) {
      const next: Node<T>[] = [];
      for (const { children } of nodes) {
        const same = children?.get(level);
        if (same) next.push(same);
        if (!hasWildcards) continue;
        const any = children?.get("+");
        if (any) next.push(any);
        found(children?.get("#"));
      }
      if (next.length === 0) return visited;
      visited += next.length;
      nodes = next;
      hasWildcards = true;
    }
    for (const node of nodes) {
      found(node);
      found(node.children?.get("#"));
    }
    return visited;
  }
}
