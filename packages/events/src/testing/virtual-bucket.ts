/**
 * A simulated archive bucket that runs on virtual time. Each request takes effect atomically, at some moment between
 * the call and the reply.
 */

import { MeshError } from "@meshwork/base";
import type { VirtualClock } from "@meshwork/log/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { Bucket, ListedObject, Listing } from "../archive/bucket.js";
import type { VirtualProcess } from "./virtual-process.js";

/** An unanswered request fails after this time, as with a real S3 client. */
const TIMEOUT_MS = 60_000;

type Method = "put" | "get" | "list" | "delete";

export interface StoredObject {
  readonly body: Uint8Array;
  readonly storedAtMs: number;
}

/** Describes a fault to inject into one upload. */
export interface UploadFault {
  /**
   * The object appears in the bucket after this time, even if the uploading process has ended. With `Infinity`, it
   * never appears.
   */
  readonly landsAfterMs?: number;
  /** The request gets no answer, and fails after a minute. */
  readonly hangs?: boolean;
  /** The request fails immediately, although the object is stored. */
  readonly fails?: boolean;
  /** The bucket stores the object with a wrong byte, and reports success. */
  readonly isDamaged?: boolean;
}

export class VirtualBucket {
  /** Holds the objects by their paths, such as `shop/sales/NAME`. A test may change the map. */
  readonly objects: Map<string, StoredObject>;
  /** These counts include the requests that have failed. */
  readonly requests: Record<Method, number> = { put: 0, get: 0, list: 0, delete: 0 };
  uploadedBytes = 0;
  downloadedBytes = 0;
  /** The range of the one-way latency between a node and the bucket. */
  delayMs: readonly [number, number] = [5, 45];
  /**
   * Simulates an outage. With `refuses`, each request fails at once. With `silent`, each request fails after a minute.
   */
  outage: "refuses" | "silent" | undefined;
  /** The bucket refuses this method, as if the access key lacked the permission. */
  forbidden: Method | undefined;
  /** The bucket's clock is ahead by this time. */
  clockErrorMs = 0;
  faultOfUpload: ((path: string) => UploadFault | undefined) | undefined;
  onChange: ((change: "stored" | "deleted", path: string, object: StoredObject) => void) | undefined;
  readonly #clock: VirtualClock;
  readonly #random: Random;
  readonly #wallMs: () => number;

  constructor(clock: VirtualClock, random: Random, wallMs: () => number, objects = new Map<string, StoredObject>()) {
    this.objects = objects;
    this.#clock = clock;
    this.#random = random;
    this.#wallMs = () => wallMs() + this.clockErrorMs;
  }

  get requestCount(): number {
    return Object.values(this.requests).reduce((sum, count) => sum + count);
  }

  /** Returns the sorted names of the objects directly in a folder, without a request. */
  namesIn(folder: string): string[] {
    const paths = [...this.objects.keys()].filter((path) => path.startsWith(`${folder}/`));
    const names = paths.map((path) => path.slice(folder.length + 1));
    return names.filter((name) => !name.includes("/")).sort();
  }

  /** Changes one byte of a stored object. */
  damage(path: string): void {
    const { body } = this.objects.get(path)!;
    body[this.#random.int(body.length)]! ^= 0xff;
  }

  /**
   * Returns the bucket as one process sees it. Each pending request counts as a timer of that process, so a request
   * that outlives `close` shows up as a leak.
   */
  clientOf(life: VirtualProcess): Bucket {
    return {
      url: "virtual://bucket",
      put: (folder, name, body, signal) => this.#put(life, `${folder}/${name}`, Buffer.from(body), signal),
      get: (folder, name, signal) => this.#request(life, "get", signal, () => this.#get(`${folder}/${name}`)),
      list: (folder, after, signal) => this.#request(life, "list", signal, () => this.#list(folder, after)),
      delete: (folder, name, signal) => this.#request(life, "delete", signal, () => this.#delete(`${folder}/${name}`)),
    };
  }

  #put(life: VirtualProcess, path: string, body: Uint8Array, signal: AbortSignal): Promise<void> {
    const fault = this.faultOfUpload?.(path);
    const store = () => {
      const object = { body, storedAtMs: this.#wallMs() };
      this.objects.set(path, object);
      if (fault?.isDamaged) this.damage(path);
      this.onChange?.("stored", path, object);
    };
    this.uploadedBytes += body.length;
    return this.#request(life, "put", signal, store, fault);
  }

  #get(path: string): Uint8Array | undefined {
    const body = this.objects.get(path)?.body;
    this.downloadedBytes += body?.length ?? 0;
    return body && Buffer.from(body);
  }

  #list(folder: string, after: string): Listing {
    const listed = (name: string): ListedObject => {
      const { body, storedAtMs } = this.objects.get(`${folder}/${name}`)!;
      return { name, bytes: body.length, storedAtMs };
    };
    const names = this.namesIn(folder).filter((name) => name > after);
    return { objects: names.map(listed), nowMs: this.#wallMs() };
  }

  #delete(path: string): void {
    const object = this.objects.get(path);
    if (this.objects.delete(path)) this.onChange?.("deleted", path, object!);
  }

  #request<T>(
    life: VirtualProcess,
    method: Method,
    signal: AbortSignal,
    act: () => T,
    fault?: UploadFault,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!life.isAlive) return;
      signal.throwIfAborted();
      this.requests[method]++;
      const end = (settle: () => void) => {
        cancelTimeout();
        signal.removeEventListener("abort", onAbort);
        settle();
      };
      const fail = (why: string) => end(() => reject(new MeshError("MESH_E_ARCHIVE", `the virtual bucket ${why}`)));
      const onAbort = () => end(() => reject(signal.reason));
      const cancelTimeout = life.clock.after(TIMEOUT_MS, () => fail("does not answer"));
      signal.addEventListener("abort", onAbort);
      const delayMs = () => this.#random.intBetween(...this.delayMs);
      if (method === this.forbidden) return void life.after(delayMs(), () => fail(`forbids ${method}`));
      if (this.outage === "refuses" || fault?.fails) life.after(delayMs(), () => fail("refuses the request"));
      if (this.outage !== undefined || fault?.landsAfterMs === Number.POSITIVE_INFINITY) return;
      this.#clock.after(fault?.landsAfterMs ?? delayMs(), () => {
        const result = act();
        if (!fault?.hangs && !fault?.fails) life.after(delayMs(), () => end(() => resolve(result)));
      });
    });
  }
}
