/**
 * Discovers nodes through DNS. Nodes publish their addresses over HTTP to a pkarr server, which serves them as the TXT
 * records of `_iroh.<id>.<domain>`. This class only reads these records. DNS answers are unsigned. A forged answer
 * causes only a failed connection, because the peer at the wrong address lacks the private key of the wanted node.
 *
 * `NodeDiscovery` owns this object. `close` cancels all queries.
 */
import { Resolver } from "node:dns/promises";
import { zBase32Id } from "./base32.js";
import { type Discovery, type Reach, reachOf } from "./discovery.js";

const QUERY_MS = 1_000;
const TRIES = 3;
const UNKNOWN = ["ENOTFOUND", "ENODATA"];

export class DnsDiscovery implements Discovery {
  readonly republishMs = undefined;
  readonly #domain: string;
  readonly #resolver = new Resolver({ timeout: QUERY_MS, tries: TRIES });
  #queries = 0;
  #closed = false;

  /** `server` is a DNS server as `ip:port`. By default, the system's servers are used. */
  constructor(domain: string, server?: string) {
    this.#domain = domain;
    if (server !== undefined) this.#resolver.setServers([server]);
  }

  async publish(): Promise<void> {}

  async lookUp(id: string, signal: AbortSignal): Promise<Reach | undefined> {
    if (signal.aborted || this.#closed) return undefined;
    this.#queries++;
    const aborted = new Promise<undefined>((resolve) => {
      signal.addEventListener("abort", () => resolve(undefined), { once: true });
    });
    const query = this.#query(id).finally(() => {
      this.#queries--;
    });
    // Avoid an unhandled rejection if the query fails after the caller has aborted.
    query.catch(() => {});
    return Promise.race([query, aborted]);
  }

  sizes(): Readonly<Record<string, number>> {
    return { dnsQueries: this.#queries };
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#resolver.cancel();
  }

  async #query(id: string): Promise<Reach | undefined> {
    try {
      const records = await this.#resolver.resolveTxt(`_iroh.${zBase32Id(id)}.${this.#domain}`);
      return reachOf(records.map((strings) => strings.join("")));
    } catch (error) {
      if (this.#closed || UNKNOWN.includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
      throw error;
    }
  }
}
