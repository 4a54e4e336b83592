/** Serves examples/till for a shop of the demo, as the shop's web server would. The server closes with the node. */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import type { MeshNode } from "@meshwork/node";
import { ownServers } from "@meshwork/node/parts";

/** The demo runs this code from `packages/meshwork/dist/chunks`. */
const FOLDER = "../../../../examples/till";
const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript" };

/** Resolves with the port. `settings` replace those of the example's `settings.js`. */
export async function serveTill(node: MeshNode, address: string, settings: Record<string, string>): Promise<number> {
  const folder = join(import.meta.dirname, FOLDER);
  const names = readdirSync(folder).filter((name) => extname(name) in TYPES);
  const files = new Map(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
  const constants = Object.entries(settings).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`);
  files.set("settings.js", constants.join("\n"));
  const server = createServer(({ url = "/" }, response) => {
    const name = url.slice(1).split("?")[0] || "index.html";
    if (!files.has(name)) return void response.writeHead(404).end();
    response.writeHead(200, { "content-type": `${TYPES[extname(name)]}; charset=utf-8` }).end(files.get(name));
  });
  ownServers.add(server);
  const [host, port] = address.split(":");
  await once(server.listen(Number(port), host), "listening");
  void node.closed.then(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}
