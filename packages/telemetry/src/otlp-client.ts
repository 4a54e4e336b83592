/**
 * Sends OTLP/HTTP requests in protobuf to one URL of a collector.
 *
 * OpenTelemetry's own exporters (version 0.223) are not used, because they do not report the collector's `Retry-After`
 * to their caller. Also, their timeout detects only idle sockets. This client aborts a request at its deadline, even if
 * the collector keeps sending one byte a second. A `CollectorRoute` owns the client. The client does not limit the
 * number of requests, because they come from a bounded queue of telemetry. `close` aborts them all.
 */
import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import { outgoingAgent, outgoingRequest } from "@meshwork/base/system";
import { context } from "@opentelemetry/api";
import { suppressTracing } from "@opentelemetry/core";
import { publicUrl } from "./public-url.js";

/** The HTTP statuses after which the OTLP specification allows a retry. */
const RETRYABLE_STATUSES = new Set([429, 502, 503, 504]);
/** A longer `Retry-After` is capped at this value. */
const MAX_RETRY_AFTER_MS = 3_600_000;
/** The most bytes that are kept of a collector's answer. A normal answer has only a few bytes. */
const MAX_ANSWER_BYTES = 64 * 1024;

export type OtlpOutcome =
  | { readonly kind: "accepted"; readonly answer: Uint8Array }
  /** The collector has refused the request for good, so a retry would fail too. */
  | { readonly kind: "refused"; readonly error: Error; readonly status?: number }
  /** The collector did not answer, or is busy. `retryAfterMs` is the pause that it asked for. */
  | {
      readonly kind: "unavailable";
      readonly error: Error;
      readonly status?: number;
      readonly retryAfterMs: number | undefined;
    };

export interface OtlpTarget {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>> | undefined;
  readonly timeoutMs: number;
}

export class OtlpClient {
  readonly #target: OtlpTarget;
  readonly #requests = new Set<ClientRequest>();
  #agent: Agent | undefined;
  #closed = false;

  constructor(target: OtlpTarget) {
    this.#target = target;
  }

  /** Sends one export request. The promise never rejects, because failures are returned as outcomes. */
  async post(body: Uint8Array): Promise<OtlpOutcome> {
    const { url, headers } = this.#target;
    if (this.#closed) return unavailable(new Error("the sink is closed"));
    this.#agent ??= outgoingAgent(url, { keepAlive: true, maxFreeSockets: 1 });
    const options = {
      method: "POST",
      agent: this.#agent,
      headers: {
        "user-agent": "meshwork-OTLP-Exporter-JavaScript",
        ...headers,
        "content-type": "application/x-protobuf",
        "content-length": body.length,
      },
    };
    try {
      // Suppress tracing. Otherwise an instrumented program would record a span for each export, and then export that
      // span too.
      const request = context.with(suppressTracing(context.active()), () => outgoingRequest(url, options));
      return await this.#exchange(request, body);
    } catch (error) {
      return { kind: "refused", error: error as Error }; // `request` throws if a header is invalid
    }
  }

  /** Ends all requests and connections. Later requests resolve with the outcome `unavailable`. */
  close(): void {
    this.#closed = true;
    for (const request of this.#requests) request.destroy(new Error("the sink is closed"));
    this.#agent?.destroy();
  }

  #exchange(request: ClientRequest, body: Uint8Array): Promise<OtlpOutcome> {
    const { timeoutMs } = this.#target;
    this.#requests.add(request);
    return new Promise<OtlpOutcome>((resolve) => {
      const deadline = setTimeout(() => request.destroy(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
      deadline.unref();
      const finish = (outcome: OtlpOutcome) => {
        clearTimeout(deadline);
        this.#requests.delete(request);
        resolve(outcome);
      };
      const fail = (error: Error) => finish(unavailable(error));
      request.on("error", fail);
      request.on("response", (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on("error", fail);
        response.on("data", (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes <= MAX_ANSWER_BYTES) chunks.push(chunk);
        });
        response.on("end", () => finish(outcomeOf(response, Buffer.concat(chunks), this.#target.url)));
      });
      request.end(body);
    });
  }
}

function outcomeOf({ statusCode: status = 0, headers }: IncomingMessage, answer: Uint8Array, url: string): OtlpOutcome {
  // An HTML answer means that the URL is not a collector's. Web servers often answer unknown paths with a page and
  // status 200.
  const isPage = /^text\/html/i.test(headers["content-type"] ?? "");
  if (status >= 200 && status < 300 && !isPage) return { kind: "accepted", answer };
  const what = isPage && status < 300 ? "a web page" : `${status}${redirection(headers.location, url)}`;
  const error = new Error(`the collector answered ${what}`);
  if (!RETRYABLE_STATUSES.has(status)) return { kind: "refused", error, status };
  return { ...unavailable(error, retryAfterMs(headers["retry-after"], Date.now())), status };
}

/**
 * Describes the target of a redirect for the error message. Redirects are not followed, because the request's headers
 * may contain an API key that must not reach another server.
 */
function redirection(location: string | undefined, url: string): string {
  return location === undefined || !URL.canParse(location, url)
    ? ""
    : ` and names ${publicUrl(new URL(location, url).href)}`;
}

function unavailable(error: Error, retryAfter?: number): OtlpOutcome & { readonly kind: "unavailable" } {
  return { kind: "unavailable", error, retryAfterMs: retryAfter };
}

/**
 * Parses a `Retry-After` header, which holds seconds or an HTTP date. Returns undefined if the header is missing, is
 * malformed or asks for no pause.
 */
export function retryAfterMs(header: string | undefined, nowMs: number): number | undefined {
  if (header === undefined) return undefined;
  // Check the suffix first, because `Date.parse` would also accept a string such as "-5" as a date.
  const untilMs = header.endsWith(" GMT") ? Date.parse(header) : Number.NaN;
  const pauseMs = /^\d+$/.test(header) ? Number(header) * 1_000 : untilMs - nowMs;
  return pauseMs > 0 ? Math.min(pauseMs, MAX_RETRY_AFTER_MS) : undefined;
}
