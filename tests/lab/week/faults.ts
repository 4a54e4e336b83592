/**
 * The faults of the soak test in this directory. Each fault is injected, lasts for a while, and is then repaired as the
 * manual says.
 */
import { renameSync } from "node:fs";
import { sleep } from "../../kit/wait.mjs";
import type { Chain } from "./chain.js";
import { atLeastOnce } from "./judges.js";
import { retry } from "./retry.js";
import type { Site } from "./site.js";
import { idsInDatabase } from "./stores.js";
import type { Traffic } from "./traffic.js";

export interface Fault {
  readonly kind: string;
  readonly target: string;
  /**
   * The console must show a problem within this time after the fault begins. Undefined if the console need not notice
   * the fault.
   */
  readonly noticeMs?: number | undefined;
  strike(): unknown;
  repair(): unknown;
}

/** The console may take this long to notice each kind of fault. docs/soak.md gives the reasons. */
const NOTICE_MS = { member: 30_000, disk: 75_000, leafDisk: 90_000, archive: 135_000, leaf: 210_000, sink: 375_000 };
/**
 * One fault simulates a stolen till, which is revoked and then started again. This time is added to that fault's
 * duration, so that the till can start and try to connect even in a short test run.
 */
const THEFT_MS = 10_000;

export class Faults {
  readonly #chain: Chain;
  readonly #traffic: Traffic;

  constructor(chain: Chain, traffic: Traffic) {
    this.#chain = chain;
    this.#traffic = traffic;
  }

  #absence(kind: string, site: Site): Pick<Fault, "kind" | "target" | "noticeMs"> {
    return { kind, target: site.name, noticeMs: this.#chain.trucks.includes(site) ? NOTICE_MS.leaf : NOTICE_MS.member };
  }

  kill(site: Site): Fault {
    return { ...this.#absence("kill", site), strike: () => site.node.stop(), repair: () => site.start() };
  }

  freeze(site: Site): Fault {
    return {
      ...this.#absence("freeze", site),
      strike: () => site.node.signal("SIGSTOP"),
      repair: () => site.node.signal("SIGCONT"),
    };
  }

  cut(site: Site): Fault {
    const { network } = this.#chain.ground;
    return {
      ...this.#absence("cut uplink", site),
      strike: () => network.setCut(site.host, true),
      repair: () => network.setCut(site.host, false),
    };
  }

  fillDisk(site: Site): Fault {
    const noticeMs = this.#chain.trucks.includes(site) ? NOTICE_MS.leafDisk : NOTICE_MS.disk;
    return {
      kind: "full disk",
      target: site.name,
      noticeMs,
      strike: () => site.disk.fill(),
      repair: () => site.disk.free(),
    };
  }

  crashDatabase(): Fault {
    const { database } = this.#chain.ground.stores;
    return {
      kind: "kill",
      target: "PostgreSQL",
      noticeMs: NOTICE_MS.sink,
      strike: database.stop,
      repair: database.start,
    };
  }

  /**
   * Kills the S3 server that holds the archive, and restarts the depot's node. The restart makes the depot notice the
   * outage at once. Otherwise the depot would notice it only at its next upload.
   */
  crashBucket(): Fault {
    const { depot } = this.#chain;
    const { bucket } = this.#chain.ground.stores;
    return {
      kind: "kill",
      target: "S3 server",
      noticeMs: NOTICE_MS.archive,
      strike: async () => {
        await bucket.kill();
        await depot.node.stop("SIGTERM");
        await depot.start();
      },
      repair: () => bucket.start(),
    };
  }

  /** Makes the backup of a running node that `restore` uses. */
  async backUp(site: Site): Promise<void> {
    await site.mesh("backup", "backup.tar", "--node", site.dataDir);
  }

  restore(site: Site): Fault {
    const isTill = this.#chain.tills.includes(site);
    return {
      kind: "restored backup",
      target: site.name,
      noticeMs: isTill ? undefined : NOTICE_MS.member,
      strike: async () => {
        await (isTill ? this.#closeTill(site) : site.node.stop());
        renameSync(site.dataDir, `${site.dataDir}.before-restore`);
        await site.mesh("restore", "backup.tar", site.dataDir);
      },
      repair: async () => {
        if (isTill) this.#traffic.resume(site, "sales");
        await site.start();
        if (!isTill) await this.#keepersCaughtUp();
      },
    };
  }

  replaceKeeper(): Fault {
    const { depot, office } = this.#chain;
    return {
      ...this.#absence("replaced keeper", depot),
      strike: () => depot.node.stop(),
      repair: async () => {
        await this.#chain.replaceDepot();
        await retry(() => office.ask("sites", "retire", depot.name));
        await this.#keepersCaughtUp();
      },
    };
  }

  /** A till is stolen after closing time and revoked. The thief then starts it, and tries to sell. */
  revoke(till: Site): Fault {
    const chain = this.#chain;
    let crashes = 0;
    return {
      kind: "revoked till",
      target: till.name,
      strike: async () => {
        crashes = till.node.crashes.length;
        chain.tills = chain.tills.filter((other) => other !== till);
        await this.#closeTill(till);
        await chain.office.mesh("revoke", till.name, "--yes");
        till.node.start();
        this.#traffic.resume(till, "sales", "stolen");
        await sleep(THEFT_MS);
      },
      repair: async () => {
        await this.#traffic.pause(till);
        await till.node.stop("SIGTERM");
        // Do not count the till's exits during this fault as crashes, because a node may exit when it learns that it is
        // revoked.
        till.node.crashes.length = crashes;
      },
    };
  }

  /** Waits until neither keeper has sales to fetch. Otherwise the next fault could destroy the last copy of a sale. */
  async #keepersCaughtUp(): Promise<void> {
    const { office, keepers } = this.#chain;
    await retry(async () => {
      const output = await office.ask("topics", "sales");
      const caughtUp = output.match(/^shop\.office\.\w+ .* 0$/gm) ?? [];
      if (caughtUp.length < keepers.length) throw new Error(output);
    });
  }

  /**
   * Waits until all sales of a till are in the database, and then stops the till. Otherwise, a sale that exists only on
   * the till's disk would be lost when a fault takes that disk away.
   */
  async #closeTill(till: Site): Promise<void> {
    await this.#traffic.pause(till);
    const sales = this.#traffic.ledgers.sales.filter(({ key }) => key === till.name);
    await retry(async () => {
      const [problem] = atLeastOnce(sales, await idsInDatabase(this.#chain.ground.stores, "sales")).problems;
      if (problem !== undefined) throw new Error(problem);
    });
    await till.node.stop("SIGTERM");
  }
}
