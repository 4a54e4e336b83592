/** Validates access tokens. They are sent in HTTP headers, which allow only certain characters (RFC 9110). */
import { MeshError } from "./errors.js";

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
