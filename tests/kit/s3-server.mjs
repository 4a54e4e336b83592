/**
 * An in-memory S3 server on loopback, with the single bucket `events`. It does not check request signatures. The tests
 * against SeaweedFS cover signing.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const escaped = (text) => text.replaceAll("&", "&amp;").replace(/[<>"']/g, (mark) => `&#${mark.charCodeAt(0)};`);

/**
 * @param {readonly { name: string, bytes?: number, storedAtMs?: number }[]} objects
 * @param {string} [nextToken]
 */
export function pageXml(objects, nextToken) {
  const entries = objects.map(
    ({ name, bytes = 0, storedAtMs = 0 }) =>
      `<Contents><Key>${escaped(name)}</Key><LastModified>${new Date(storedAtMs).toISOString()}</LastModified><ETag>&quot;0&quot;</ETag><Size>${bytes}</Size><StorageClass>STANDARD</StorageClass></Contents>`,
  );
  const token = nextToken ? `<NextContinuationToken>${escaped(nextToken)}</NextContinuationToken>` : "";
  return `<?xml version="1.0"?>\n<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Prefix/><IsTruncated>${nextToken !== undefined}</IsTruncated>${token}${entries.join("")}</ListBucketResult>`;
}

export class S3Server {
  /** @type {Map<string, { body: Uint8Array, storedAtMs: number }>} */
  objects = new Map();
  /** @type {import("node:http").IncomingMessage[]} */
  requests = [];
  /**
   * Scripted responses. Each function answers one request instead of the normal S3 logic.
   * @type {((response: import("node:http").ServerResponse) => unknown)[]}
   */
  script = [];
  delayMs = 0;
  pageSize = 1_000;
  origin = "";
  #server = createServer((request, response) => {
    this.requests.push(request);
    if (this.script.length > 0) this.script.shift()?.(response);
    else this.#answer(request, response).catch(() => response.destroy());
  });

  async start() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.origin = `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (this.#server.address()).port}`;
    return this;
  }

  stop() {
    this.#server.close().closeAllConnections();
  }

  async #answer(request, response) {
    const body = Buffer.concat(await request.toArray());
    if (this.delayMs > 0) await sleep(this.delayMs);
    const { pathname, searchParams } = new URL(request.url, this.origin);
    const key = decodeURIComponent(pathname).replace(/^\/(events\/?)?/, "");
    if (key === "") response.write(this.#list(searchParams));
    else if (request.method === "PUT") {
      this.objects.set(key, { body, storedAtMs: Date.now() });
      response.setHeader("etag", '"0"');
    } else if (request.method === "DELETE") {
      this.objects.delete(key);
      response.writeHead(204);
    } else if (this.objects.has(key)) response.write(this.objects.get(key)?.body);
    else response.writeHead(404).write("<Error><Code>NoSuchKey</Code></Error>");
    response.end();
  }

  #list(query) {
    const [prefix, after] = [query.get("prefix"), query.get("continuation-token") ?? query.get("start-after") ?? ""];
    const found = [...this.objects]
      .filter(([name]) => name > after && name.startsWith(prefix) && !name.includes("/", prefix.length))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    const page = found
      .slice(0, this.pageSize)
      .map(([name, { body, storedAtMs }]) => ({ name, bytes: body.length, storedAtMs }));
    return pageXml(page, found.length > page.length ? page.at(-1)?.name : undefined);
  }
}
