/** What the parts of one client share: requests, loops, problems and the page's callbacks. `stop` ends them all. */
import type { ClientOptions } from "./api.js";
import { messageOf } from "./errors.js";
import { checksumOf } from "./journal.js";

export const REQUEST_MS = 10_000;
/** A large request gets more time, so that it also passes a slow network. */
const CHARS_PER_MS = 10;

interface Request {
  readonly headers?: Readonly<Record<string, string>>;
  readonly limitMs?: number;
}

export class Session {
  readonly options: ClientOptions;
  isStopped = false;
  /** The last failure of each activity. The activity's next success removes it. */
  readonly #problems = new Map<unknown, string>();
  /** Each running request and each pause has a function here that ends it. */
  readonly #running = new Set<() => void>();
  #changeTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: ClientOptions) {
    this.options = options;
  }

  get #token(): string {
    const { token } = this.options;
    return typeof token === "string" ? token : token();
  }

  /** Tells tokens apart without revealing them. It is undefined while the page has no token. */
  get tokenChecksum(): string | undefined {
    try {
      return checksumOf(this.#token);
    } catch {
      return undefined;
    }
  }

  get problem(): string | undefined {
    return [...new Set(this.#problems.values())].join("; ") || undefined;
  }

  /** Without an error, this ends the activity's problem. */
  setProblem(activity: unknown, error?: unknown): void {
    const before = this.problem;
    if (error === undefined) this.#problems.delete(activity);
    else this.#problems.set(activity, messageOf(error));
    if (this.problem !== before) this.changed();
  }

  /** Calls `onChange` soon, once for a burst of changes. */
  changed(): void {
    if (this.isStopped) return;
    this.#changeTimer ??= setTimeout(() => {
      this.#changeTimer = undefined;
      void this.guard(() => this.options.onChange?.());
    }, 20);
  }

  /** Runs the page's code, whose errors must not stop the client. */
  async guard(work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      await (async () => (this.options.onError ?? console.error)(error as Error))().catch(console.error);
    }
  }

  /** Returns a successful response. An error has the response's `status`, and the node's `code`. */
  async open(path: string, body: string, signal: AbortSignal, more: Request["headers"] = {}): Promise<Response> {
    const { url } = this.options;
    const authorization = `Bearer ${this.#token}`;
    const headers = { authorization, "content-type": "application/json", ...more };
    const init = { method: "POST", body, signal, headers, redirect: "error" } as const;
    const response = await fetch(url.replace(/\/$/, "") + path, init).catch(() => Promise.reject(this.unreachable()));
    if (response.ok) return response;
    const { status } = response;
    const { code, message = `${url} answers with status ${status}` } = Object(await response.json().catch(() => {}));
    throw Object.assign(new Error(message), { code, status });
  }

  /** Returns the node's answer. A captive portal also answers with 200, so `isOfNode` has to recognise the answer. */
  async ask<Answer>(
    path: string,
    body: string,
    isOfNode: (answer: Partial<Answer>) => boolean,
    { headers, limitMs = REQUEST_MS }: Request = {},
  ): Promise<Answer> {
    const request = new AbortController();
    const end = this.after(limitMs + body.length / CHARS_PER_MS, () => request.abort());
    try {
      const response = await this.open(path, body, request.signal, headers);
      const answer = Object(await response.json().catch(() => {}));
      if (isOfNode(answer)) return answer;
      throw this.unreachable();
    } finally {
      end();
    }
  }

  unreachable(): Error {
    return new Error(`the node at ${this.options.url} cannot be reached`);
  }

  /** Calls `onEnd` after the time, when the client stops, or when the returned function is called. */
  after(ms: number, onEnd: () => void): () => void {
    const end = (): void => {
      clearTimeout(timer);
      if (this.#running.delete(end)) onEnd();
    };
    const timer = setTimeout(end, ms);
    this.#running.add(end);
    if (this.isStopped) end();
    return end;
  }

  /** Repeats `work`, which returns the pause until its next run. The returned function cuts that pause short. */
  repeat(work: () => Promise<number>): () => void {
    let isWanted = false;
    let endPause: (() => void) | undefined;
    queueMicrotask(async () => {
      for (let failures = 0; !this.isStopped; ) {
        isWanted = false;
        let pauseMs: number;
        try {
          pauseMs = await work();
          failures = 0;
          this.setProblem(work);
        } catch (error) {
          pauseMs = Math.min(++failures, 4) * 500;
          if (!this.isStopped) this.setProblem(work, error);
        }
        if (isWanted) continue;
        await new Promise<void>((resolve) => {
          endPause = this.after(pauseMs * (0.75 + Math.random() / 4), resolve);
        });
      }
    });
    return () => {
      isWanted = true;
      endPause?.();
    };
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.#changeTimer);
    for (const end of this.#running) end();
  }
}
