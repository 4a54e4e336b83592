/**
 * Rules for declaring a member dead. That member is called the accused. An obituary needs the signatures of two members
 * that failed to reach the accused. Its fields `issuer` and `witness` name these signers. The obituary names a version
 * of the accused's record, and invalidates all versions up to that one.
 *
 * | standing | when | what the receiver does |
 * | --- | --- | --- |
 * | proven | Both signers are live members. One signer is enough if no other member could sign. | It removes the
 * accused. |
 * | claimed | A signer, or the node that sent the obituary, is or was a member. | It checks for itself whether the
 * accused is alive. |
 * | void | Neither case applies, or the generation is far ahead of the one in the receiver's directory. | It ignores
 * the obituary. |
 *
 * The signatures themselves are verified by wire/obituary.ts.
 */
import type { Obituary } from "../wire/obituary.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";
import type { Tombstone } from "./tombstones.js";

/**
 * How far the generation in an obituary may be ahead of the generation that this node's directory lists for that
 * member. Some margin is needed, because a member that was restored from a backup continues from an older generation. A
 * member refutes an obituary by publishing a record with a higher version. Without a limit, two colluding members could
 * sign an obituary with a version that can never be exceeded.
 */
export const MAX_GENERATIONS_AHEAD = 1_024;
/**
 * A node normally refutes an obituary about itself by publishing a record with a higher sequence number. If the
 * obituary's sequence number is more than this far ahead of the node's, the node starts a new generation instead. At
 * one record every 2 s, this many records take half an hour.
 */
const MAX_SEQUENCE_AHEAD = 1_024;

export type ObituaryStanding = "proven" | "claimed" | "void";

/** The part of `Directory` that a node needs to judge an obituary that it has received. */
interface KnownMembers {
  readonly mesh: string;
  versionOf(id: string): RecordVersion | undefined;
  tombstoneOf(id: string): Tombstone | undefined;
  unsuspectedBeside(id: string): number;
}

export function standingOf(obituary: Obituary, directory: KnownMembers, from?: string): ObituaryStanding {
  const { mesh, accused, generation, issuer, witness } = obituary;
  const held = directory.versionOf(accused);
  if (mesh !== directory.mesh || held === undefined || compareVersions(obituary, held) < 0) return "void";
  if (generation > held.generation + MAX_GENERATIONS_AHEAD) return "void";
  const signers = new Set([issuer.id, witness?.id ?? issuer.id]);
  signers.delete(accused);
  const live = [...signers].filter((id) => directory.versionOf(id) !== undefined).length;
  if (live === 2 || (live === 1 && witness === undefined && directory.unsuspectedBeside(accused) < 2)) return "proven";
  if (from !== undefined) signers.add(from);
  const isOrWasMember = (id: string) =>
    directory.versionOf(id) !== undefined || directory.tombstoneOf(id) !== undefined;
  return [...signers].some(isOrWasMember) ? "claimed" : "void";
}

/**
 * Returns the version that this node's next record must exceed in order to refute an obituary. `accused` is the version
 * that the obituary names, and `own` is the version of this node's current record.
 */
export function versionToExceed(accused: RecordVersion, own: RecordVersion): RecordVersion {
  if (compareVersions(accused, own) <= 0) return own;
  const isOwnLife = accused.generation === own.generation && accused.sequence <= own.sequence + MAX_SEQUENCE_AHEAD;
  // If the obituary names a version of this node's record that this process cannot have published, use the generation
  // after the obituary's.
  return isOwnLife ? accused : { generation: accused.generation + 1, sequence: 0 };
}
