/** The four requests that an archive needs from its store. The node provides them for S3 and for a directory. */

export interface ListedObject {
  /** The object's name, without the path of its folder. */
  readonly name: string;
  readonly bytes: number;
  /** When the upload finished, by the bucket's clock. */
  readonly storedAtMs: number;
}

export interface Listing {
  /** The objects, sorted by name. An object is listed only once its upload has finished. */
  readonly objects: readonly ListedObject[];
  /** The time of the listing, by the bucket's clock. */
  readonly nowMs: number;
}

/**
 * The store for an archive's objects. In each method, `folder` is a path such as `shop/sales`. A request that fails
 * rejects with MESH_E_ARCHIVE, whose message names the cause. Even if an upload has failed or was aborted, its object
 * may still appear in the bucket at any later time.
 */
export interface Bucket {
  /** The bucket's URL as shown in messages. It contains no secret. */
  readonly url: string;
  put(folder: string, name: string, body: Uint8Array, signal: AbortSignal): Promise<void>;
  /** Resolves with undefined if the object does not exist. */
  get(folder: string, name: string, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /**
   * Lists the objects in the folder, without subfolders, whose names sort after `after`. It fetches all pages of the
   * listing.
   */
  list(folder: string, after: string, signal: AbortSignal): Promise<Listing>;
  /** Deleting an object that does not exist succeeds. */
  delete(folder: string, name: string, signal: AbortSignal): Promise<void>;
  /** Begins to probe the store regularly, with requests for this folder. Later calls change nothing. */
  watch?(folder: string): void;
  /** Says why and for how long the probes have failed. Undefined while the store answers. */
  readonly outage?: { readonly error: string; readonly failingMs: number } | undefined;
}
