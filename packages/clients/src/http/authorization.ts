/** Finds a client's token in the header Authorization, and tells a client without a token how to send one. */
import type { IncomingHttpHeaders } from "node:http";

/**
 * Returns a Bearer token, or the password of a Basic login, which is all that many log shippers can send. The token
 * identifies the client, so the user name is ignored. Without a password, the user name counts as the token.
 */
export function tokenIn({ authorization = "" }: IncomingHttpHeaders): string | undefined {
  const [, scheme, given = ""] = /^(Bearer|Basic) +([!-~]{1,1024})$/i.exec(authorization.trim()) ?? [];
  if (scheme?.toLowerCase() !== "basic") return given || undefined;
  const [, user, password] = /^([^:]*):(.*)$/s.exec(Buffer.from(given, "base64").toString("latin1")) ?? [];
  return password?.trim() || user;
}

/**
 * Some programs, such as wget, send a Basic login only after the server has asked for one. A browser is not asked,
 * because it would show a dialog, and then add the login to the requests of other sites. All browsers send
 * Accept-Language.
 */
export const challengeFor = (headers: IncomingHttpHeaders): Record<string, string> => ({
  "www-authenticate": headers["accept-language"] === undefined ? 'Basic realm="meshwork", Bearer' : "Bearer",
});
