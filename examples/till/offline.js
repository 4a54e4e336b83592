/**
 * The service worker, which lets the page load without a network. It stores the page's files together as one bundle, so
 * an interrupted update never leaves files of two versions. The client is a second bundle, because the node serves it.
 */
const BUNDLES = {
  page: ["./", "style.css", "main.js", "page.js", "till.js", "kitchen.js", "settings.js"],
  client: [`${new URLSearchParams(location.search).get("node")}/client.js`],
};
const NAMES = Object.keys(BUNDLES);
const TYPES = { js: "javascript", css: "css" };
/** A slower update goes on in the background, and the next visit gets it. */
const UPDATE_MS = 1_000;
/** The files of the latest visit, by their URLs. */
let files;

addEventListener("install", (event) => event.waitUntil(Promise.all(NAMES.map(update)).then(() => skipWaiting())));
addEventListener("fetch", (event) => {
  if (event.request.method !== "GET") return;
  if (event.request.mode === "navigate") {
    const updating = Promise.allSettled(NAMES.map(update));
    event.waitUntil(updating);
    files = Promise.race([updating, new Promise((resolve) => setTimeout(resolve, UPDATE_MS))]).then(storedFiles);
  }
  files ??= storedFiles();
  const url = event.request.url.replace(/(index\.html)?([?#].*)?$/, "");
  event.respondWith(files.then((all) => (all.has(url) ? new Response(all.get(url)) : fetch(event.request))));
});

async function update(name) {
  const bundle = new FormData();
  const download = async (path) => {
    const answer = await fetch(path, { cache: "no-cache", redirect: "error", signal: AbortSignal.timeout(30_000) });
    const file = await answer.blob();
    // A maintenance page also has the status 200, and must not replace a script.
    if (!answer.ok || !file.type.includes(TYPES[path.split(".").pop()] ?? "")) throw new Error(`${path} is missing`);
    bundle.set(answer.url, file);
  };
  await Promise.all(BUNDLES[name].map(download));
  await (await caches.open("till")).put(name, new Response(bundle));
}

/** The files of a missing or damaged bundle come from the network. */
async function storedFiles() {
  const read = async (name) => (await caches.match(name, { cacheName: "till" })).formData();
  const bundles = await Promise.allSettled(NAMES.map(read));
  return new Map(bundles.flatMap(({ value = [] }) => [...value]));
}
