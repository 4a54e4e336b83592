/**
 * Replaces the global Promise with the implementation named by the first argument. Then uses each part of the library,
 * and prints the results.
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { eventually } from "../kit/wait.mjs";

const [kind, directory] = process.argv.slice(2);
const BuiltIn = Promise;
const REPLACEMENTS = {
  "a subclass": async () => {
    globalThis.Promise = class extends BuiltIn {};
  },
  "zone.js": async () => {
    await import("zone.js/node");
    // Silence zone.js, which can log a rejection as unhandled just before an `await` handles it. A rejection that is
    // really unhandled is still noticed when this program runs with Bluebird or with a subclass of `Promise`.
    const { Zone } = globalThis;
    Zone[Zone.__symbol__("ignoreConsoleErrorUncaughtError")] = true;
  },
  Bluebird: async () => {
    globalThis.Promise = (await import("bluebird")).default;
  },
};
await REPLACEMENTS[kind]();
if (Promise === BuiltIn) throw new Error(`${kind} has not replaced Promise`);

const { startNode } = await import("meshwork");
const start = (type, options) =>
  startNode({ mesh: "shop", type, dataDir: join(directory, type), sharedProcess: true, ...options });
const office = await start("office", { keep: ["sales", "prices", "doubled"] });
// Use a host name in the seed, so that the code for DNS lookups runs too.
const till = await start("till", { seeds: [office.seed.replace("127.0.0.1", "localhost")] });
await till.joined({ type: "office" });
const seen = { told: [], published: [], worked: [], derived: [] };

office.handle("ask", async () => "answer");
office.handle("tell", (request) => void seen.told.push(request.text()));
office.handleStream("echo", async (stream) => void (await once(stream.pipe(stream), "finish")));
seen.replies = [];
for (const target of [office.name, { type: "office" }]) seen.replies.push((await till.request(target, "ask")).text());
for (const body of ["one", "two"]) await till.send(office.name, "tell", body);
seen.echo = await text((await till.openStream(office.name, "echo")).end("bytes"));

office.subscribe("news", async (message) => void seen.published.push(message.text()));
await office.publish("news", "open");

await (await till.table("prices")).set("tea", 350, { copies: 1 });
const prices = await office.table("prices");
await till.work("sales", { group: "fraud", parallel: 1 }, async ({ json }) => void seen.worked.push(json()));
await office.derive({ from: "sales", to: "doubled" }, async ({ json }) => 2 * json());
await till.append("sales", 1, { copies: 1 });
await till.appendAll("sales", [2, 3]);
for await (const { json } of till.read("doubled")) if (seen.derived.push(json()) === 3) break;

await eventually("everything has arrived", () => seen.told.length + seen.published.length + seen.worked.length >= 6);
seen.price = await eventually("the price has arrived", () => prices.get("tea"));
// The keeper closes last, so that it can still confirm the events of the till.
await till.close();
await office.close();
writeFileSync(1, JSON.stringify(seen));
