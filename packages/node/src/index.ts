/**
 * @module @meshwork/node: a node of a mesh. Users import it from `meshwork`, which re-exports this module.
 */

export { readSwitch } from "@meshwork/base";
export { authorityList, decoderFor, decodeText, pathList, readTextFile, userPath } from "@meshwork/base/system";
export { DELETION } from "@meshwork/events";
export { makeDirectory } from "@meshwork/log";
export { Authority } from "./admission/authority.js";
export { AUTHORITY_SUFFIX } from "./admission/authority-files.js";
export { createInvitation, MAX_USES } from "./admission/invitations.js";
export { COURIER_TYPE } from "./admission/linked-meshes.js";
export { LinksFile } from "./admission/links-file.js";
export { askAdmittedWith, exchangeLinks } from "./admission/operations.js";
export { type AskRules, pushRules } from "./admission/push-rules.js";
export { RulesFile } from "./admission/rules-file.js";
export type { NodeProfile, ProfileWindow, ThreadShare } from "./api/profile-types.js";
export * from "./api/types.js";
export { VERSION } from "./api/version.js";
export { relayCertificates } from "./config/network-options.js";
export { DRAIN_MS } from "./config/option-table.js";
export { isTelemetryDisabled } from "./config/otel-variables.js";
export { type TicketOptions, ticketOptions } from "./config/ticket-options.js";
export { NODE_VARIABLES, type NodeVariable, readEnvironment } from "./config/variables.js";
export { lockOwner } from "./identity/directory-lock.js";
export { awaitHandover } from "./identity/handover.js";
export { createSecretKeyFile, secretKeyFileId } from "./identity/secret-key.js";
export { hasStaleBounds, storedNodeId } from "./identity/stored-identity.js";
export {
  MEMBERSHIP_FILE,
  readMembership,
  type StoredMembership,
  type StoredMesh,
} from "./identity/stored-membership.js";
export { Verifier } from "./identity/verifier.js";
export { LOG_CHANNEL, LOG_LEVELS, type LogEntry, type LogLevel } from "./logging/log.js";
export { type AddressTranslation, checkNetwork, type MemberCheck, type NetworkReport } from "./network/netcheck.js";
export { type BootHooks, type BootStepName, bootNode } from "./runtime/boot.js";
export { startNode, stopOnSignals } from "./runtime/start-node.js";
export { CLOSE_MS, STOP_GRACE_MS } from "./timers/stop-time.js";
export { TextLines } from "./values/text-lines.js";
