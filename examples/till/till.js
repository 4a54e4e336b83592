import { $, element } from "./page.js";

const euros = (cents) => (cents / 100).toLocaleString("en", { style: "currency", currency: "EUR" });
/** The basket's id becomes the sale's id, so that a repeated attempt stores one sale. */
const newBasket = () => ({ id: crypto.getRandomValues(new Uint32Array(4)).join("-"), lines: [] });
const totalOf = ({ lines }) => lines.reduce((sum, { cents }) => sum + cents, 0);

/** Returns a function that shows the current prices and the refused sales. */
export async function showTill(shop, key) {
  const prices = await shop.table("prices");
  const saved = JSON.parse(sessionStorage.getItem("basket"));
  let basket = { ...newBasket(), ...saved };
  let shownMenu;

  $("charge").onclick = charge;
  setLines(basket.lines);
  // A reload has interrupted the charge, which may or may not have stored the sale.
  if (saved?.id) await charge();

  async function charge() {
    const items = basket.lines.map(({ item }) => item);
    const sale = { id: basket.id, item: items.join(", "), items, price: totalOf(basket) };
    // The basket must not change while it is being stored, and is emptied only afterwards.
    $("till").inert = true;
    try {
      sessionStorage.setItem("basket", JSON.stringify(basket));
      await shop.append("sales", sale, { id: basket.id, key });
      basket = newBasket();
      setLines([]);
    } catch (error) {
      setLines(basket.lines);
      $("failure").textContent = `Not sold: ${error.message}`;
    }
    $("till").inert = false;
  }

  function setLines(lines) {
    basket.lines = lines;
    // The id is saved only during a charge, because a duplicated tab would otherwise use it for another sale.
    sessionStorage.setItem("basket", JSON.stringify({ lines }));
    const rows = lines.map((line) => {
      const onclick = () => setLines(lines.filter((other) => other !== line));
      const remove = element("button", { onclick, ariaLabel: `Remove ${line.item}` }, "×");
      return element("li", {}, element("b", {}, line.item), euros(line.cents), remove);
    });
    $("basket").replaceChildren(...rows);
    $("charge").textContent = lines.length === 0 ? "Charge" : `Charge ${euros(totalOf(basket))}`;
    $("charge").disabled = lines.length === 0;
    $("failure").textContent = "";
  }

  function tileOf([item, cents]) {
    const onclick = () => setLines([...basket.lines, { item, cents }]);
    return element("button", { onclick, value: item }, element("b", {}, item), euros(cents));
  }

  function refusalOf(event) {
    const retry = element("button", { onclick: () => shop.retry(event) }, "Retry");
    const discard = element("button", { onclick: () => confirm("Delete this sale?") && shop.discard(event) }, "Delete");
    return element("li", {}, `${event.value?.item ?? "A sale"}: ${event.reason}`, retry, discard);
  }

  return ({ refused }) => {
    const menu = [...prices.values].filter(([, cents]) => Number.isInteger(cents)).sort();
    // Replacing a button under a finger would lose the tap.
    if (shownMenu !== String(menu)) $("menu").replaceChildren(...menu.map(tileOf));
    shownMenu = String(menu);
    $("stale").hidden = prices.isCurrent;
    $("refused").replaceChildren(...refused.map(refusalOf));
  };
}
