/**
 * Enforces the limits of tenants, which are linked meshes that store their topics at this keeper. Each tenant has its
 * own limit of concurrent writes, so that a busy tenant does not delay other tenants.
 *
 * `Topics` owns this class. There are at most 16 links, and each tenant may run `MAX_RUNNING` writes at a time. Further
 * writes wait.
 */

import { MeshError, Semaphore, sleep, unlessAborted } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { KeepLimits } from "../../api/types.js";
import type { EventsHost } from "../../host.js";
import { realmOf, tenantOf } from "../../topic-keys.js";
import type { TopicFolders } from "../storage/topic-folders.js";
import type { TopicRealms } from "./realms.js";

const MAX_RUNNING = 4;
const MAX_TOPICS = 100;

export interface TenantsOptions {
  readonly host: Pick<EventsHost, "clock">;
  readonly realms: Pick<TopicRealms, "ownerOf">;
  readonly folders: Pick<TopicFolders, "keysIn" | "checkOwner">;
}

interface Tenant {
  readonly topics: Set<string>;
  readonly running: Semaphore;
  readonly rate: RateLimit;
}

export class Tenants {
  readonly #options: TenantsOptions;
  /** Maps each realm to its tenant. */
  readonly #tenants = new Map<string, Promise<Tenant>>();

  constructor(options: TenantsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#tenants.size;
  }

  /**
   * Throws if the topic's tenant is no longer linked, or if the tenant's folder belongs to an earlier mesh of the same
   * name. Does nothing for topics without a tenant.
   */
  check(key: string): void {
    if (tenantOf(key) === undefined) return;
    const { realms, folders } = this.#options;
    if (realms.ownerOf(key) === undefined)
      throw new MeshError("MESH_E_REFUSED", `there is no link with ${tenantOf(key)}`);
    folders.checkOwner(key, "MESH_E_REFUSED");
  }

  /**
   * Counts a topic against its tenant's limit of topics. Call this before the topic's first event is stored. Rejects if
   * a new topic would exceed that limit.
   */
  async add(key: string, { topics: maxTopics = MAX_TOPICS }: KeepLimits): Promise<void> {
    if (tenantOf(key) === undefined) return;
    const { topics } = await this.#of(realmOf(key));
    if (!topics.has(key) && topics.size >= maxTopics) {
      throw new MeshError("MESH_E_REFUSED", `${tenantOf(key)} has ${topics.size} topics here, at most ${maxTopics}`);
    }
    topics.add(key);
  }

  /** Runs `work`, which stores `events` events, as soon as the tenant's rate limit and concurrency limit allow. */
  async run<T>(
    key: string,
    events: number,
    { eventsPerSecond }: KeepLimits,
    work: () => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const { rate, running } = await this.#of(realmOf(key));
    const refund = eventsPerSecond && (await rate.enter(events, eventsPerSecond, signal));
    const turn = running.acquire();
    // This write may have to wait for the tenant's other writes. Stop waiting if the stream that delivered its events
    // ends. Their memory is charged to a pool only while that stream is open, so no limit would cover them afterwards.
    if (turn !== undefined)
      await unlessAborted(turn, signal).catch((error) => {
        void turn.then(() => running.release());
        if (refund) refund();
        throw error;
      });
    try {
      return await work();
    } catch (error) {
      if (refund) refund();
      throw error;
    } finally {
      running.release();
    }
  }

  #of(realm: string): Promise<Tenant> {
    const known = this.#tenants.get(realm);
    if (known !== undefined) return known;
    const { host, folders } = this.#options;
    const tenant = folders.keysIn(realm).then((keys) => {
      return { topics: new Set(keys), running: new Semaphore(MAX_RUNNING), rate: new RateLimit(host.clock) };
    });
    this.#tenants.set(realm, tenant);
    tenant.catch(() => this.#tenants.delete(realm));
    return tenant;
  }
}

/** The size of a burst. After a pause, a tenant may send this many milliseconds' worth of events at once. */
const BURST_MS = 1_000;

/**
 * Limits the rate of events, and admits batches in the order of their arrival. A batch does not count against the rate
 * if its stream ends while it waits, or if it cannot be stored.
 *
 * `Tenants` has one instance for each tenant. The number of open streams limits how many batches can wait.
 */
class RateLimit {
  readonly #clock: Clock;
  /** The time from which the rate limit allows further events. */
  #freeAtMs = Number.NEGATIVE_INFINITY;
  #last: Promise<void> = Promise.resolve();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Resolves when the rate limit allows the events to be stored. If storing fails, call the returned function, so that
   * the events do not count against the rate.
   */
  async enter(events: number, eventsPerSecond: number, signal: AbortSignal): Promise<() => void> {
    const before = this.#last;
    let leave = () => {};
    this.#last = new Promise((resolve) => {
      leave = resolve;
    });
    try {
      await unlessAborted(before, signal);
      const costMs = (1_000 * events) / eventsPerSecond;
      const nowMs = this.#clock.nowMs();
      const freeAtMs = Math.max(this.#freeAtMs, nowMs - BURST_MS) + costMs;
      if (freeAtMs > nowMs) {
        await sleep(this.#clock, freeAtMs - nowMs, signal);
        signal.throwIfAborted();
      }
      this.#freeAtMs = freeAtMs;
      return () => {
        this.#freeAtMs -= costMs;
      };
    } finally {
      // Let the next batch proceed only after all earlier batches, even if this batch was aborted while it waited for
      // them.
      void before.then(leave);
    }
  }
}
