/**
 * The story of `npm start`: the nodes of the first mesh are the sites of a chain of tea shops. Three servers keep the
 * roster and the sales, and all other sites sell.
 */

export interface StorySite {
  /** The value of MESH_DEMO_SITE, and the first part of the keys of the site's events. */
  readonly key: string;
  readonly label: string;
  /** The type of the node that plays the site. */
  readonly type: string;
  /** The mean time between two sales. It is absent for a keeper. */
  readonly saleEveryMs?: number;
  /** True for the site that serves HTTP, MQTT and Kafka. */
  readonly hasPorts?: boolean;
}

export const STORY_SITES: readonly StorySite[] = [
  { key: "cloud", label: "Cloud, Frankfurt", type: "broker" },
  { key: "colo", label: "Colo, Amsterdam", type: "broker" },
  { key: "office", label: "Head office", type: "broker" },
  { key: "paris", label: "Shop in Paris", type: "gateway", saleEveryMs: 700, hasPorts: true },
  { key: "berlin", label: "Shop in Berlin", type: "gateway", saleEveryMs: 1_000 },
  { key: "lisbon", label: "Shop in Lisbon", type: "compute", saleEveryMs: 1_000 },
  { key: "truck", label: "Tea truck", type: "compute", saleEveryMs: 2_000 },
  { key: "laptop", label: "Laptop in a café", type: "registry", saleEveryMs: 2_000 },
  { key: "stall", label: "Market stall", type: "registry", saleEveryMs: 2_000 },
];

export const SALES_TOPIC = "sales";
export const PRICES_TOPIC = "prices";
/** The prices in cents, with which the demo fills its table. */
export const PRICES = Object.entries({ tea: 350, coffee: 300, cake: 420, soup: 550, bread: 280, lemonade: 320 });
/** The topic in which a hub stores its MQTT messages. */
export const DEVICES_TOPIC = "devices";

export const tillKeyOf = ({ key }: StorySite): string => `${key}/till`;

/** Whether the demo's own tills or devices write events with this key. */
export const isSimulatedKey = (key = ""): boolean =>
  /^shop\/\w+\/temperature$/.test(key) || STORY_SITES.some((site) => key === tillKeyOf(site));
