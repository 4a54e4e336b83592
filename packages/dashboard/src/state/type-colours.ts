/**
 * Assigns each node type one of the colours `--type-0` to `--type-11` (styles/tokens.css).
 *
 * The assignment is stored in the browser, so a type keeps its colour across reloads. The type's name determines its
 * preferred colour, so most users see the same colours. If all colours are assigned, a new type reuses the colour of a
 * type that has not appeared since the page was loaded. If there is no such type, two types share a colour. All views
 * of the page use the same assignment, which holds at most `MAX_TYPES` types.
 */
import type { CSSProperties } from "react";
import { byType } from "../format/texts.js";
import { browserStorage, type TokenStorage } from "./token.js";

export const COLOURS = 12;
const KEY = "meshwork.types";
/** At most this many types get a colour. Further types are grey. */
const MAX_TYPES = 200;
/** The demo's types have fixed colours, which match the screenshots in the documentation. */
const PREFERRED = ["gateway", "broker", "compute", "registry", "console"];

export class TypeColours {
  readonly #storage: TokenStorage;
  readonly #colours: Map<string, number>;
  readonly #shown = new Set<string>();

  constructor(storage: TokenStorage) {
    this.#storage = storage;
    this.#colours = stored(storage.getItem(KEY));
  }

  /**
   * Assigns colours to all types at once. Call it before any view renders, or else the colours depend on the order in
   * which the views ask for them.
   */
  know(types: ReadonlySet<string>): void {
    const isNew = [...types].some((type) => !this.#shown.has(type));
    if (!isNew) return;
    for (const type of types) if (this.#colours.has(type)) this.#shown.add(type);
    for (const type of [...types].sort(byType)) this.colourOf(type);
  }

  colourOf(type: string): string {
    const colour = this.#colours.get(type) ?? this.#add(type);
    if (colour === undefined) return "type-other";
    this.#shown.add(type);
    return `type-${colour}`;
  }

  #add(type: string): number | undefined {
    if (type === "") return undefined;
    const preferred = PREFERRED.indexOf(type);
    const first = preferred < 0 ? hashOf(type) : preferred;
    const uses = Array.from({ length: COLOURS }, (_, step) => {
      const colour = (first + step) % COLOURS;
      const types = [...this.#colours].filter(([, each]) => each === colour).map(([each]) => each);
      return { colour, unseen: types.filter((each) => !this.#shown.has(each)), count: types.length };
    });
    const rank = ({ unseen, count }: (typeof uses)[number]) => (count - unseen.length) * MAX_TYPES + count;
    const best = uses.reduce((one, other) => (rank(other) < rank(one) ? other : one));
    for (const each of best.unseen) this.#colours.delete(each);
    if (this.#colours.size >= MAX_TYPES) return undefined;
    this.#colours.set(type, best.colour);
    this.#storage.setItem(KEY, JSON.stringify([...this.#colours]));
    return best.colour;
  }
}

/** Parses the stored colours, and ignores invalid data. */
function stored(text: string | null): Map<string, number> {
  try {
    const pairs = JSON.parse(text ?? "[]") as [unknown, unknown][];
    const isPair = (pair: [unknown, unknown]): pair is [string, number] =>
      typeof pair[0] === "string" && Number.isInteger(pair[1]) && Number(pair[1]) >= 0 && Number(pair[1]) < COLOURS;
    return new Map(pairs.filter(isPair).slice(0, MAX_TYPES));
  } catch {
    return new Map();
  }
}

function hashOf(text: string): number {
  let hash = 5_381;
  for (const char of text) hash = (hash * 33 + char.codePointAt(0)!) % 1_000_003;
  return hash;
}

const colours = new TypeColours(browserStorage("localStorage"));

export const knowTypes = (types: ReadonlySet<string>): void => colours.know(types);
/** Returns the name of the type's colour in styles/tokens.css. A type can be any string. */
export const typeColour = (type: string): string => colours.colourOf(type);
/** Sets the CSS variable `--type` for an element and its descendants. */
export const typeStyle = (type: string) => ({ "--type": `var(--${typeColour(type)})` }) as CSSProperties;
