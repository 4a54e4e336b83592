/**
 * Warns when a keeper with an empty disk takes over an archive whose end nobody can confirm. No object refers to the
 * newest objects, so an unfinished copy of a bucket looks like a whole archive. The keeper that has uploaded the last
 * object knows where the archive ends, so no warning is needed while that keeper runs.
 *
 * A wrong address or an empty mount point looks like a new archive. That matters if the mesh has lost its keepers'
 * disks, and so its record of the archive. A folder without any object therefore gets one warning, but only from a
 * keeper that has started with an empty disk and finds no keeper that has run longer.
 *
 * An `Archive` owns one instance, which has at most one timer.
 */
import { MeshError } from "@meshwork/base";
import type { View } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import type { StateFile } from "./state-file.js";

/** A keeper that has just started gets this long to find the other keepers. */
const FIND_KEEPERS_MS = 10_000;

export class Inheritance {
  readonly #context: ArchiveContext;
  readonly #file: StateFile;
  /** True if the disk was restored, or if an earlier process has never reached the bucket. */
  readonly #wasBehind: boolean;
  #isNew: boolean;
  #pending: { readonly view: View; readonly cancel: () => void } | undefined;

  /**
   * `isNew` says that the keeper has no record of an object in the archive, and has yet to catch up with the bucket.
   * This still holds after a restart, if the keeper has stored events while its bucket was unreachable.
   */
  constructor(context: ArchiveContext, file: StateFile, isNew: boolean) {
    this.#file = file;
    this.#wasBehind = file.state.isBehind;
    this.#context = context;
    this.#isNew = isNew;
  }

  /** Call this with each view of the bucket. Only the first view counts. */
  onLooked(view: View): void {
    if (!this.#isNew) return;
    this.#isNew = false;
    const { host, isAddressProven } = this.#context;
    const isEmpty = view.objects.length === 0;
    if (isEmpty ? this.#file.hasSeenBucket || isAddressProven() : this.#hasUploader(view)) return;
    if (isEmpty) this.#file.storeEmpty();
    this.#pending = { view, cancel: host.clock.inBackground(FIND_KEEPERS_MS, () => this.decide()) };
  }

  /** Two new keepers must not rely on each other, so only the keeper that has started later is reassured. */
  #hasOlderKeeper(): boolean {
    const { host, replicator } = this.#context;
    const startOf = (id: string): number => host.members.byId(id)?.record.startedAtMs ?? Number.NaN;
    return replicator.keepers.some(({ id }) => startOf(id) < startOf(host.self.id));
  }

  #onEmpty(): void {
    const { key, bucket, hadTopics } = this.#context;
    if ((hadTopics() && !this.#wasBehind) || this.#hasOlderKeeper()) return;
    this.#warn(
      "an archive is empty",
      `this keeper begins a new archive of ${key} in ${bucket.url}; that is right for a new topic, but if the topic has an archive already, stop the keeper, and check the archive's address and that its disk is mounted`,
    );
  }

  #hasUploader({ keeper }: View): boolean {
    const { host, replicator } = this.#context;
    return keeper !== host.self.id && replicator.keepers.some(({ id }) => id === keeper);
  }

  /** Ends the wait for the other keepers, and warns if that is due. Call this when the archive closes. */
  decide(): void {
    const pending = this.#pending;
    this.#pending = undefined;
    this.#isNew = false;
    pending?.cancel();
    if (pending?.view.objects.length === 0) this.#onEmpty();
    else if (pending !== undefined && !this.#hasUploader(pending.view)) this.#onUnconfirmed(pending.view);
  }

  #onUnconfirmed({ objects, uploaded }: View): void {
    const { key, bucket } = this.#context;
    const events = `${uploaded.count} ${uploaded.count === 1 ? "event" : "events"}`;
    const why = `this keeper has no record of the archive of ${key} in ${bucket.url}, and assumes that it ends with object ${objects.at(-1)!.number}, after ${events}; if the archive is still being copied, stop the keeper until the copy is finished`;
    this.#warn("the end of an archive is not confirmed", why);
  }

  #warn(summary: string, why: string): void {
    this.#context.host.report({
      kind: "unconfirmed-archive",
      topic: this.#context.key,
      error: new MeshError("MESH_E_ARCHIVE", why, { summary }),
    });
  }
}
