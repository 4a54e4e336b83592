/**
 * Parses socket addresses: `1.2.3.4:5` or `[2001:db8::1]:5`. Host names and IPv6 zones are not allowed. A record from a
 * stranger can therefore never make a node resolve a name. Only the operator's own settings may contain names, and are
 * parsed by `parseHostAddress`.
 */
export interface SocketAddressParts {
  readonly ip: string;
  readonly family: 4 | 6;
  /** A port from 1 to 65,535. An address to listen on may also have the port 0. */
  readonly port: number;
}

/** Says why an address could not be parsed, and at which character. */
export interface SocketAddressFault {
  readonly part: "address" | "port";
  readonly why: string;
  readonly position: number;
}

export function isSocketAddress(text: string): boolean {
  return !("why" in parseSocketAddressParts(text));
}

export function parseSocketAddressParts(text: string): SocketAddressParts | SocketAddressFault {
  const bracketed = text.startsWith("[");
  const ipStart = bracketed ? 1 : 0;
  const ipEnd = bracketed ? text.indexOf("]") : text.lastIndexOf(":");
  if (bracketed && ipEnd < 0) return { part: "address", why: "'[' has no ']'", position: 0 };
  if (!bracketed && ipEnd < 0) return { part: "port", why: "':<port>' is missing", position: text.length };
  const ip = text.slice(ipStart, ipEnd);
  if (bracketed ? !isIpv6(ip) : !isIpv4(ip)) {
    const unbracketed = !bracketed && (isIpv6(ip) || isIpv6(text));
    const why = unbracketed
      ? "an IPv6 address needs brackets: [ip]:port"
      : `"${ip}" is not an IPv${bracketed ? 6 : 4} address`;
    return { part: "address", why, position: ipStart };
  }
  if (bracketed && text[ipEnd + 1] !== ":") return { part: "port", why: "':<port>' is missing", position: ipEnd + 1 };
  const port = parsePort(text, ipEnd + (bracketed ? 2 : 1));
  return typeof port === "number" ? { ip, family: bracketed ? 6 : 4, port } : port;
}

/** Replaces `localhost` with 127.0.0.1 in an address to listen on, or in a comma-separated list of such addresses. */
export function withLoopback(text: string): string {
  return text.replace(/(?<=^|,)\s*localhost(?=:|\s*$)/gi, "127.0.0.1");
}

/** Like `parseSocketAddressParts`, for an address to listen on. Port 0 means any free one. */
export function parseListenAddress(text: string): SocketAddressParts | SocketAddressFault {
  const address = withLoopback(text.trim()).replace(/:0+(?=\d+$)/, ":");
  const parsed = parseSocketAddressParts(address.replace(/:0$/, ":1"));
  return "why" in parsed || !address.endsWith(":0") ? parsed : { ...parsed, port: 0 };
}

/** Like `parseListenAddress`, but a bare port number means that port on 127.0.0.1. */
export function parseServiceAddress(text: string): SocketAddressParts | SocketAddressFault {
  return parseListenAddress(text.trim().replace(/^\d+$/, "127.0.0.1:$&"));
}

function parsePort(text: string, start: number): number | SocketAddressFault {
  const digits = text.slice(start);
  const port = /^[1-9][0-9]{0,4}$/.test(digits) ? Number(digits) : 0;
  if (port >= 1 && port <= 65_535) return port;
  return { part: "port", why: `"${digits}" is not 1 to 65535`, position: start };
}

export interface HostAddress {
  /** An IP address without brackets, or a host name. */
  readonly host: string;
  readonly isName: boolean;
  readonly port: number;
}

/** Like `parseSocketAddressParts`, but also accepts `<host name>:<port>`. */
export function parseHostAddress(text: string): HostAddress | SocketAddressFault {
  const colon = text.lastIndexOf(":");
  const host = text.slice(0, Math.max(0, colon));
  if (isHostName(host)) {
    const port = parsePort(text, colon + 1);
    return typeof port === "number" ? { host, isName: true, port } : port;
  }
  const parsed = parseSocketAddressParts(text);
  if (!("why" in parsed)) return { host: parsed.ip, isName: false, port: parsed.port };
  if (!parsed.why.endsWith("is not an IPv4 address")) return parsed;
  return { ...parsed, why: `"${host}" is neither an IP address nor a host name` };
}

/**
 * Checks a host name by RFC 1123 §2.1, but also allows underscores, as container tools do. The last label must not be a
 * number, so `300.1.1.1` is not a host name.
 */
export function isHostName(text: string): boolean {
  if (text.length > 253) return false;
  const labels = text.replace(/\.$/, "").split(".");
  return (
    labels.every((label) => /^[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?$/i.test(label)) &&
    !/^\d+$/.test(labels.at(-1) ?? "")
  );
}

export const isIpv4 = (text: string): boolean => octetsOfIpv4(text) !== undefined;
export const isIpv6 = (text: string): boolean => octetsOfIpv6(text) !== undefined;

export function octetsOfIpv4(text: string): number[] | undefined {
  const parts = text.split(".", 5);
  const isValid = parts.every((part) => /^(?:0|[1-9][0-9]{0,2})$/.test(part) && Number(part) <= 255);
  return isValid && parts.length === 4 ? parts.map(Number) : undefined;
}

/**
 * Parses the text forms of RFC 4291 §2.2: eight groups, at most one `::`, and optionally the last 32 bits in dotted
 * form. Zones are not allowed.
 */
export function octetsOfIpv6(text: string): number[] | undefined {
  const halves = text.split("::", 3);
  if (text.length > 45 || halves.length > 2) return undefined;
  const [start, end] = halves.map((half, index) => octetsOfGroups(half, index === halves.length - 1));
  if (start === undefined || halves.length === 1) return start?.length === 16 ? start : undefined;
  if (end === undefined || start.length + end.length > 14) return undefined;
  return [...start, ...new Array<number>(16 - start.length - end.length).fill(0), ...end];
}

function octetsOfGroups(text: string, mayEndDotted: boolean): number[] | undefined {
  const groups = text === "" ? [] : text.split(":");
  const octets = groups.map((group, index) => {
    if (/^[0-9a-fA-F]{1,4}$/.test(group)) return [Number.parseInt(group, 16) >> 8, Number.parseInt(group, 16) & 0xff];
    return mayEndDotted && index === groups.length - 1 ? octetsOfIpv4(group) : undefined;
  });
  return octets.includes(undefined) ? undefined : octets.flatMap((both) => both ?? []);
}
