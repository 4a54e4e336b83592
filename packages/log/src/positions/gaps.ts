/**
 * Holds the gaps in one branch of a position, as an immutable set of ascending, disjoint ranges.
 *
 * A group's position can have hundreds of thousands of gaps, and each processed event changes one gap. The ranges are
 * therefore kept in an AVL tree. A change creates new tree nodes only along one path, about 20 for a million gaps. The
 * old and the new set share all other nodes. All changes are built on the function `join`, which combines two trees
 * (Blelloch et al. 2016, "Just Join for Parallel Ordered Sets").
 *
 * Each gap costs about 80 bytes.
 */
import { type Range, type Ranges, rangeWork } from "./ranges.js";

interface Node {
  readonly left: Tree;
  readonly first: number;
  readonly last: number;
  readonly right: Tree;
  readonly height: number;
  /** The number of ranges in this subtree. */
  readonly length: number;
  /** The number of events that the ranges in this subtree cover. */
  readonly count: number;
}
type Tree = Node | undefined;

export class Gaps {
  static readonly NONE = new Gaps(undefined);
  readonly #root: Tree;

  private constructor(root: Tree) {
    this.#root = root;
  }

  static of(ranges: Ranges): Gaps {
    return ranges.length === 0 ? Gaps.NONE : new Gaps(build(ranges, 0, ranges.length));
  }

  /** The number of gaps. */
  get length(): number {
    return this.#root?.length ?? 0;
  }

  /** The number of events in all gaps. */
  get count(): number {
    return this.#root?.count ?? 0;
  }

  /** Returns the gap that contains this number. */
  around(n: number): Range | undefined {
    let node = this.#root;
    for (; node !== undefined && (n < node.first || n > node.last); rangeWork.steps++)
      node = n < node.first ? node.left : node.right;
    return node && [node.first, node.last];
  }

