/** Implements `node.joined()`, which waits until the directory lists enough matching members. */

import { MeshError } from "@meshwork/base";
import { checkedSignal, describe } from "@meshwork/events/values";
import type { DirectoryEntry } from "@meshwork/protocol";
import type { DirectoryFilter, JoinedOptions, NodeDirectory } from "../api/types.js";
import { cancelled, deadlineOf, promiseWithin } from "../timers/shared-timer.js";
import { warnOfUnknown } from "../values/unknown-names.js";

const DEFAULT_TIMEOUT_MS = 30_000;

/**
 * Resolves with the members that match `options`, not counting this node. Rejects with MESH_E_NO_CANDIDATE,
 * MESH_E_CANCELLED or MESH_E_CLOSED.
 */
export function joined(
  directory: Pick<NodeDirectory, "entries" | "onChange">,
  own: { readonly id: string; readonly mesh: string },
  options: JoinedOptions,
  /** Registers `end` to be called when the node closes. Returns a function that unregisters it. */
  onClosing: (end: () => void) => () => void,
): Promise<readonly DirectoryEntry[]> {
  warnOfUnknown("joined", Object.keys(options), ["mesh", "type", "tags", "count", "timeoutMs", "signal"]);
  const { count = 1, timeoutMs = DEFAULT_TIMEOUT_MS, mesh = own.mesh, type, tags } = options;
  for (const [name, value] of Object.entries({ count, timeoutMs }))
    if (typeof value !== "number" || !(value > 0))
      throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(value)}; it must be a number above 0`);
  const signal = checkedSignal(options.signal);
  const filter: DirectoryFilter = {
    mesh,
    ...(type === undefined ? {} : { type }),
    ...(tags === undefined ? {} : { tags }),
  };
  const found = () => directory.entries(filter).filter(({ id }) => id !== own.id);
  if (signal?.aborted) return Promise.reject(cancelled("joined", signal));
  let stop = () => {};
  const waiting = promiseWithin<readonly DirectoryEntry[]>(
    deadlineOf({ operation: "joined", timeoutMs, signal }),
    "",
    (resolve, reject) => {
      const look = () => {
        const members = found();
        if (members.length >= count) resolve(members);
      };
      const unfollow = directory.onChange(look);
      const stayOpen = onClosing(() => reject(new MeshError("MESH_E_CLOSED", "the node closes")));
      stop = () => {
        unfollow();
        stayOpen();
      };
      look();
    },
    () => stop(),
  );
  return waiting.catch((error: MeshError) => {
    if (error.code !== "MESH_E_TIMEOUT") throw error;
    const detail = `${found().length} of ${count} came within ${timeoutMs} ms: ${describe(filter)}`;
    throw new MeshError("MESH_E_NO_CANDIDATE", detail);
  });
}
