/**
 * A shape describes the field names that repeat at one place of some JSON values. It says nothing about strings,
 * numbers, booleans and null, which fit at every place.
 */
export interface Shape {
  /** The kinds of objects at this place. Their first fields tell them apart. */
  readonly layouts: readonly Layout[];
  /** The shape of the items, if arrays occur at this place. */
  readonly items: Shape | undefined;
}

/** The fields of one kind of object, in their order. The first field is never optional. */
export type Layout = readonly Field[];

export interface Field {
  /** The name matches `SAFE_NAME`. */
  readonly name: string;
  readonly isOptional: boolean;
  readonly shape: Shape;
}

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Names come from other nodes and end up in generated code, so a name must not be able to end a string literal. In an
 * object literal, `__proto__` would set the prototype.
 */
const SAFE_NAME = /^(?!__proto__$)[A-Za-z_$@][\w$@.-]{0,63}$/;
/** A shape has at most this many fields and arrays, which limits the size of its code. */
export const MAX_SHAPE_SIZE = 256;
/** An object with more names is probably a dictionary, whose names are data. */
const MAX_FIELDS = 64;
const MAX_LAYOUTS = 16;
const MAX_DEPTH = 8;

export const NO_SHAPE: Shape = { layouts: [], items: undefined };

/** Returns the shape of some results of `JSON.parse`. The most common kinds of objects get the room first. */
export function shapeOf(values: readonly unknown[], room = { left: MAX_SHAPE_SIZE }, depth = 0): Shape {
  if (depth === MAX_DEPTH) return NO_SHAPE;
  const layouts: Layout[] = [];
  for (const [firstName, objects] of commonKindsOf(values.filter(isObject))) {
    const names = repeatedNamesOf(objects);
    if (names[0] !== firstName || names.length > room.left) continue;
    room.left -= names.length;
    const fieldOf = (name: string): Field => {
      const parts = objects.filter((object) => Object.hasOwn(object, name)).map((object) => object[name]);
      return { name, isOptional: parts.length < objects.length, shape: shapeOf(parts, room, depth + 1) };
    };
    layouts.push(names.map(fieldOf));
  }
  const items = values.filter(Array.isArray).flat();
  if (items.length === 0 || room.left === 0) return { layouts, items: undefined };
  room.left--;
  return { layouts, items: shapeOf(items, room, depth + 1) };
}

/** Groups objects by their first name, and returns the largest groups first. */
function commonKindsOf(objects: readonly JsonObject[]): [string, JsonObject[]][] {
  const kinds = new Map<string, JsonObject[]>();
  for (const object of objects) addTo(kinds, Object.keys(object)[0] ?? "", object);
  return [...kinds].sort(([, one], [, other]) => other.length - one.length).slice(0, MAX_LAYOUTS);
}

/** Returns the safe names that occur more than once. If one order suits all objects, the names are in that order. */
function repeatedNamesOf(objects: readonly JsonObject[]): string[] {
  const lists = objects.map((object) => Object.keys(object));
  const counts = new Map<string, number>();
  for (const name of lists.flat()) counts.set(name, (counts.get(name) ?? 0) + 1);
  const unplaced = new Set([...counts.keys()].filter((name) => counts.get(name)! > 1 && SAFE_NAME.test(name)));
  if (unplaced.size > MAX_FIELDS) return [];

  const predecessors = new Map<string, string[]>();
  for (const list of lists) {
    const names = list.filter((name) => unplaced.has(name));
    for (let at = 1; at < names.length; at++) addTo(predecessors, names[at]!, names[at - 1]!);
  }
  // This is a topological sort: each name is placed after all its predecessors.
  const ordered: string[] = [];
  const place = (name: string): void => {
    if (!unplaced.delete(name)) return;
    predecessors.get(name)?.forEach(place);
    ordered.push(name);
  };
  unplaced.forEach(place);
  return ordered;
}

/** Whether the shape describes all of a result of `JSON.parse`. Empty arrays and objects fit at every place. */
export function fits(shape: Shape, value: unknown): boolean {
  if (Array.isArray(value)) return value.every((item) => shape.items !== undefined && fits(shape.items, item));
  if (!isObject(value)) return true;
  const names = Object.keys(value);
  let matched = 0;
  for (const field of shape.layouts.find(([first]) => first!.name === names[0]) ?? []) {
    if (field.name === names[matched] && fits(field.shape, value[field.name])) matched++;
    else if (!field.isOptional) return false;
  }
  return matched === names.length;
}

/** Returns the number of fields and arrays in a shape. */
export function sizeOf({ layouts, items }: Shape): number {
  const ofItems = items === undefined ? 0 : 1 + sizeOf(items);
  return layouts.flat().reduce((sum, field) => sum + 1 + sizeOf(field.shape), ofItems);
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function addTo<T>(lists: Map<string, T[]>, name: string, item: T): void {
  if (!lists.has(name)) lists.set(name, []);
  lists.get(name)!.push(item);
}
