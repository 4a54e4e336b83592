/**
 * Opens a topic's archive. The archive gets access to the topic's log, to the replicator that copies events between
 * nodes, and to the writers' passes.
 */
import { Archive } from "../../archive/archive.js";
import type { ArchiveOptions } from "../../archive/context.js";
import { OBJECT_BYTES } from "../../archive/object-format.js";
import type { WriterPasses } from "../access/writer-passes.js";

const EVERY_MS = 3_600_000;

interface Options extends Omit<ArchiveOptions, "passes" | "objectBytes" | "everyMs"> {
  readonly passes: WriterPasses;
  readonly fileBytes: number;
  readonly everyMs: number | undefined;
}

export function openArchive({ passes, fileBytes, everyMs = EVERY_MS, ...options }: Options): Archive {
  const { key, host, bucket, log, replicator } = options;
  // If a writer's pass is missing, this node normally asks the node that sent the writer's events. Events from the
  // archive have no such sender. Name this node as their sender, so that no node is asked.
  const source = { id: host.self.id, name: bucket.url };
  const archive = new Archive({
    ...options,
    everyMs,
    // Another keeper may upload an archive object with the same number, which can replace this keeper's object. An
    // object is final only after further objects have followed it, and until then its events stay on this keeper's
    // disk. The disk therefore holds the events of several objects. Make each object no larger than one log file, so
    // that these events fit into the topic's size limit even if that limit is small.
    objectBytes: Math.min(OBJECT_BYTES, fileBytes),
    passes: {
      askForMissing: (ids) =>
        Promise.all(
          replicator.keepers.map(({ id, name = id }) => passes.askForMissing(key, { id, name }, ids).catch(() => {})),
        ),
      lacks: (id) => passes.lacks(key, id),
      linesOf: (ids) => passes.linesOf(key, ids),
      learnLine: (line) => passes.learnLine(key, line),
      proven: (batches, use) =>
        use === "read" ? passes.readable(key, source, batches) : passes.storable(key, source, batches),
    },
  });
  log.archive = archive;
  replicator.archive = archive;
  return archive;
}
