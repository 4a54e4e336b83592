/**
 * Limits the complexity of positions that come from outside. The weight of a position estimates the time needed to
 * compare and merge it. A position may be only a little heavier than the log that it is used with.
 *
 * A position that is too heavy is refused as a whole. Reducing it to the log's events would be wrong: a reader that is
 * ahead of this log would silently get events twice.
 */
import { MeshError } from "@meshwork/protocol";
import type { Incarnations } from "./incarnations.js";
import type { Position } from "./position.js";
import { bytesOfPosition, decodePosition, type EndShape } from "./position-text.js";

/**
 * A position may exceed its log's weight (estimated processing cost) by this much. The margin equals 100 branches of a
 * writer, 10,000 writers or 100,000 gaps.
 */
export const WEIGHT_MARGIN = 10_000;
/**
 * The weight (estimated processing cost) of one gap in a position. It is low, because a gap is quick to process and
 * honest readers collect many gaps. For example, a table misses compactions while its machine is off at night. Each
 * missed compaction adds up to 250 gaps per writer to the table's position.
 */
const GAP_WEIGHT = 1 / 10;
/**
 * This many incarnations per branch add nothing to a position's weight, because an ordinary position string lists that
 * many. The position that a writer sends when it opens a stream can list more.
 */
const FREE_INCARNATIONS = 3;
const INCARNATION_WEIGHT = 1 / 4;
/**
 * In a position string from a program, each incarnation beyond `FREE_INCARNATIONS` adds this much weight (estimated
 * processing cost). The value is high because these positions may be merged, and a merge walks the incarnations once
 * for each branch.
 */
const PROGRAMS_INCARNATION_WEIGHT = 10;
/**
 * Comparing two branches walks back through their incarnations. A walk of up to this many steps adds no weight, because
 * it costs no more than the rest of the comparison.
 */
const SHORT_LINEAGE = 10;

/**
 * Records the highest weight of any position that a log has checked. The simulator asserts that honest programs stay
 * far below `WEIGHT_MARGIN`.
 */
export const weighed = { heaviest: 0 };

/** Decodes positions that come from requests and events. */
export interface PositionGate {
  /**
   * Decodes a position from bytes or a string. `known` holds incarnations that the position may refer to. Throws a
   * `DecodeError`, or MESH_E_OVERLOADED if the position is too complex.
   */
  admit(given: Uint8Array | string, known?: Incarnations): Position;
  /** Whether a position is within the complexity limit. Use this after merging positions that `admit` has returned. */
  admits(position: Position): boolean;
}

/**
 * A `PositionGate` without a complexity limit. A node that does not keep a topic has no log from which to derive a
 * limit, so it trusts the keepers.
 */
export const KEEPERS_WORD: PositionGate = {
  admit: (given, known) => decodePosition(bytesOfPosition(given), known),
  admits: () => true,
};

/** The weight grows quadratically with the branches, because each branch is compared with every other branch. */
const weightOfWriter = (branches: number, gaps: number, lineage: number): number =>
  1 + (branches - 1) ** 2 * Math.max(1, lineage / SHORT_LINEAGE) + branches * gaps * GAP_WEIGHT;

/**
 * Returns the weight of a position, which estimates the cost of comparing and merging it. `logged` holds the log's
 * incarnations, which can trace a branch further back than the position does.
 */
export function weightOf(position: Position, logged: Incarnations = position.incarnations): number {
  let weight = 0;
  for (const writer of position.writers) {
    const ends = position.endsOf(writer);
    let steps = 0;
    for (const { incarnation } of ends.length > 1 ? ends : []) {
      steps += position.incarnations.stepsOf(writer, incarnation);
      steps += logged.stepsOf(writer, position.incarnations.oldestOf(writer, incarnation));
    }
    const gaps = ends.reduce((sum, end) => sum + end.gaps.length, 0);
    weight += weightOfWriter(ends.length, gaps, steps / ends.length);
  }
  return weight;
}

/**
 * Returns the `PositionGate` of a log. Its limit is the weight of the log's `seen` and `deleted` positions, plus
 * `WEIGHT_MARGIN`.
 */
export function gateOf(log: { readonly seen: Position; readonly deleted: Position }): PositionGate {
  /**
   * Compute the log's weight (estimated processing cost) lazily, and only once. It is rarely needed, because nearly all
   * positions weigh less than `WEIGHT_MARGIN`.
   */
  const scale = () => {
    let most: number | undefined;
    return (weight: number) => {
      weighed.heaviest = Math.max(weighed.heaviest, weight);
      if (weight <= WEIGHT_MARGIN) return true;
      most ??= WEIGHT_MARGIN + weightOf(log.seen) + weightOf(log.deleted);
      return weight <= most;
    };
  };
  return {
    admit: (given, known) => {
      const fits = scale();
      const each = typeof given === "string" ? PROGRAMS_INCARNATION_WEIGHT : INCARNATION_WEIGHT;
      let weight = 0;
      const onEnd = ({ branches, gaps, incarnations }: EndShape) => {
        weight += branches === 1 ? 1 : 2 * branches - 3;
        weight += gaps * GAP_WEIGHT + Math.max(0, incarnations - FREE_INCARNATIONS) * each;
        if (!fits(weight)) throw tooHeavy();
      };
      const position = decodePosition(bytesOfPosition(given), known, false, onEnd);
      if (!fits(weightOf(position, log.seen.incarnations))) throw tooHeavy();
      return position;
    },
    admits: (position) => scale()(weightOf(position, log.seen.incarnations)),
  };
}

const tooHeavy = (): MeshError =>
  new MeshError("MESH_E_OVERLOADED", "the position has far more writers, branches or gaps than this node's log");

/**
 * Estimates the memory of a position, including the copies that a read makes. Assumes that the position shares no
 * memory with other positions.
 */
export function memoryOf(position: Position): number {
  let bytes = 400 * position.incarnations.ownCount;
  for (const writer of position.writers)
    for (const { gaps } of position.endsOf(writer)) bytes += 1_000 + 160 * gaps.length;
  return bytes;
}
