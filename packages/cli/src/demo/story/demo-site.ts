/**
 * Plays one site of the demo's story on a node: it sells, serves the visitor's programs, and has a cable to pull. The
 * launcher of `mesh up` names the site in MESH_DEMO_SITE. A node that was added later has a cable, but no role.
 *
 * The node's process owns this object. Everything that it opens ends when the node closes.
 */
import type { MeshNode, NodeOptions } from "@meshwork/node";
import { SITE_TAG, SITES_TOPIC, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import { Cable } from "@meshwork/transport";
import type { Behaviour } from "../behaviour.js";
import { DEVICE_TOPICS, devices } from "../shop/devices.js";
import { type OpenPorts, openPorts, type PasteLine } from "./ports.js";
import { PRICES, PRICES_TOPIC, SALES_TOPIC, STORY_SITES, type StorySite, tillKeyOf } from "./sites.js";

/** The keepers hold about a week of the demo's sales. */
const SALES_BYTES = 128 * 1024 * 1024;

export interface SiteReport {
  readonly isPulled: boolean;
  /** The number of sales that have piled up since the cable was pulled, and that no keeper has yet. */
  readonly waiting: number;
  readonly lines: readonly PasteLine[];
  readonly till: string | undefined;
}

export class DemoSite {
  readonly cable = new Cable();
  readonly #site: StorySite | undefined;
  #node!: MeshNode;
  #ports: OpenPorts | undefined;
  /** True after the cable is plugged in again, until the site has delivered its sales. */
  #hasBacklog = false;

  constructor(key: string) {
    this.#site = STORY_SITES.find((site) => site.key === key);
  }

  /** Adds the site's label and topics to the options of its node. */
  optionsWith(options: Pick<NodeOptions, "keep">): NodeOptions {
    if (this.#site === undefined) return options;
    const { label, saleEveryMs, hasPorts } = this.#site;
    const keep = {
      ...(options.keep as object),
      ...(saleEveryMs === undefined && { [SITES_TOPIC]: {}, [SALES_TOPIC]: { bytes: SALES_BYTES } }),
      ...(saleEveryMs === undefined && { [PRICES_TOPIC]: { compact: true } }),
      ...(hasPorts && DEVICE_TOPICS),
    };
    return { keep, tags: { [SITE_TAG.label]: label } };
  }

  /** Returns what the site does while the demo traffic is on. Call this once, when the node has booted. */
  playOn(node: MeshNode): Behaviour[] {
    this.#node = node;
    const site = this.#site;
    if (site?.saleEveryMs === undefined) return [];
    const sell = async () => {
      const [item, price] = PRICES[Math.floor(Math.random() * PRICES.length)]!;
      await node.append(SALES_TOPIC, { item, price }, { key: tillKeyOf(site) });
      return true;
    };
    const openHub = async () => {
      this.#ports ??= await openPorts(node, site);
      await fillPrices(node);
      return this.#ports.mqttPort;
    };
    const till = { handlers: [], operations: [sell], intervalMs: site.saleEveryMs };
    return site.hasPorts ? [till, devices(node, openHub)] : [till];
  }

  /** The node dials `seeds` at once. By itself, it would find its mesh again only at its next attempt. */
  async plug(seeds: readonly string[]): Promise<void> {
    if (!this.cable.isPulled) return;
    this.#hasBacklog = true;
    await this.cable.plug();
    this.#node.join(seeds);
  }

  async report(): Promise<SiteReport> {
    const { isPulled } = this.cable;
    const waiting = isPulled || this.#hasBacklog ? await this.#waitingSales() : 0;
    if (!isPulled && waiting === 0) this.#hasBacklog = false;
    return { isPulled, waiting, lines: this.#ports?.lines ?? [], till: this.#ports?.till };
  }

  async #waitingSales(): Promise<number> {
    const figures = (await this.#node.request(this.#node.id, TOPIC_OPERATIONS.figures)).json<TopicFigures[]>();
    return figures.find(({ topic }) => topic === SALES_TOPIC)?.waiting ?? 0;
  }
}

/** The table stays open until the node closes, so that the till gets its prices also while the cable is pulled. */
async function fillPrices(node: MeshNode): Promise<void> {
  const prices = await node.table(PRICES_TOPIC);
  for (const [item, cents] of PRICES) if (prices.get(item) === undefined) await prices.set(item, cents);
}
