/** The service worker, which lets the page load without a network. It prefers fresh files, and waits 1 s for them. */
const CLIENT = `${new URLSearchParams(location.search).get("node")}/client.js`;
const FILES = ["./", "style.css", "main.js", "page.js", "till.js", "kitchen.js", "settings.js", CLIENT];

addEventListener("install", (event) => event.waitUntil(caches.open("till").then((cache) => cache.addAll(FILES))));
addEventListener("fetch", (event) => {
  if (event.request.method === "GET") event.respondWith(load(event.request.url.split(/[?#]/)[0]));
});

async function load(url) {
  const cache = await caches.open("till");
  const cached = await cache.match(url);
  if (cached === undefined) return fetch(url);
  try {
    const fresh = await fetch(url, { redirect: "error", signal: AbortSignal.timeout(1_000) });
    if (!fresh.ok) return cached;
    await cache.put(url, fresh);
    return await cache.match(url);
  } catch {
    return cached;
  }
}
