/** A till and a kitchen display that work through every outage. README.md says how to run them. */
import { showKitchen } from "./kitchen.js";
import { $ } from "./page.js";
import { NODE, SHOP } from "./settings.js";
import { showTill } from "./till.js";

// The token comes once in the address, as `#token=…`, and then stays on the device.
function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) localStorage.setItem("token", token);
  history.replaceState(null, "", location.pathname + location.search);
}
takeToken();
addEventListener("hashchange", takeToken);
navigator.serviceWorker?.register(`offline.js?${new URLSearchParams({ node: NODE })}`);
navigator.storage?.persist();

$("shop").textContent = SHOP;
$("till").hidden = location.search === "?kitchen";
$("kitchen").hidden = location.search === "?till";
for (const link of document.links) if (link.search === location.search) link.ariaCurrent = "page";

const { connect } = await import(`${NODE}/client.js`).catch((error) => {
  $("problem").textContent = `The first visit needs the node at ${NODE}. Start it, and reload this page.`;
  throw error;
});
let renderTill;
const shop = connect({ url: NODE, token: () => localStorage.getItem("token"), onChange: render });
const key = `${SHOP.toLowerCase()}/tablet`;
if (!$("kitchen").hidden) showKitchen(shop, key);
if (!$("till").hidden) renderTill = await showTill(shop, key);
await render();

async function render() {
  const status = await shop.status().catch(({ message }) => ({ isBroken: true, refused: [], problem: message }));
  [$("status").className, $("status").textContent] = summaryOf(status);
  $("problem").textContent = status.problem ?? "";
  renderTill?.(status);
}

function summaryOf({ isBroken, waiting, delivered, refused, problem }) {
  const sales = (count) => (count === 1 ? "1 sale" : `${count} sales`);
  if (isBroken) return ["bad", "This tablet cannot store sales"];
  if (refused.length > 0) return ["bad", `${sales(refused.length)} refused`];
  if (waiting > 0) return ["held", `${sales(waiting)} saved on this tablet`];
  if (delivered > 0) return ["held", `${sales(delivered)} in the shop, not yet at the office`];
  return problem ? ["held", "Working offline"] : ["good", "The office has every sale"];
}
