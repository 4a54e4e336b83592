/**
 * Encodes the JSON frames with which a node streams its statistics to a subscriber. Such a stream begins with the byte
 * 0x04. The subscriber says how often it wants the statistics, and whether it accepts patches, which are frames that
 * hold only the changes.
 *
 * The node's first frame holds all statistics. If the subscriber accepts patches, later frames are patches, which have
 * about a seventh of that size. The saving matters, because statistics make up most of the traffic of a node that
 * observes many nodes. The decoder recognises a full frame by its field `id`. A patch never contains that field,
 * because a node's id does not change.
 */

import type { NodeStats } from "../api/types.js";
import { applyMergePatch, createMergePatch, isObject, type JsonObject } from "./merge-patch.js";

const MIN_INTERVAL_MS = 250;
const MAX_INTERVAL_MS = 60_000;
const MAX_SUBSCRIPTION_BYTES = 256;
/**
 * A node sends its full statistics once, and then patches with only the changes. Before the patches exceed this total
 * size, it sends the full statistics again. The subscriber rejects patches beyond this size, because they could make
 * its copy of the statistics grow for ever.
 */
const MAX_PATCHED_BYTES = 64 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export interface Subscription {
  /** The time between two updates, from 250 to 60,000. */
  readonly intervalMs: number;
  readonly patches: boolean;
}

export function encodeSubscription(subscription: Subscription): Uint8Array {
  return encoder.encode(JSON.stringify(subscription));
}

/**
 * Decodes a request to subscribe to a node's statistics, and throws if the frame is invalid. The requested time between
 * updates is clamped to between 250 ms and 60 s.
 */
export function decodeSubscription(frame: Uint8Array | null): Subscription {
  if (frame === null || frame.byteLength > MAX_SUBSCRIPTION_BYTES) throw new Error("the frame is not a subscription");
  const { intervalMs, patches } = JSON.parse(decoder.decode(frame)) as { intervalMs?: unknown; patches?: unknown };
  if (typeof intervalMs !== "number" || !Number.isFinite(intervalMs)) throw new Error("intervalMs is not a number");
  return { intervalMs: Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, intervalMs)), patches: patches === true };
}

/**
 * Encodes a node's statistics for one subscriber. Most frames are patches, which hold only the changes since the
 * previous frame. The subscriber must have asked for patches.
 */
export class StatsEncoder {
  #last: JsonObject | undefined;
  #patchedBytes = 0;

  encode(stats: NodeStats): Uint8Array {
    const figures = stats as unknown as JsonObject;
    if (this.#last !== undefined) {
      const patch = encoder.encode(JSON.stringify(createMergePatch(this.#last, figures)));
      this.#patchedBytes += patch.byteLength;
      if (this.#patchedBytes <= MAX_PATCHED_BYTES) {
        this.#last = figures;
        return patch;
      }
    }
    this.#last = figures;
    this.#patchedBytes = 0;
    return encoder.encode(JSON.stringify(figures));
  }
}

/** Decodes the frames of one stats stream, and applies each patch to the previous statistics. */
export class StatsDecoder {
  #last: JsonObject | undefined;
  #patchedBytes = 0;

  /**
   * Decodes a frame, which holds either the full statistics or a patch with their changes. Throws if the frame is not a
   * JSON object, or if a patch arrives before the first full frame. Also throws if the patches since the last full
   * frame exceed `MAX_PATCHED_BYTES`.
   */
  decode(frame: Uint8Array): NodeStats {
    const figures: unknown = JSON.parse(decoder.decode(frame));
    if (!isObject(figures)) throw new Error("the frame is not an object");
    if (Object.hasOwn(figures, "id")) {
      this.#last = figures;
      this.#patchedBytes = 0;
    } else {
      this.#patchedBytes += frame.byteLength;
      if (this.#last === undefined || this.#patchedBytes > MAX_PATCHED_BYTES) throw new Error("unexpected patch");
      this.#last = applyMergePatch(this.#last, figures);
    }
    return this.#last as unknown as NodeStats;
  }
}
