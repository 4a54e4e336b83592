/**
 * Pure functions that build a flame graph from folded stacks, which are lines of the form `outer;inner <µs>`. They
 * merge the stacks into a tree and lay the tree out as boxes. The page offers the same folded stacks for download.
 */
export interface FlameNode {
  readonly name: string;
  /** The time spent in this function and the functions that it called, in µs. */
  readonly totalUs: number;
  readonly selfUs: number;
  /** The functions that this function called, with the largest total time first. */
  readonly children: readonly FlameNode[];
}

interface Growing {
  readonly name: string;
  selfUs: number;
  readonly children: Map<string, Growing>;
}

/** Parses lines of the form `outer;inner <µs>` and ignores all others. */
export function flameTree(folded: string): FlameNode {
  const root: Growing = { name: "all", selfUs: 0, children: new Map() };
  for (const line of folded.split("\n")) {
    const end = line.lastIndexOf(" ");
    const us = Number(line.slice(end + 1));
    if (end <= 0 || !Number.isFinite(us) || us <= 0) continue;
    let at = root;
    for (const name of line.slice(0, end).split(";")) {
      let child = at.children.get(name);
      if (child === undefined) {
        child = { name, selfUs: 0, children: new Map() };
        at.children.set(name, child);
      }
      at = child;
    }
    at.selfUs += us;
  }
  return grown(root);
}

function grown({ name, selfUs, children }: Growing): FlameNode {
  const done = [...children.values()].map(grown).sort((a, b) => b.totalUs - a.totalUs);
  return { name, selfUs, totalUs: selfUs + done.reduce((sum, child) => sum + child.totalUs, 0), children: done };
}

export interface FlameBox {
  readonly node: FlameNode;
  readonly depth: number;
  /** `x` and `width` are fractions of the flame graph's width, from 0 to 1. */
  readonly x: number;
  readonly width: number;
  /** Names from the outermost function to this one. */
  readonly path: readonly string[];
}

/** Lays out `root` and the functions that it called as boxes. Boxes narrower than `minWidth` are left out. */
export function flameBoxes(root: FlameNode, minWidth: number): FlameBox[] {
  const boxes: FlameBox[] = [];
  const place = (node: FlameNode, x: number, depth: number, above: readonly string[]): void => {
    const width = root.totalUs === 0 ? 0 : node.totalUs / root.totalUs;
    if (width < minWidth) return;
    const path = [...above, node.name];
    boxes.push({ node, depth, x, width, path });
    let at = x;
    for (const child of node.children) {
      place(child, at, depth + 1, path);
      at += child.totalUs / root.totalUs;
    }
  };
  place(root, 0, 0, []);
  return boxes;
}

/**
 * Follows the function names in `path` through the call tree, and returns the entry at which they end. Returns the root
 * if the tree has no such path.
 */
export function nodeAt(root: FlameNode, path: readonly string[]): FlameNode {
  let at: FlameNode | undefined = root;
  for (const name of path.slice(1)) at = at?.children.find((child) => child.name === name);
  return at ?? root;
}

export function flameDepth(boxes: readonly FlameBox[]): number {
  return boxes.reduce((most, { depth }) => Math.max(most, depth + 1), 0);
}

/**
 * Returns where a function is defined: in the JavaScript engine, in Node.js, in a library or in the program's own code.
 * `label` has the form `name file:line`.
 */
export function frameKind(label: string): "all" | "engine" | "node" | "library" | "own" {
  if (label === "all") return "all";
  const location = / (\S+:\d+|node:\S+)$/.exec(label)?.[1];
  if (location === undefined) return "engine";
  if (location.startsWith("node:")) return "node";
  return location.startsWith("node_modules/") ? "library" : "own";
}
