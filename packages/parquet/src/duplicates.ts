/**
 * Removes the events that are in two of the sink's files. That happens if a backup brings back files whose events the
 * sink has written again.
 *
 * The files of a folder are ordered by their number, then by their count of rows, and then by their name. A file is
 * deleted only if earlier files have all its events. The first file with an event is therefore never deleted, even if
 * several sinks work on the folder, or if one of them dies. A file that repeats only some events first gets a copy
 * without them. That copy has the same number and fewer rows, so it is an earlier file.
 */
import { fileNameOf, folderOf, numberOf, type Place, type StoredFile } from "./file-names.js";
import { type Id, IdSet, parseId, rangesOf } from "./id-set.js";
import { ParquetFile } from "./parquet-file.js";

/** Resolves with the number of removed rows. It ignores the files of other programs, which belong to the user. */
export async function removeDuplicates(place: Place, day: string, files: readonly StoredFile[]): Promise<number> {
  const { bucket, signal, pause } = place;
  const earlier = new IdSet();
  let removed = 0;
  for (const number of new Set(files.map(numberOf).filter((number) => number > 0))) {
    const found: { readonly name: string; readonly parquet: ParquetFile }[] = [];
    for (const { name } of files.filter((file) => numberOf(file) === number)) {
      const bytes = await bucket.get(folderOf(day), name, signal);
      if (bytes !== undefined) found.push({ name, parquet: new ParquetFile(bytes) });
    }
    for (const { name, parquet } of found.sort((one, other) => one.parquet.rowCount - other.parquet.rowCount)) {
      if (parquet.footer === undefined) continue;
      const own: Id[] = [];
      for await (const ids of parquet.ids()) {
        for (const id of ids.map(parseId)) if (!earlier.has(id)) own.push(id);
        await pause();
      }
      if (own.length < parquet.rowCount) {
        const rest = own.length > 0 && (await parquet.filtered((id) => !earlier.has(parseId(id)), pause));
        if (rest) await bucket.put(folderOf(day), fileNameOf(number, rangesOf(own)), rest, signal);
        await bucket.delete(folderOf(day), name, signal);
        removed += parquet.rowCount - own.length;
      }
      earlier.add(rangesOf(own));
    }
  }
  return removed;
}
