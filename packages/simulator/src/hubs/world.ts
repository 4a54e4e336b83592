/** The machines and topics of one run with hubs. */
import type { Notice } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { Random } from "@meshwork/protocol/testing";
import { Stage } from "../events/stage.js";
import { drawPlan, type HubPlan } from "./plan.js";

export const NEVER = Number.POSITIVE_INFINITY;

/** The hubs store MQTT messages in `mqtt`. HTTP clients use `http` and `prices`, which the hubs keep too. */
export const TOPICS = { mqtt: "devices", http: "sales", prices: "prices" } as const;

export class HubWorld extends Stage<HubPlan> {
  readonly mainTopic: string;

  /** Whether a node has warned with `MESH_E_EVENTS_LOST`. */
  hasWarnedOfLoss = false;

  constructor(seed: number, isTraced: boolean, changes: Partial<HubPlan> = {}) {
    const random = new Random(seed, "hubs");
    super(seed, random, drawPlan(random, seed, changes), isTraced);
    const { hubs, hasHttp, hasUnlistedHub, fileBytes } = this.plan;
    this.mesh.isClosed = hasUnlistedHub;
    this.mesh.provesTypes = hasUnlistedHub;
    this.mainTopic = hasHttp && seed % 16 === 1 ? TOPICS.http : TOPICS.mqtt;
    const keep = {
      [TOPICS.mqtt]: { days: 30 },
      [`${TOPICS.mqtt}.retained`]: { compact: true },
      [`${TOPICS.mqtt}.sessions`]: { compact: true },
      ...(hasHttp && { [TOPICS.http]: {}, [TOPICS.prices]: { compact: true } }),
    };
    for (let n = 1; n <= hubs; n++) this.addMachine(`hub${n}`, { keep, fileBytes });
    if (hasHttp) this.addMachine("node1", { fileBytes });
    const names = this.keepers.map(({ name }) => name);
    if (hasUnlistedHub)
      for (const name of names) this.mesh.signRules([{ topic: TOPICS.mqtt, keepers: names.slice(0, -1) }], name);
  }

  isKeeper(machine: string): boolean {
    return machine.startsWith("hub");
  }

  topicToDamage(random: Random): string {
    return this.plan.hasHttp && random.chance(0.5) ? TOPICS.http : TOPICS.mqtt;
  }

  protected override noticed(node: VirtualNode, notice: Notice): void {
    super.noticed(node, notice);
    this.hasWarnedOfLoss ||= notice.kind === "events-lost";
  }
}
