/** Derives the HTTP server's configuration from the node's settings, such as `--http` and `--serve`. */

import { isLoopback, listItems, MeshError } from "@meshwork/base";
import type { Settings } from "@meshwork/node/parts";
import type { TlsFiles } from "./access/certificate.js";

export interface HttpAddress {
  readonly ip: string;
  readonly port: number;
  /** The host names and proxy origins at which clients reach the node, besides loopback. */
  readonly hosts: readonly string[];
  /** Whether clients may also name the node by any IP address, as they do in a network without names. */
  readonly allowsIps?: boolean;
  readonly tls: TlsFiles | undefined;
}

const HOST = /^(https?:\/\/)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:.]+\])(:\d{1,5})?$/;

const bad = (detail: string): MeshError => new MeshError("MESH_E_BAD_OPTION", detail);

/** Returns the TLS files, or undefined if neither is given. Throws MESH_E_BAD_OPTION if only one is given. */
export function tlsFiles(option: "http" | "mqtt" | "kafka", certificate?: string, key?: string): TlsFiles | undefined {
  if (certificate !== undefined && key !== undefined) return { certificate, key };
  if (certificate === key) return undefined;
  throw bad(`--${option}-certificate and --${option}-key must be given together`);
}

/** Validates the HTTP settings. Returns undefined if `http` is not set. Throws MESH_E_BAD_OPTION. */
export function httpAddress(settings: Settings): HttpAddress | undefined {
  const { http, httpHosts = [], httpCertificate, httpKey, httpPlain = false } = settings;
  if (http === undefined) return undefined;
  const { ip, port } = http;
  const hosts = httpHosts.map(hostOf);
  const tls = tlsFiles("http", httpCertificate, httpKey);
  const isLocal = isLoopback(ip);
  if (!isLocal && tls === undefined && !httpPlain && !hosts.some((host) => host.startsWith("https://")))
    throw bad(
      `--http ${http.text} would send tokens unencrypted over the network. Add --http-certificate and --http-key, or --http-plain if you trust the network, or name the TLS proxy before it: --http-host https://events.example.org`,
    );
  return {
    ip,
    port,
    hosts: isLocal || ip === "0.0.0.0" || ip === "::" ? hosts : [...hosts, inUrl(ip)],
    tls,
    ...(httpPlain && { allowsIps: true }),
  };
}

/** Returns the addresses that clients should use. The server refuses any other name, except those of loopback. */
export function namedAddresses({ ip, hosts }: HttpAddress) {
  const named = hosts.map((text) => {
    const [, scheme, name = "", , port] = HOST.exec(text) ?? [];
    const isTls = scheme === "https://";
    return {
      host: name.replace(/^\[|\]$/g, ""),
      ...(scheme !== undefined && { isTls, port: isTls ? 443 : 80 }),
      ...(port !== undefined && { port: Number(port.slice(1)) }),
    };
  });
  return named.length > 0 ? named : [{ host: ip === "::1" ? ip : "127.0.0.1" }];
}

const inUrl = (ip: string): string => (ip.includes(":") ? `[${ip}]` : ip);

function hostOf(text: string): string {
  const host = text.trim().toLowerCase().replace(/\/$/, "");
  if (HOST.test(host) && URL.canParse(host.includes("://") ? host : `http://${host}`)) return host;
  throw bad(
    `--http-host (MESH_HTTP_HOSTS) is ${JSON.stringify(text.slice(0, 200))}; give a host name, or the origin of a proxy such as https://events.example.org`,
  );
}

const OPERATION = /^[a-z0-9._-]{1,64}$/;

/**
 * Parses `--serve`. Returns a map from each operation to the URL of the program that answers its calls. Throws
 * MESH_E_BAD_OPTION.
 */
export function localPrograms({ serve = {} }: Settings): ReadonlyMap<string, URL> {
  const pairs = typeof serve === "string" ? listItems(serve).map(pairOf) : Object.entries(serve);
  return new Map(
    pairs.map(([operation, text]) => {
      const url = URL.canParse(text) ? new URL(text) : undefined;
      if (OPERATION.test(operation) && url !== undefined && /^https?:$/.test(url.protocol)) return [operation, url];
      throw bad(`--serve (MESH_SERVE) has ${operation}=${text}; write it as price=http://127.0.0.1:5000/price`);
    }),
  );
}

function pairOf(text: string): [operation: string, url: string] {
  const at = text.indexOf("=");
  return [text.slice(0, Math.max(0, at)).trim().toLowerCase(), text.slice(at + 1).trim()];
}