  /** Returns the parts of the gaps that lie between `first` and `last`. Without arguments, it returns all gaps. */
  ranges(first = 1, last = Number.POSITIVE_INFINITY): Range[] {
    const found: Range[] = [];
    if (first <= last) visit(this.#root, first, last, (from, to) => found.push([from, to]));
    return found;
  }

  /** Calls `take` for each gap, in order. Unlike `ranges`, it builds no list. */
  each(take: Take): void {
    visit(this.#root, 1, Number.POSITIVE_INFINITY, take);
  }

  equals(other: Gaps): boolean {
    if (this.#root === other.#root) return true;
    if (this.length !== other.length || this.count !== other.count) return false;
    const bounds: number[] = [];
    this.each((first, last) => bounds.push(first, last));
    let [at, isSame] = [0, true];
    other.each((first, last) => {
      isSame &&= bounds[at++] === first && bounds[at++] === last;
    });
    return isSame;
  }

  /** Returns the number of events in the gaps, up to and including event `n`. */
  countUpTo(n: number): number {
    return upTo(this.#root, n)?.count ?? 0;
  }

  /** Returns the gaps of this set up to and including event `n`, and the gaps of `later` after that event. */
  followedBy(later: Gaps, n: number): Gaps {
    const gaps = new Gaps(concat(upTo(this.#root, n), after(later.#root, n)));
    // If one gap ends at `n` and the next begins at `n + 1`, merge them.
    return gaps.around(n) === undefined ? gaps : gaps.with(n, n);
  }

  /** Returns a copy of this set with an additional gap from `first` to `last`. */
  with(first: number, last: number): Gaps {
    if (first > last) return this;
    const from = this.around(first - 1)?.[0] ?? first;
    const to = this.around(last + 1)?.[1] ?? last;
    return new Gaps(replace(this.#root, from, to, true));
  }

  /** Returns a set in which the numbers `first` to `last` are not in a gap. */
  without(first: number, last: number): Gaps {
    return first > last || this.#root === undefined ? this : new Gaps(replace(this.#root, first, last, false));
  }
}

const heightOf = (tree: Tree): number => tree?.height ?? 0;

function nodeOf(left: Tree, first: number, last: number, right: Tree): Node {
  rangeWork.steps++;
  const height = Math.max(heightOf(left), heightOf(right)) + 1;
  const length = (left?.length ?? 0) + 1 + (right?.length ?? 0);
  const count = (left?.count ?? 0) + (last - first + 1) + (right?.count ?? 0);
  return { left, first, last, right, height, length, count };
}

/** Builds a tree of the ranges from index `from` up to, but not including, index `to`. */
function build(ranges: Ranges, from: number, to: number): Tree {
  if (from === to) return undefined;
  const middle = (from + to) >>> 1;
  const range = ranges[middle]!;
  return nodeOf(build(ranges, from, middle), range[0], range[1], build(ranges, middle + 1, to));
}

type Take = (first: number, last: number) => void;

function visit(tree: Tree, first: number, last: number, take: Take): void {
  if (tree === undefined) return;
  rangeWork.steps++;
  if (first < tree.first) visit(tree.left, first, last, take);
  if (first <= tree.last && last >= tree.first) take(Math.max(first, tree.first), Math.min(last, tree.last));
  if (last > tree.last) visit(tree.right, first, last, take);
}

/** Takes the numbers `first` to `last` out of a tree. With `isGap`, it puts them back as one range. */
function replace(tree: Tree, first: number, last: number, isGap: boolean): Tree {
  if (tree !== undefined && last < tree.first)
    return join(replace(tree.left, first, last, isGap), tree.first, tree.last, tree.right);
  if (tree !== undefined && first > tree.last)
    return join(tree.left, tree.first, tree.last, replace(tree.right, first, last, isGap));
  const left = upTo(tree, first - 1);
  const right = after(tree, last);
  return isGap ? join(left, first, last, right) : concat(left, right);
}

/** Combines two trees into one balanced tree. All ranges of `left` must come before the ranges of `right`. */
function concat(left: Tree, right: Tree): Tree {
  if (right === undefined) return left;
  let next = right;
  for (; next.left !== undefined; rangeWork.steps++) next = next.left;
  return join(left, next.first, next.last, after(right, next.last));
}

/** Returns the part of the tree that covers the event numbers up to and including `n`. */
function upTo(tree: Tree, n: number): Tree {
  if (tree === undefined) return undefined;
  rangeWork.steps++;
  if (n < tree.first) return upTo(tree.left, n);
  return join(tree.left, tree.first, Math.min(n, tree.last), n > tree.last ? upTo(tree.right, n) : undefined);
}

/** Returns the part of the tree that covers the event numbers above `n`. */
function after(tree: Tree, n: number): Tree {
  if (tree === undefined) return undefined;
  rangeWork.steps++;
  if (n >= tree.last) return after(tree.right, n);
  return join(n < tree.first ? after(tree.left, n) : undefined, Math.max(n + 1, tree.first), tree.last, tree.right);
}

/**
 * Combines `left`, the range from `first` to `last`, and `right` into one balanced tree. The range must lie between the
 * two trees, which may have any heights.
 */
function join(left: Tree, first: number, last: number, right: Tree): Node {
  if (left !== undefined && left.height > heightOf(right) + 1)
    return balanced(left.left, left, join(left.right, first, last, right));
  if (right !== undefined && right.height > heightOf(left) + 1)
    return balanced(join(left, first, last, right.left), right, right.right);
  return nodeOf(left, first, last, right);
}

/**
 * Combines `left`, the range of `middle`, and `right` into one tree, and balances it with AVL rotations. The heights of
 * `left` and `right` may differ by at most 2.
 */
function balanced(left: Tree, middle: Node, right: Tree): Node {
  if (left !== undefined && left.height > heightOf(right) + 1) {
    const { left: outer, right: inner } = left;
    if (inner === undefined || inner.height <= heightOf(outer)) return over(outer, left, over(inner, middle, right));
    return over(over(outer, left, inner.left), inner, over(inner.right, middle, right));
  }
  if (right !== undefined && right.height > heightOf(left) + 1) {
    const { left: inner, right: outer } = right;
    if (inner === undefined || inner.height <= heightOf(outer)) return over(over(left, middle, inner), right, outer);
    return over(over(left, middle, inner.left), inner, over(inner.right, right, outer));
  }
  return over(left, middle, right);
}

/** Returns a copy of the tree node `middle` whose subtrees are `left` and `right`. */
const over = (left: Tree, middle: Node, right: Tree): Node => nodeOf(left, middle.first, middle.last, right);
