/**
 * Writes one kind of small file again and again, between power cuts and damage. A read must return what was written
 * last. It may refuse only after damage to the last intact copy, and a cache may also be gone after a power cut.
 */
import { VirtualMesh } from "@meshwork/events/testing";
import { COPY_SUFFIX, DamagedFile, SmallFile, STORED_KINDS, type StoredKind } from "@meshwork/log";
import type { Random } from "@meshwork/protocol/testing";
import type { Cases } from "../excuses.js";
import { REPAIRED_OR_REPORTED } from "./excuses.js";

/** One kind for each way in which a small file is stored and recovered. */
const KINDS: readonly StoredKind[] = ["clients", "identity", "rules", "homes", "findings", "activity"];
const NAME = "small.json";
const ROUNDS = 12;

/** Resolves with a description of each failed check. */
export async function runSmallFiles(seed: number, cases: Cases): Promise<string[]> {
  const faults: string[] = [];
  await VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    const kind = random.pick(KINDS);
    const { hasCopy, skipsSync, recovery } = STORED_KINDS[kind];
    const names = hasCopy ? [NAME, NAME + COPY_SUFFIX] : [NAME];
    let node = mesh.start("box");
    const texts = mesh.machine("box").drive.textsAt("");
    const open = () => new SmallFile(node.host.diskAt(""), kind, NAME, () => {});
    for (let round = 0; round < ROUNDS; round++) {
      const token = Buffer.from(random.bytes(24)).toString("hex");
      open().write({ token });
      const losesPower = random.chance(0.7);
      node.crash({ losesPower });
      const damaged = names.filter(() => random.chance(0.3));
      for (const name of damaged) texts.set(name, damage(texts.get(name) ?? "", random));
      node = mesh.start("box");

      const file = open();
      const found = tokenIn(file);
      const mayBeGone = damaged.length === names.length || (losesPower && skipsSync);
      const isTold = found instanceof DamagedFile || (found === undefined && (file.isLost || recovery === "cache"));
      if (cases.violates(REPAIRED_OR_REPORTED, undefined, found !== token && !(mayBeGone && isTold)))
        faults.push(`${kind} gives ${found} instead of ${token}, after damage to ${damaged.length} files`);
    }
    await node.close();
  }, seed);
  return faults;
}

function tokenIn(file: SmallFile): unknown {
  try {
    return file.read(({ token }) => token);
  } catch (error) {
    return error;
  }
}

/** Flips a bit of the text, cuts the text, or fills it with zeros. */
function damage(text: string, random: Random): string {
  const at = random.int(Math.max(1, text.length));
  const flipped = String.fromCharCode(text.charCodeAt(at) ^ (1 << random.int(7)));
  return random.pick([text.slice(0, at) + flipped + text.slice(at + 1), text.slice(0, at), "\0".repeat(text.length)]);
}
