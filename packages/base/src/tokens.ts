/** Validates access tokens. They are sent in HTTP headers, which allow only certain characters (RFC 9110). */
import { MeshError } from "./errors.js";

/** Each token of a client begins with this prefix, by which a token can be found in any string. */
export const TOKEN_PREFIX = "mesh_";
const TOKENS = new RegExp(`${TOKEN_PREFIX}[\\w-]{24,}`, "g");

/** Hides the tokens in a string that is to be logged, because clients also put their tokens into names and paths. */
export const withoutTokens = (text: string): string => text.replace(TOKENS, `${TOKEN_PREFIX}…`);

/**
 * Returns the trimmed token. For an invalid token, throws MESH_E_BAD_OPTION without quoting the token. `source` is the
 * option or variable that the error names.
 */
export function checkedToken(source: string, text: string): string {
  const token = text.trim();
  const wrong = /[^\t -~\x80-\xff]/u.exec(token);
  if (wrong === null) return token;
  throw new MeshError(
    "MESH_E_BAD_OPTION",
    `${source} has ${JSON.stringify(wrong[0])} at character ${wrong.index + 1}, which no token contains; copy the token again, without quotes`,
  );
}
