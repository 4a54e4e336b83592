/**
 * `homes.json` lists the keepers that a leaf knows. If the file is missing, the leaf finds keepers by asking the seeds
 * in its ticket.
 */
import { join } from "node:path";
import { decodeRecord, encodeRecord, type HomeChoice } from "@meshwork/protocol";
import { listField, readPrivateJson } from "../identity/private-json.js";
import { writePrivateFile } from "../identity/write-private-file.js";

export class HomesFile {
  /** The Unix time at which the leaf last fetched the charter from a member other than its home. */
  crossCheckedAtMs: number | undefined;
  readonly #path: string;
  #written = "";

  constructor(dataDir: string) {
    this.#path = join(dataDir, "homes.json");
  }

  /** Loads the leaf's saved home and keepers from `homes.json` into `choice`. Throws if that file is damaged. */
  restore(choice: HomeChoice): void {
    readPrivateJson(
      this.#path,
      (json) => {
        choice.keepersAre(listField(json, "keepers").map((text) => decodeRecord(Buffer.from(text, "base64"))));
        choice.prefer(String(json.home));
        if (typeof json.crossCheckedAtMs === "number") this.crossCheckedAtMs = json.crossCheckedAtMs;
        this.#written = JSON.stringify(json);
      },
      "MESH_E_DATA_DIR",
      "MESH_E_DATA_DIR",
    );
  }

  /** Saves the leaf's home and keepers. The write is skipped if the file already has this content. */
  save(choice: HomeChoice): void {
    const records = choice.ids.toSorted().flatMap((id) => choice.recordOf(id) ?? []);
    const keepers = records.map((record) => Buffer.from(encodeRecord(record)).toString("base64"));
    const content = { version: 1, home: choice.home, keepers, crossCheckedAtMs: this.crossCheckedAtMs };
    if (JSON.stringify(content) === this.#written) return;
    writePrivateFile(this.#path, content);
    this.#written = JSON.stringify(content);
  }
}
