/**
 * Signs and retries requests to S3. If S3 refuses a request, the client takes the bucket's region and the server's time
 * from the answer, and uses them for later signatures. It also reloads the file with the access key.
 */
import { createHash, subtle } from "node:crypto";
import type { Agent } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { inThreadPool, type MeshError } from "@meshwork/base";
import type { SecretFile } from "@meshwork/base/system";
import aws4 from "aws4";
import { type Answer, agentFor, exchange } from "./http-exchange.js";
import { type AccessKey, readKeyFile } from "./key-file.js";
import { archiveError } from "./opened-bucket.js";
import { inRegion, regionInHost, type S3Address } from "./s3-address.js";
import { type Failure, failureOfAnswer, failureOfError } from "./s3-failures.js";
import { parseError } from "./s3-xml.js";

export interface S3Settings {
  readonly address: S3Address;
  readonly keyFile: SecretFile;
  /** A request fails if no byte moves for this long. */
  readonly stallMs?: number;
  /**
   * The pause before the first retry is random, and at most this long. This maximum doubles with each further retry.
   */
  readonly backOffMs?: number;
}

export interface S3Request<T> {
  /** Names the request in messages, such as `listing shop/sales`. */
  readonly action: string;
  readonly method: "GET" | "PUT" | "DELETE";
  readonly path: string;
  readonly body?: Uint8Array;
  readonly maxBytes: number;
  /** Reads a successful answer. If it throws DecodeError, the request is repeated. */
  readonly read: (answer: Answer) => T;
  /**
   * Provides the request's result if the S3 server answers NoSuchKey, which means that the object does not exist.
   * Without this function, that answer fails the request.
   */
  readonly ifMissing?: () => T;
}

const ATTEMPTS = 5;
/**
 * If this machine's clock differs from the S3 server's by more than this, the client signs its requests with the
 * server's time. Amazon refuses a signature whose time is off by 15 minutes, and other servers may be stricter.
 */
const MAX_SKEW_MS = 60_000;
/** A slow core hashes a slice of this size in about 0.3 ms. */
const MD5_SLICE_BYTES = 128 * 1024;
const NO_BODY = new Uint8Array();

export class S3Client {
  readonly #settings: S3Settings & { readonly stallMs: number; readonly backOffMs: number };
  readonly #agent: Agent;
  #address: S3Address;
  #key: AccessKey;
  /** Why the key file could not be read at the last attempt. The client then still uses the key from before. */
  #keyFault: string | undefined;
  #skewMs = 0;

  constructor(settings: S3Settings, key: AccessKey) {
    this.#settings = { stallMs: 30_000, backOffMs: 250, ...settings };
    this.#address = settings.address;
    this.#agent = agentFor(settings.address.origin);
    this.#key = key;
  }

  /** Counts busy and idle connections. */
  get connections(): number {
    const { sockets, freeSockets } = this.#agent;
    return [...Object.values(sockets), ...Object.values(freeSockets)].flat().length;
  }

  async send<T>(request: S3Request<T>, signal: AbortSignal): Promise<T> {
    const headers = request.body === undefined ? {} : await headersOf(request.body);
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted();
      const outcome = await this.#attempt(request, headers, signal).catch(failureOfError);
      if ("result" in outcome) return outcome.result;
      if (!outcome.isTransient || attempt === ATTEMPTS)
        throw archiveError(`${request.action} in ${this.#address.url} failed: ${outcome.why}`, outcome.hint);
      await sleep(this.#settings.backOffMs * 2 ** (attempt - 1) * (0.5 + Math.random() / 2), undefined, { signal });
      // Reload the access key from its file before every retry, even after a network error. The S3 server may refuse an
      // outdated key by closing the connection during an upload, which looks like a network error.
      this.#reloadKey();
    }
  }

  close(): void {
    this.#agent.destroy();
  }

  async #attempt<T>(
    request: S3Request<T>,
    given: Record<string, string>,
    signal: AbortSignal,
  ): Promise<{ result: T } | Failure> {
    const { method, body = NO_BODY, maxBytes } = request;
    const { origin, region } = this.#address;
    const signedWith = this.#signingState();
    const date = new Date(Date.now() + this.#skewMs).toISOString().replace(/[:-]|\.\d+/g, "");
    const unsigned = { region, method, host: new URL(origin).host, path: request.path };
    const { path, headers } = aws4.sign(
      { service: "s3", ...unsigned, headers: { ...given, "x-amz-date": date } },
      this.#key,
    );
    const { stallMs } = this.#settings;
    const answer = await exchange(origin, {
      agent: this.#agent,
      method,
      path,
      headers,
      body,
      maxBytes,
      stallMs,
      signal,
    });
    const { status } = answer;
    if (status === 200 || (status === 204 && method !== "GET")) return { result: request.read(answer) };
    const fields = parseError(answer.body.toString());
    if (status === 404 && fields.get("Code") === "NoSuchKey" && request.ifMissing)
      return { result: request.ifMissing() };
    if (status < 404) this.#learn(answer, fields);
    const failure = failureOfAnswer(status, fields);
    if (signedWith !== this.#signingState()) return { ...failure, isTransient: true };
    return status === 401 || status === 403 || fields.get("Code") === "ExpiredToken"
      ? { ...failure, hint: this.#hintForRefusal(failure.hint) }
      : failure;
  }

  #hintForRefusal(hint = "check the key"): string {
    if (this.#keyFault !== undefined) return `the request was signed with the earlier key, because ${this.#keyFault}`;
    return this.#settings.keyFile.hintForRefusal(hint);
  }

  #signingState(): string {
    return JSON.stringify([this.#address, this.#key, this.#skewMs]);
  }

  #learn({ headers }: Answer, fields: ReadonlyMap<string, string>): void {
    const region = headers["x-amz-bucket-region"] ?? fields.get("Region") ?? regionInHost(fields.get("Endpoint") ?? "");
    if (typeof region === "string") this.#address = inRegion(this.#address, region);
    const skewMs = Date.parse(fields.get("ServerTime") ?? headers.date ?? "") - Date.now();
    if (Math.abs(skewMs - this.#skewMs) > MAX_SKEW_MS) this.#skewMs = skewMs;
    this.#reloadKey();
  }

  #reloadKey(): void {
    try {
      this.#key = readKeyFile(this.#settings.keyFile);
      this.#keyFault = undefined;
    } catch (error) {
      // Keep the last valid access key, because another process may be replacing the key file right now. If the S3
      // server refuses that key, the caller reports the refusal.
      this.#keyFault = (error as MeshError).detail;
    }
  }
}

/**
 * Builds the headers of an upload, including the MD5 sum that S3 Object Lock requires. The thread pool computes the
 * SHA-256 sum. It cannot compute MD5, so this thread does that in slices, and handles appends in the pauses between them.
 */
async function headersOf(body: Uint8Array): Promise<Record<string, string>> {
  const sha256 = await inThreadPool(() => subtle.digest("SHA-256", body as Uint8Array<ArrayBuffer>));
  const md5 = createHash("md5");
  for (let at = 0; at < body.length; at += MD5_SLICE_BYTES) {
    if (at > 0) await sleep(1);
    md5.update(body.subarray(at, at + MD5_SLICE_BYTES));
  }
  return {
    "content-type": "application/octet-stream",
    "content-length": String(body.length),
    "content-md5": md5.digest("base64"),
    "x-amz-content-sha256": Buffer.from(sha256).toString("hex"),
  };
}
