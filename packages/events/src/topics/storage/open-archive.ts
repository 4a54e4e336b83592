/** Connects the archive of a topic to its log, its replicator and the passes of its writers. */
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
  // Use this node's own id as the sender, so that no other node is asked for a pass that an object lacks.
  const source = { id: host.self.id, name: bucket.url };
  const archive = new Archive({
    ...options,
    everyMs,
    // A keeper deletes events from its disk only after their object is final, which takes further uploads. So a topic
    // with a small size limit needs objects as small as its log files to stay within that limit.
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
