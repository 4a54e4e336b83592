/**
 * Serves the dashboard's files from its build directory. They are read into memory at the first request, so no path of a request ever reaches the
 * file system. After a new build the console has to be restarted.
 */
import { readdir, readFile, stat } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join, relative, sep } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import { LOGIN_PATH } from "../access/oidc-login.js";
import { accepts } from "./compression.js";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".ico": "image/x-icon",
  ".json": "application/json",
  ".map": "application/json",
  ".txt": "text/plain; charset=utf-8",
  ".woff2": "font/woff2",
  ".webmanifest": "application/manifest+json",
};
const COMPRESSED = new Set([".png", ".woff2"]);
const MAX_FILES = 500;
const MAX_TOTAL_BYTES = 64 * 1024 * 1024;

interface StaticFile {
  readonly bytes: Buffer;
  /**
   * The compressed versions by content encoding, smallest first. The map is empty for formats that are already
   * compressed.
   */
  readonly packed: ReadonlyMap<string, Buffer>;
  readonly type: string;
  /** Whether browsers may cache the file for ever, because Vite has put a hash of the content into its name. */
  readonly immutable: boolean;
}

const NOT_BUILT = `<!doctype html><html lang="en"><meta charset="utf-8"><title>meshwork console</title>
<body><h1>The dashboard is not built</h1><p>Run <code>npm run build</code> and reload this page. The API works without the dashboard:
<code>GET /api/openapi.json</code> with the bearer token describes it.</p></body></html>`;

export class StaticFiles {
  readonly #dir: string | undefined;
  #files: Promise<Map<string, StaticFile>> | undefined;

  constructor(dir: string | undefined) {
    this.#dir = dir;
  }

  async handle(path: string, request: IncomingMessage, response: ServerResponse): Promise<boolean> {
    this.#files ??= load(this.#dir);
    const files = await this.#files;
    const page = path === "/" || path === "/index.html" || path === LOGIN_PATH;
    const file = files.get(page ? "/index.html" : path);
    if (file !== undefined) {
      const [encoding, bytes] = [...file.packed].find(([name]) => accepts(request, name)) ?? [undefined, file.bytes];
      const headers = {
        "content-type": file.type,
        "content-length": bytes.length,
        "cache-control": file.immutable ? "public, max-age=31536000, immutable" : "no-cache",
        vary: "accept-encoding",
        ...(encoding !== undefined && { "content-encoding": encoding }),
      };
      response.writeHead(200, headers);
      response.end(request.method === "HEAD" ? undefined : bytes);
      return true;
    }
    if (!page) return false;
    // The dashboard may be built while this console runs, so read the directory again at the next request.
    this.#files = undefined;
    response.writeHead(503, { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" });
    response.end(request.method === "HEAD" ? undefined : NOT_BUILT);
    return true;
  }
}

async function load(dir: string | undefined): Promise<Map<string, StaticFile>> {
  const files = new Map<string, StaticFile>();
  if (dir === undefined) return files;
  let names: string[];
  try {
    names = await readdir(dir, { recursive: true });
  } catch {
    return files;
  }
  let total = 0;
  for (const name of names) {
    const full = join(dir, name);
    const extension = extname(name).toLowerCase();
    const type = TYPES[extension];
    if (type === undefined || !(await stat(full)).isFile()) continue;
    const bytes = await readFile(full);
    total += bytes.length;
    if (files.size >= MAX_FILES || total > MAX_TOTAL_BYTES) throw new Error(`${dir} is too large for a dashboard`);
    const path = `/${relative(dir, full).split(sep).join("/")}`;
    const packed = COMPRESSED.has(extension) ? new Map() : await pack(bytes);
    files.set(path, { bytes, packed, type, immutable: path.startsWith("/assets/") });
  }
  return files;
}

/**
 * Compresses a file with gzip and with Brotli. Browsers accept Brotli only over HTTPS and from loopback addresses.
 * Brotli runs at quality 9, because its highest quality would delay the first page load by more than a second.
 */
async function pack(bytes: Buffer): Promise<ReadonlyMap<string, Buffer>> {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
  const [br, gz] = await Promise.all([promisify(brotliCompress)(bytes, { params }), promisify(gzip)(bytes)]);
  return new Map([
    ["br", br],
    ["gzip", gz],
  ]);
}
