/** Reads the XML of S3's listings and errors. Amazon warns that even an answer with status 200 can have invalid XML. */

import { DecodeError } from "@meshwork/base";
import type { ListedObject } from "@meshwork/events";

interface Element {
  readonly name: string;
  readonly children: Element[];
  text: string;
}

export interface Page {
  /** The objects in this page of the listing. Their names are full keys, including the folder. */
  readonly objects: readonly ListedObject[];
  readonly isTruncated: boolean;
  readonly nextToken: string | undefined;
}

/**
 * The maximum number of XML elements that are parsed. A normal page of an S3 listing has 1,000 objects with about ten
 * elements each.
 */
const MAX_ELEMENTS = 200_000;
/** Matches text, CDATA, a declaration, a comment or a tag. */
const TOKEN = /([^<]+)|<!\[CDATA\[(.*?)\]\]>|<\?.*?\?>|<!--.*?-->|<(\/?)(?:\w+:)?([\w.-]+)(?:\s[^<>]*?)?(\/?)>/gsy;
const ENTITIES = new Map(Object.entries({ "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"', "&apos;": "'" }));

/** Throws DecodeError unless the text is a whole page of ListObjectsV2. */
export function parsePage(xml: string): Page {
  const root = parseXml(xml);
  const truncated = field(root, "IsTruncated")?.trim();
  if (!/^List(Bucket|ObjectsV2)/.test(root.name) || (truncated !== "true" && truncated !== "false"))
    throw new DecodeError("it is not a listing of objects");
  return {
    objects: root.children.filter(({ name }) => name === "Contents").map(objectOf),
    isTruncated: truncated === "true",
    nextToken: field(root, "NextContinuationToken") || undefined,
  };
}

/**
 * Returns the fields of an S3 error, such as `Code`. The map is empty for any other response, such as an HTML page from
 * a proxy.
 */
export function parseError(xml: string): ReadonlyMap<string, string> {
  try {
    const root = parseXml(xml);
    return new Map(root.name === "Error" ? root.children.map(({ name, text }) => [name, text.trim()]) : []);
  } catch {
    return new Map();
  }
}

function objectOf(entry: Element): ListedObject {
  const name = field(entry, "Key");
  const size = field(entry, "Size")?.trim() ?? "";
  const time = field(entry, "LastModified")?.trim() ?? "";
  // Check the time's format first, because `Date.parse` reads "1" as the year 2001. An archive object with such an old
  // date would expire at once.
  const storedAtMs = /^\d{4}-\d\d-\d\dT/.test(time) ? Date.parse(time) : Number.NaN;
  if (!name || !/^\d{1,15}$/.test(size) || Number.isNaN(storedAtMs))
    throw new DecodeError("an object lacks its name, size or time");
  return { name, bytes: Number(size), storedAtMs };
}

const field = (parent: Element, name: string): string | undefined =>
  parent.children.find((child) => child.name === name)?.text;

function parseXml(xml: string): Element {
  const document: Element = { name: "", children: [], text: "" };
  const open = [document];
  let [end, elements] = [0, 0];
  for (const [token, text, literal = "", closes, name, isEmpty] of xml.matchAll(TOKEN)) {
    const parent = open.at(-1)!;
    if (name === undefined) parent.text += text?.replace(/&#?\w*;?/g, characterOf) ?? literal;
    else if (!closes) {
      if (++elements > MAX_ELEMENTS) break;
      const element: Element = { name, children: [], text: "" };
      parent.children.push(element);
      if (!isEmpty) open.push(element);
    } else if (open.pop()!.name !== name) break;
    end += token.length;
  }
  if (end < xml.length || open.length !== 1 || document.children.length !== 1)
    throw new DecodeError("it is not complete XML");
  return document.children[0]!;
}

function characterOf(entity: string): string {
  const code = /^&#(\d+|x[\da-f]+);$/i.test(entity) ? Number(`0${entity.slice(2, -1)}`) : Number.NaN;
  const character = code <= 0x10ffff ? String.fromCodePoint(code) : ENTITIES.get(entity);
  if (character === undefined) throw new DecodeError("it has an unknown XML escape");
  return character;
}
