/**
 * Parses the URLs of relays, such as `http://relay.example.org:3340/` or `https://relay.example.org/`. Wherever a node
 * stores or sends a peer's socket addresses, a relay URL can appear with them.
 */
import { isHostName, parseHostAddress } from "@meshwork/base";

const MAX_CHARACTERS = 128;

/**
 * Returns the normalized URL, which ends with a slash, or undefined if the string is not a valid relay URL. A relay URL
 * has no path, user or query.
 */
export function relayUrl(text: string): string | undefined {
  const match = /^(https?):\/\/([^/?#@\s]+)\/?$/i.exec(text.trim());
  if (match === null || text.length > MAX_CHARACTERS) return undefined;
  const [scheme, host] = [match[1] as string, match[2] as string].map((part) => part.toLowerCase()) as [string, string];
  const isKnownPort = host.endsWith(scheme === "http" ? ":80" : ":443");
  const shown = isKnownPort ? host.slice(0, host.lastIndexOf(":")) : host;
  const isValid = isHostName(host) || !("why" in parseHostAddress(/:\d+$/.test(host) ? host : `${host}:1`));
  return isValid ? `${scheme}://${shown}/` : undefined;
}

export function isRelayUrl(text: string): boolean {
  return relayUrl(text) === text;
}
