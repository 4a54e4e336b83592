/**
 * Checks where an HTTP request comes from. Even a server on loopback needs these checks, because any web page can make
 * a browser send requests there:
 * - The Host header must name this server, which prevents DNS rebinding.
 * - If a web page of another origin sends the request, the operator must have allowed that origin for the client
 *   (`origins` in `clients.json`).
 */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { hostsOf, isLoopbackHost } from "@meshwork/node/parts";
import type { Client } from "../access/clients-file.js";
import { ClientError } from "../errors.js";

export class Guard {
  readonly #hosts = new Set<string>();
  readonly #origins = new Set<string>();
  readonly #allowsIps: boolean;

  /**
   * `names` lists the names under which this server may be reached. Each is a host name, with or without a port, or the
   * origin of a proxy, such as `https://shop.example`. Allowing all IP addresses is safe, because DNS rebinding needs a
   * name.
   */
  constructor(names: readonly string[], allowsIps = false) {
    this.#allowsIps = allowsIps;
    for (const name of names) {
      const url = new URL(name.includes("://") ? name : `http://${name}`);
      for (const host of hostsOf(url)) this.#hosts.add(host);
      if (name.includes("://")) this.#origins.add(url.origin);
    }
  }

  /** Throws MESH_E_BAD_HOST unless the Host header names loopback or a configured host. */
  checkHost({ headers }: IncomingMessage): void {
    const host = headers.host?.toLowerCase() ?? "";
    const bare = host.replace(/:\d{1,5}$/, "");
    if (this.#allowsIps && isIP(bare.replace(/^\[(.*)\]$/, "$1"))) return;
    if (!isLoopbackHost(host) && !this.#hosts.has(host) && !this.#hosts.has(bare))
      throw new ClientError("MESH_E_BAD_HOST", JSON.stringify(host.slice(0, 200)));
  }

  isOpenTo({ headers }: Pick<IncomingMessage, "headers">, { origins }: Pick<Client, "origins">): boolean {
    const origin = headers.origin?.toLowerCase();
    if (origin === undefined || isOwnOrigin(origin, headers.host)) return true;
    return this.#origins.has(origin) || origins.includes(origin) || origins.includes("*");
  }

  /**
   * Returns the CORS headers that let a web page read the response. Throws MESH_E_CROSS_SITE if pages of that origin
   * are not allowed to use this client's token.
   */
  checkOrigin(
    { headers }: IncomingMessage,
    { name, origins }: Pick<Client, "name" | "origins">,
  ): Readonly<Record<string, string>> {
    const origin = headers.origin?.toLowerCase();
    if (!this.isOpenTo({ headers }, { origins }))
      throw new ClientError("MESH_E_CROSS_SITE", `${name} does not allow ${origin?.slice(0, 200)}`);
    if (origin === undefined || this.#origins.has(origin)) return {};
    return {
      "access-control-allow-origin": origin,
      "access-control-expose-headers":
        "ETag, Retry-After, Mesh-From, Mesh-Current, Mesh-Stale-Since, Mesh-Missed-Events, Mesh-Warning",
      vary: "Origin",
    };
  }
}

/**
 * Whether the origin is this server itself. Some HTTP libraries put the server's own address into the Origin header.
 */
function isOwnOrigin(origin: string, host = ""): boolean {
  return origin.replace(/^https?:\/\//, "") === host.toLowerCase();
}

/**
 * The response headers for a CORS preflight. A preflight has no token, so rights are checked only on the request that
 * follows.
 */
export const PREFLIGHT_HEADERS = {
  "access-control-allow-methods": "GET, POST, PUT, DELETE",
  "access-control-max-age": "7200",
} as const;
