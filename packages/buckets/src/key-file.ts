/**
 * Reads a bucket's access key from a file, in any of the formats that storage providers use, such as JSON or CSV. Error
 * messages never quote the file's content.
 */
import type { SecretFile } from "@meshwork/base/system";

export interface AccessKey {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

type Field = readonly [name: string, value: string];

const MAX_FILE_CHARS = 64 << 10;
/** These patterns match field names after they were lower-cased and stripped of spaces and punctuation. */
const SECRET = /(secret(access)?(key)?|applicationkey)$/;
const ID = /((?<!secret)accesskey(id)?|applicationkeyid|^keyid|accessid)$/;
const TOKEN = /sessiontoken$/;

export function readKeyFile(file: SecretFile): AccessKey {
  const text = file.text();
  try {
    if (text.length > MAX_FILE_CHARS) throw new Error("it is too large to be a key file");
    return parseKey(text);
  } catch (error) {
    throw file.unusable(
      (error as Error).message,
      "save the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=… in it",
    );
  }
}

function parseKey(text: string): AccessKey {
  const lines = text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => /^[^#;]/.test(line));
  const fields = lines[0]?.startsWith("{") ? jsonFields(text) : (csvFields(lines) ?? namedFields(lines));
  const [id, secret, sessionToken] = [ID, SECRET, TOKEN].map((name) => onlyValue(fields, name));
  const [accessKeyId, secretAccessKey] = id === undefined && secret === undefined ? bareKey(lines) : [id, secret];
  if (!accessKeyId) throw new Error("it has no access key id");
  if (!secretAccessKey) throw new Error("it has no secret access key");
  if (/[^!-~]/.test(accessKeyId + (sessionToken ?? "")))
    throw new Error("its key id or token contains a space or a character outside ASCII");
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

function onlyValue(fields: readonly Field[], wanted: RegExp): string | undefined {
  const matches = fields.filter(([name]) => wanted.test(name.toLowerCase().replace(/[^a-z]/g, "")));
  const values = new Set(matches.map(([, value]) => value));
  if (values.size > 1) throw new Error("it has several keys; keep only the key for this bucket");
  return [...values][0];
}

function jsonFields(text: string): Field[] {
  const fields: Field[] = [];
  try {
    JSON.parse(text, (name, value: unknown) => typeof value === "string" && fields.push([name, value]));
  } catch {
    // Replace the parser's message, which could quote the secret key.
    throw new Error("it is not valid JSON");
  }
  return fields;
}

function csvFields([head = "", ...rows]: readonly string[]): Field[] | undefined {
  if (!/[,;]/.test(head) || /[=:]/.test(head)) return undefined;
  const names = head.split(/[,;]/);
  return rows.flatMap((row) => row.split(/[,;]/).map((value, at): Field => [names[at] ?? "", unquoted(value)]));
}

function namedFields(lines: readonly string[]): Field[] {
  return lines.flatMap((line): Field[] => {
    const [, name, value = ""] = /^(?:\$env:)?([\w .-]+)\s*[=:](.*)$/i.exec(line) ?? [];
    return name === undefined ? [] : [[name, unquoted(value.replace(/\s#.*/, ""))]];
  });
}

/** Reads `ID:SECRET`, or the id and the secret on a line each. */
function bareKey(lines: readonly string[]): readonly string[] {
  const parts = lines.length === 1 ? (/^([^:]+):(.+)$/.exec(lines[0]!)?.slice(1) ?? []) : lines;
  return parts.length === 2 && !/[=:,[{]/.test(parts[0]!) ? parts.map(unquoted) : [];
}

const unquoted = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, "$2");
