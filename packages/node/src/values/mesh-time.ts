/** Gives the mesh's time to code that has only a node's public interface, such as a command or the console. */
import { PROCESS_CLOCK } from "@meshwork/base/system";
import type { MeshClock } from "@meshwork/events";

type MaybeRuntime = { readonly events?: { readonly host?: { readonly time?: MeshClock } } };

/** After an upgrade, a command can run in a node of an earlier version, which corrects nothing. */
export const clockCorrectionOf = (node: object | undefined): number =>
  (node as MaybeRuntime | undefined)?.events?.host?.time?.correctionMs ?? 0;

export const meshTimeOf = (node: object | undefined): number => clockCorrectionOf(node) + PROCESS_CLOCK.wallMs();
