/**
 * Rules for declaring a member dead. An obituary needs the signatures of two members that failed to reach the accused:
 * its issuer and a witness. The obituary invalidates the accused's records up to the version that it names.
 *
 * | standing | when | what the receiver does |
 * | --- | --- | --- |
 * | proven | Both signers are live members. One signer is enough if no third member could sign. | It removes the
 * accused. |
 * | claimed | A signer, or the node that sent the obituary, is or was a member. | It examines the accused itself. |
 * | void | Neither case applies, or the version is far ahead of the known version. | It ignores the obituary. |
 *
 * The signatures themselves are verified by wire/obituary.ts.
 */
import type { Obituary } from "../wire/obituary.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";
import type { Tombstone } from "./tombstones.js";

/**
 * How far an obituary's generation may be ahead of the known generation. Some margin is needed, because a node that was
 * restored from a backup has forgotten its later generations. Without a limit, two colluding members could sign an
 * obituary with a version that the accused member can never exceed.
 */
export const MAX_GENERATIONS_AHEAD = 1_024;
/**
 * How far an obituary's sequence may be ahead of the known sequence. At one record every 2 s, this covers half an hour.
 */
const MAX_SEQUENCE_AHEAD = 1_024;

export type ObituaryStanding = "proven" | "claimed" | "void";

/** The part of the receiver's `Directory` by which an obituary is judged. */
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

/** The version that the next record of an accused node must exceed. */
export function versionToExceed(accused: RecordVersion, own: RecordVersion): RecordVersion {
  if (compareVersions(accused, own) <= 0) return own;
  const isOwnLife = accused.generation === own.generation && accused.sequence <= own.sequence + MAX_SEQUENCE_AHEAD;
  // If the obituary names a version that this process cannot have published, move on to a new generation.
  return isOwnLife ? accused : { generation: accused.generation + 1, sequence: 0 };
}
