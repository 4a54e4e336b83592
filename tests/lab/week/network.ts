/**
 * The simulated hosts of the soak test `npm run test:week`: two public servers, three shops behind NATs, and trucks
 * with slow uplinks behind NATs.
 */
import type { Lab, LabHost, LinkShape, Nat } from "meshwork/chaos";

const THIN: LinkShape = { delayMs: 300, lossPercent: 2, rateKbit: 128 };

export class Network {
  readonly servers: readonly [LabHost, LabHost];
  readonly shops: readonly Nat[];
  readonly trucks: readonly Nat[];
  /** Called when an uplink was cut or restored. */
  onCut: ((host: LabHost, isCut: boolean) => void) | undefined;
  readonly #lab: Lab;

  constructor(lab: Lab, trucks: number) {
    this.#lab = lab;
    this.servers = [lab.addHost(), lab.addHost()];
    this.shops = [lab.addNat("port-restricted"), lab.addNat("symmetric"), lab.addNat("full-cone")];
    this.trucks = Array.from({ length: trucks }, (_, index) => lab.addNat(index % 2 ? "symmetric" : "port-restricted"));
  }

  async thinOutLines(): Promise<void> {
    for (const { router } of this.trucks) await this.#lab.links.uplink(router, this.servers, THIN);
  }

  /** Cuts or restores the host's uplink, which all hosts behind the same NAT share. */
  async setCut(host: LabHost, cut: boolean): Promise<void> {
    const end = host.router ?? host;
    const trucks = this.trucks.map(({ router }) => router);
    const thin = trucks.includes(end) ? this.servers : this.servers.includes(end) ? trucks : [];
    const all = [...this.servers, ...this.#lab.nats.map(({ router }) => router)];
    await this.#lab.links.uplink(
      end,
      all.filter((other) => !thin.includes(other)),
      { cut },
    );
    await this.#lab.links.uplink(end, thin, { ...THIN, cut });
    this.onCut?.(host, cut);
  }
}
