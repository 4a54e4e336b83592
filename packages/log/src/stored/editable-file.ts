/** Opens a small file by its path. An editor may have saved the file as UTF-16, or with a byte order mark. */
import { basename, dirname, join } from "node:path";
import { readTextFile } from "@meshwork/base/system";
import { NodeFolder } from "../disk/folder.js";
import type { StoredKind } from "./kinds.js";
import { SmallFile } from "./small-file.js";

class EditableFolder extends NodeFolder {
  override readTextSync(name: string): string {
    return readTextFile(join(this.path, name));
  }
}

export const smallFileAt = (path: string, kind: StoredKind): SmallFile =>
  new SmallFile(new EditableFolder(dirname(path)), kind, basename(path));
