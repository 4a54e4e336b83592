import { $, element } from "./page.js";

const HOUR_MS = 3_600_000;
/** The display remembers the last thousand finished orders, so that a reload does not bring them back. */
const doneIds = () => JSON.parse(localStorage.getItem("done") ?? "[]").slice(-1_000);

export function showKitchen(shop, key) {
  // A node may read its own disk even if a rule forbids it to read the sales of other shops.
  shop.follow("sales", HOUR_MS, showOrder, { key, from: "disk" });
}

function showOrder(sale, event) {
  // A sale that the tablet sends again to a restored node is a new event, but keeps its own id.
  const { id = event.id, items = [sale.item] } = sale;
  if (doneIds().includes(id) || $(`order-${id}`)) return;
  const lineOf = (item) => element("b", {}, `${items.filter((each) => each === item).length} × ${item}`);
  const time = element("time", {}, new Date(event.atMs).toLocaleTimeString([], { timeStyle: "short" }));
  const done = element("button", {}, "Done");
  const ticket = element("li", { id: `order-${id}` }, time, ...Array.from(new Set(items), lineOf), done);
  done.onclick = () => {
    ticket.remove();
    localStorage.setItem("done", JSON.stringify([...doneIds(), id]));
  };
  $("orders").append(ticket);
}
