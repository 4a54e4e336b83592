/** A small disk whose writes can be counted as an SD card would see them: ext4 on a loop device, journal included. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { temporaryDirectory } from "../../tests/kit/leftovers.mjs";

const CARD_BYTES = 2 ** 30;
const SECTOR_BYTES = 512;
/** The fields of `/sys/block/NAME/stat` that count written sectors, and flushes of the device's cache. */
const [WRITTEN_FIELD, FLUSHES_FIELD] = [6, 15];

const run = (program, ...args) => execFileSync(program, args, { encoding: "utf8", stdio: "pipe" }).trim();

/** Creates and mounts the disk. Returns undefined if the process is not root, or if no loop device is available. */
export function mountCard(mountOptions = "defaults") {
  const home = temporaryDirectory();
  const [image, directory] = [join(home, "card.img"), join(home, "card")];
  writeFileSync(image, "");
  truncateSync(image, CARD_BYTES);
  mkdirSync(directory);
  try {
    run("mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0,lazy_journal_init=0", image);
    run("mount", "-o", `loop,noatime,${mountOptions}`, image, directory);
  } catch {
    return undefined;
  }
  const device = basename(run("findmnt", "-no", "SOURCE", directory));
  const counter = (field) => Number(readFileSync(`/sys/block/${device}/stat`, "utf8").trim().split(/\s+/)[field]);
  return {
    directory,
    writtenBytes() {
      run("sync", "-f", directory);
      return SECTOR_BYTES * counter(WRITTEN_FIELD);
    },
    flushes: () => counter(FLUSHES_FIELD),
    unmount: () => void run("umount", "-l", directory),
  };
}
