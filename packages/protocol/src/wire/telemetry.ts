/**
 * The frames of telemetry streams, whose first byte is 0x05. Each stream carries one batch of telemetry and one answer.
 *
 * A batch has three parts:
 * - its kind (u8): 1 traces, 2 metrics;
 * - the hops so far (u8): 0 from the node that made it, 1 from a node that forwards it;
 * - an OTLP export request in protobuf, which is not decoded here.
 *
 * An answer is one byte: 1 accepted, 2 retry later, 3 refused, 4 the receiver does not know where to deliver telemetry.
 * An unknown answer from a later version is decoded as `refused`.
 */
import { DecodeError } from "@meshwork/base";

/** The maximum size of a telemetry batch. For comparison, a batch of 512 spans has about 130 kB. */
export const MAX_TELEMETRY_BATCH_BYTES = 768 * 1_024;
/**
 * A batch is forwarded at most once. If a node does not know where to deliver telemetry, it can send its batch through
 * a node that knows the destination.
 */
export const MAX_TELEMETRY_HOPS = 1;
const HEADER_BYTES = 2;

export type TelemetryKind = "traces" | "metrics";

export interface TelemetryBatch {
  readonly kind: TelemetryKind;
  readonly hops: number;
  readonly body: Uint8Array;
}

export type TelemetryAnswer = "taken" | "later" | "refused" | "no-intake";

const KINDS: readonly TelemetryKind[] = ["traces", "metrics"];
const ANSWERS: readonly TelemetryAnswer[] = ["taken", "later", "refused", "no-intake"];

/** Throws `RangeError` if peers would reject the batch. */
export function encodeTelemetryBatch({ kind, hops, body }: TelemetryBatch): Uint8Array {
  if (body.length === 0 || body.length > MAX_TELEMETRY_BATCH_BYTES)
    throw new RangeError(`a telemetry batch of ${body.length} bytes`);
  if (hops > MAX_TELEMETRY_HOPS) throw new RangeError(`a telemetry batch with ${hops} hops`);
  const frame = new Uint8Array(HEADER_BYTES + body.length);
  frame[0] = KINDS.indexOf(kind) + 1;
  frame[1] = hops;
  frame.set(body, HEADER_BYTES);
  return frame;
}

/** Throws only `DecodeError`. The returned `body` is not a copy, but shares its memory with `frame`. */
export function decodeTelemetryBatch(frame: Uint8Array): TelemetryBatch {
  const [kindNumber = 0, hops = 0] = frame;
  const kind = KINDS[kindNumber - 1];
  if (kind === undefined) throw new DecodeError(`unknown telemetry kind ${kindNumber}`, 0);
  if (hops > MAX_TELEMETRY_HOPS) throw new DecodeError(`${hops} hops`, 1);
  const body = frame.subarray(HEADER_BYTES);
  if (body.length === 0 || body.length > MAX_TELEMETRY_BATCH_BYTES)
    throw new DecodeError(`a telemetry batch of ${body.length} bytes`, HEADER_BYTES);
  return { kind, hops, body };
}

export function encodeTelemetryAnswer(answer: TelemetryAnswer): Uint8Array {
  return Uint8Array.of(ANSWERS.indexOf(answer) + 1);
}

export function decodeTelemetryAnswer(frame: Uint8Array): TelemetryAnswer {
  if (frame.length === 0) throw new DecodeError("an empty answer", 0);
  return ANSWERS[(frame[0] ?? 0) - 1] ?? "refused";
}
