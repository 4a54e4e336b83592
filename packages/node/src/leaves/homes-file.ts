/**
 * `homes.json` lists the keepers that a leaf knows. If the file is missing, the leaf finds keepers by asking the seeds
 * in its ticket.
 */
import { join } from "node:path";
import type { SmallFile } from "@meshwork/log";
import { smallFileAt } from "@meshwork/log";
import { decodeRecord, encodeRecord, type HomeChoice } from "@meshwork/protocol";
import { listField, readPrivateJson } from "../identity/private-json.js";

export class HomesFile {
  /** The Unix time at which the leaf last fetched the charter from a member other than its home. */
  crossCheckedAtMs: number | undefined;
  readonly #file: SmallFile;

  constructor(dataDir: string) {
    this.#file = smallFileAt(join(dataDir, "homes.json"), "homes");
  }

  /** Loads the leaf's saved home and keepers from `homes.json` into `choice`. Throws if it cannot be read. */
  restore(choice: HomeChoice): void {
    readPrivateJson(this.#file, (json) => {
      choice.keepersAre(listField(json, "keepers").map((text) => decodeRecord(Buffer.from(text, "base64"))));
      choice.prefer(String(json.home));
      if (typeof json.crossCheckedAtMs === "number") this.crossCheckedAtMs = json.crossCheckedAtMs;
    });
  }

  /** Saves the leaf's home and keepers. The write is skipped if the file already has this content. */
  save(choice: HomeChoice): void {
    const records = choice.ids.toSorted().flatMap((id) => choice.recordOf(id) ?? []);
    const keepers = records.map((record) => Buffer.from(encodeRecord(record)).toString("base64"));
    this.#file.write({ version: 1, home: choice.home, keepers, crossCheckedAtMs: this.crossCheckedAtMs });
  }
}
