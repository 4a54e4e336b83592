/**
 * Records a node's boot as one trace: a root span `mesh.node.ready` with one child span for each step.
 *
 * If a step takes longer than `stalledAfterMs`:
 * 1. Its span and the root span end with the error `stalled`, and both are exported at once. The trace of a hanging
 *    node thus shows how far the boot got.
 * 2. The step itself continues.
 * 3. Two new spans with the attribute `mesh.boot.late` measure the remaining time of the step and of the boot. If the
 *    node never becomes ready, these spans never end and are not exported.
 *
 * The node's boot code owns the trace. The trace ends when `ready` or `fail` is called, or when a step throws.
 */
import {
  type Attributes,
  type Context,
  context,
  ROOT_CONTEXT,
  type Span,
  SpanStatusCode,
  trace,
} from "@opentelemetry/api";
import { markFailed, type Telemetry } from "./create.js";
import { ATTR, SPAN } from "./vocabulary.js";

/** A boot step is reported as stalled if it takes longer than this. */
export const BOOT_STALLED_AFTER_MS = 5_000;
const FLUSH_TIMEOUT_MS = 2_000;
const STALLED = "stalled";

export interface BootTraceOptions {
  readonly telemetry: Pick<Telemetry, "startSpan" | "flush">;
  /** Attributes for the root span and for all steps. */
  readonly attributes?: Attributes;
  readonly stalledAfterMs?: number;
  /** Called once for each stalled step, so that the node can log it. */
  readonly onStalled?: (step: string) => void;
  /** Runs `run` after `delayMs`, unless the returned function is called first. The default timer keeps the process alive. */
  readonly setTimer?: (run: () => void, delayMs: number) => () => void;
}

/** The handle through which a running boot step changes the attributes and the name of its span. */
export interface BootStep {
  setAttributes(attributes: Attributes): void;
  /** Renames the step. Use it if the name depends on the result, such as `identity_loaded` or `identity_minted`. */
  rename(name: string): void;
}

export class BootTrace {
  readonly #options: BootTraceOptions;
  readonly #root: Span;
  readonly #context: Context;
  /** The attributes of the root span, which each new boot step also gets. `setAttributes` adds to them. */
  #attributes: Attributes;
  #lateRoot: Span | undefined;
  #over = false;

  /** Starts the root span. */
  constructor(options: BootTraceOptions) {
    this.#options = options;
    this.#attributes = { ...options.attributes };
    this.#root = options.telemetry.startSpan(
      SPAN.nodeReady,
      { root: true, attributes: this.#attributes },
      ROOT_CONTEXT,
    );
    this.#context = trace.setSpan(ROOT_CONTEXT, this.#root);
  }

  get traceId(): string {
    return this.#root.spanContext().traceId;
  }

  /**
   * Adds attributes to the boot trace's root span and to the spans of all later steps. Use it for facts that the node
   * learns during its boot, such as its name, id and address.
   */
  setAttributes(attributes: Attributes): void {
    this.#attributes = { ...this.#attributes, ...attributes };
    this.#rootNow.setAttributes(attributes);
  }

  /**
   * Runs `work` as one step of the boot. The step gets its own span, which is the active span during the call.
   * @throws what `work` throws. The step's span and the trace's root span are then marked as failed and exported, and
   * the trace ends.
   */
  async step<T>(name: string, attributes: Attributes, work: (step: BootStep) => Promise<T> | T): Promise<T> {
    if (this.#over) throw new Error(`boot step ${name} started after the end of the boot`);
    let stepName = name;
    let stepAttributes: Attributes = { ...this.#attributes, ...attributes };
    const start = (late: boolean) =>
      this.#options.telemetry.startSpan(
        stepName,
        { attributes: late ? { ...stepAttributes, [ATTR.bootLate]: true } : stepAttributes },
        this.#context,
      );
    let span = start(false);
    const cancel = (this.#options.setTimer ?? setTimer)(() => {
      endStalled(span);
      this.#stall(stepName);
      span = start(true);
    }, this.#options.stalledAfterMs ?? BOOT_STALLED_AFTER_MS);
    const step: BootStep = {
      setAttributes: (more) => {
        stepAttributes = { ...stepAttributes, ...more };
        span.setAttributes(more);
      },
      rename: (newName) => {
        stepName = newName;
        span.updateName(newName);
      },
    };
    try {
      const result = await context.with(trace.setSpan(this.#context, span), work, undefined, step);
      span.end();
      return result;
    } catch (error) {
      markFailed(span, error);
      span.end();
      this.#fail(error, stepName);
      throw error;
    } finally {
      cancel();
    }
  }

  /** Ends the root span. Call this when the node is ready. */
  ready(): void {
    if (this.#over) return;
    this.#over = true;
    this.#rootNow.end();
  }

  /**
   * Ends the boot trace's root span with an error, and exports the trace. Call this if the boot failed between two
   * steps or was abandoned.
   */
  fail(error: unknown): void {
    this.#fail(error, undefined);
  }

  get #rootNow(): Span {
    return this.#lateRoot ?? this.#root;
  }

  #stall(stepName: string): void {
    this.#options.onStalled?.(stepName);
    if (this.#over || this.#lateRoot) {
      this.#send();
      return;
    }
    this.#root.setAttribute(ATTR.bootStalledStep, stepName);
    endStalled(this.#root);
    this.#send();
    const attributes = { ...this.#attributes, [ATTR.bootLate]: true };
    this.#lateRoot = this.#options.telemetry.startSpan(SPAN.nodeReady, { attributes }, this.#context);
  }

  #fail(error: unknown, stepName: string | undefined): void {
    if (this.#over) return;
    this.#over = true;
    const root = this.#rootNow;
    if (stepName !== undefined) root.setAttribute(ATTR.bootFailedStep, stepName);
    markFailed(root, error);
    root.end();
    this.#send();
  }

  /** Exports the spans without waiting, because a slow collector must not delay the boot or its error. */
  #send(): void {
    void this.#options.telemetry.flush(FLUSH_TIMEOUT_MS);
  }
}

function endStalled(span: Span): void {
  span.setAttribute(ATTR.bootStalled, true);
  span.setStatus({ code: SpanStatusCode.ERROR, message: STALLED });
  span.end();
}

function setTimer(run: () => void, delayMs: number): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}
