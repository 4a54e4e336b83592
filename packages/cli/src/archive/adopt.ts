/** Runs `mesh archive adopt`, which makes the mesh on this machine the owner of a topic's archive. */
import { adoptArchive, describeOwner, type Owner } from "@meshwork/events";
import { openBucket } from "@meshwork/node/parts";
import type { Values } from "../settings/flags.js";
import { agreed } from "../terminal/agreement.js";
import { type CommandContext, printJson } from "../terminal/command.js";
import { describeFailure, EXIT, printFailure, undecided } from "../terminal/failure.js";
import { findArchive } from "./find-archive.js";

export interface AdoptOrder {
  readonly topic: string;
  readonly flags: Values;
  readonly isJson: boolean;
  readonly isAgreed: boolean;
}

export async function runAdopt(context: CommandContext, { topic, flags, isJson, isAgreed }: AdoptOrder): Promise<void> {
  const { io } = context;
  const { key, known, url, keyFile } = findArchive(io, topic, flags);
  if (known === undefined)
    throw undecided(
      `no file here says which mesh should own the archive of ${key}`,
      "add --data-dir with the directory of a keeper, --authority, or --no-authority for an open mesh",
    );
  const bucket = openBucket({ url, keyFile });
  const mesh = describeOwner(known.owner);
  const ask = async (former: Owner | undefined, objects: number): Promise<boolean> => {
    const whose = former === undefined ? "names no owner" : `belongs to ${describeOwner(former)}`;
    const consequence = `The archive of ${key} in ${bucket.url} has ${objects} ${objects === 1 ? "object" : "objects"} and ${whose}. Afterwards only ${mesh} uses it, and the days and rules of that mesh can delete its history.`;
    return isAgreed || agreed(context, consequence, "Change the owner?", "add --yes to change the owner");
  };
  try {
    const outcome = await adoptArchive({ bucket, key, signal: io.untilInterrupted() }, known.owner, ask);
    if (outcome === "empty") context.setExitCode(EXIT.failed);
    if (isJson) printJson(context, { topic: key, url: bucket.url, owner: known.owner, outcome });
    else if (outcome === "empty") io.err(`${bucket.url} has no archive of ${key}, so there is nothing to adopt\n`);
    else if (outcome === "unchanged") io.out(`the archive of ${key} already belongs to ${mesh}\n`);
    else if (outcome === "adopted")
      io.out(`the archive of ${key} now belongs to ${mesh}; its keepers notice that within a minute\n`);
  } catch (error) {
    if (describeFailure(error).code !== "MESH_E_ARCHIVE") throw error;
    printFailure(io, error, isJson);
    context.setExitCode(EXIT.unreachable);
  } finally {
    bucket.close();
  }
}
