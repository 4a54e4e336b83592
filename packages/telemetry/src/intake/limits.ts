/**
 * Limits for the content of one OTLP request. The HTTP layer limits the size of the request's body, but a small body
 * can need much more memory once decoded. An empty protobuf message takes two bytes on the wire and about sixty in
 * memory.
 */

/**
 * The default limits for one OTLP request. For comparison, meshwork's own exporters send at most 512 spans with 64
 * attributes and 32 events each. In other programs, the OpenTelemetry SDK allows 128 attributes and 128 events by
 * default.
 */
export const DEFAULT_INTAKE_LIMITS = {
  maxResources: 1_000,
  maxSpans: 20_000,
  maxPoints: 50_000,
  /**
   * The maximum number of attributes of a span, span event, data point or resource. It also limits the entries of each
   * map or array in an attribute's value.
   */
  maxAttributes: 256,
  maxEvents: 256,
  maxBuckets: 512,
  /** The maximum nesting depth of arrays and maps in an attribute's value. */
  maxDepth: 8,
};

export type IntakeLimits = Readonly<typeof DEFAULT_INTAKE_LIMITS>;

/** Throws a RejectedPartError if `count` is above `limit`. */
export function checkLimit(count: number, limit: number, what: string): void {
  if (count > limit) throw new RejectedPartError(`more than ${limit} ${what}`);
}

/**
 * Thrown if an OTLP request is invalid. The decoders in this folder throw no other error, and the HTTP layer answers it
 * with status 400.
 */
export class IntakeError extends Error {
  constructor(message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "IntakeError";
  }
}

/** Thrown if one part of a well-formed request, such as a span, is invalid. The other parts can still be accepted. */
export class RejectedPartError extends IntakeError {}

/** Called for each invalid part of a request, such as a span, that the decoder skips. */
export type OnRejected = (error: RejectedPartError) => void;

/** The decoders' default `OnRejected`. It rethrows the error, so that one invalid part fails the whole request. */
export const rejectWhole: OnRejected = (error) => {
  throw error;
};

/** Runs a decoder. Any error that is not already an IntakeError is wrapped in one. */
export function decoding<T>(what: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof IntakeError) throw error;
    throw new IntakeError(`malformed ${what}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}
