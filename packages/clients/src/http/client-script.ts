/**
 * `GET /client.js` serves `meshwork/client` to pages without a bundler. It is not a route, because it needs no token: an
 * `import` cannot send one, and the script is the same for everybody.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { ClientError } from "../errors.js";
import { answer } from "./answer.js";

/** This code runs from `clients/dist/http` or from `meshwork/dist/chunks`. */
const FILE = join(import.meta.dirname ?? __dirname, "../../../meshwork/dist/client.js");

let script: { readonly body: Buffer; readonly etag: string } | undefined;

export const asksForScript = ({ method }: IncomingMessage, path: string): boolean =>
  path === "/client.js" && (method === "GET" || method === "HEAD");

export function answerScript(request: IncomingMessage, response: ServerResponse): void {
  if (script === undefined) {
    if (!existsSync(FILE))
      throw new ClientError("MESH_E_NO_SUCH_ENDPOINT", "this program was bundled without client.js");
    const body = readFileSync(FILE);
    script = { body, etag: `"${createHash("sha256").update(body).digest("base64url")}"` };
  }
  const isKnown = request.headers["if-none-match"]?.includes(script.etag);
  answer(response, isKnown ? 304 : 200, isKnown ? "" : script.body, {
    "content-type": "text/javascript; charset=utf-8",
    "access-control-allow-origin": "*",
    "cache-control": "no-cache",
    etag: script.etag,
  });
}
