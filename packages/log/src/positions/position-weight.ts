/**
 * Limits the complexity of positions that arrive in requests or events. The weight of a position estimates the time
 * needed to compare and merge it. A log accepts a position only if it weighs at most a little more than the log's own
 * positions.
 *
 * A position that is too heavy is refused as a whole. It would be wrong to simplify it by dropping the events that this
 * log lacks. The reader may have read those events elsewhere, and would silently get them again when they reach this
 * log.
 */
import { MeshError } from "@meshwork/base";
import type { Incarnations } from "./incarnations.js";
import type { Position } from "./position.js";
import { bytesOfPosition, decodePosition, type EndShape } from "./position-text.js";

/**
 * A log accepts a position whose weight (estimated processing cost) exceeds the weight of the log's own positions by at
 * most this margin. The margin equals the weight of 100 branches of one writer, of 10,000 writers, or of 100,000 gaps.
 */
export const WEIGHT_MARGIN = 10_000;
/**
 * The weight (estimated processing cost) of one gap in a position. It is low, because a gap is quick to process and
 * honest readers collect many gaps. For example, while a table's machine is off at night, compaction deletes events
 * that the table has not read yet. Each such compaction adds up to 250 gaps per writer to the table's position.
 */
const GAP_WEIGHT = 1 / 10;
/**
 * This many incarnations per branch add nothing to a position's weight (estimated processing cost), because an ordinary
 * position string lists that many. Positions that nodes exchange during replication can list more incarnations.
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
 * Comparing two branches of a log takes one step for each of their incarnations. Up to this many steps add nothing to a
 * position's weight (estimated processing cost), because they cost no more than the rest of the comparison.
 */
const SHORT_LINEAGE = 10;

/**
 * Records the highest weight (estimated processing cost) of any position that a log has checked. The simulator asserts
 * that the positions of honest programs weigh far less than `WEIGHT_MARGIN`, so that no log refuses them.
 */
export const weighed = { heaviest: 0 };

/** Decodes the positions in requests and events, and refuses a position that is too complex to process. */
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

/**
 * Returns the weight (estimated processing cost) of one writer's mark. It grows quadratically with the number of
 * branches, because each branch is compared with every other branch.
 */
const weightOfWriter = (branches: number, gaps: number, lineage: number): number =>
  1 + (branches - 1) ** 2 * Math.max(1, lineage / SHORT_LINEAGE) + branches * gaps * GAP_WEIGHT;

/**
 * Returns the weight of a position, which estimates the cost of comparing and merging it. `logged` holds the
 * incarnations that the log knows. The log may know earlier incarnations of a branch, which the position does not list.
 * These earlier incarnations also add to the weight.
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
 * Returns a gate that refuses positions whose weight (estimated processing cost) is too high for this log. The limit is
 * the weight of the log's `seen` and `deleted` positions, plus `WEIGHT_MARGIN`.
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
