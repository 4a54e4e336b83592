/** Tests that a power cut right after a change of a small file undoes nothing. */
import { fstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addClient, removeClient } from "@meshwork/clients";
import { kindOfPath, makeDirectory, STORED_KINDS, type StoredKind, smallFileAt } from "@meshwork/log";
import { replaceFileFunctions } from "@meshwork/log/testing";
import { Authority, createInvitation, createSecretKeyFile, LinksFile, RulesFile } from "@meshwork/node";
import { expect, onTestFinished, test } from "vitest";
import { saveAccess } from "../console-server/saved-access.js";
import { createFile } from "../init/new-file.js";
import { saveLastStart } from "./last-start.js";

/** A file's text, or a directory's names with their inodes. */
type Inode = string | Record<string, number>;

function inodeAt(path: string): Inode {
  if (!statSync(path).isDirectory()) return readFileSync(path, "utf8");
  return Object.fromEntries(readdirSync(path).map((name) => [name, statSync(join(path, name)).ino]));
}

/** Returns an empty directory, and a function that lists the files which the harshest power cut would leave in it. */
function recordedDisk() {
  const root = mkdtempSync(join(tmpdir(), "meshwork-power-cut-"));
  const paths = new Map<number, string>();
  const synced = new Map<number, Inode>();
  onTestFinished(
    replaceFileFunctions((real) => ({
      openSync: (...parameters: Parameters<typeof real.openSync>) => {
        const handle = real.openSync(...parameters);
        paths.set(handle, String(parameters[0]));
        return handle;
      },
      fsyncSync: (handle: number) => synced.set(fstatSync(handle).ino, inodeAt(paths.get(handle)!)),
    })),
  );
  onTestFinished(() => rmSync(root, { recursive: true }));
  const walk = (path: string, inode: Inode | undefined, find: (path: string, ino: number) => Inode | undefined) =>
    typeof inode !== "object"
      ? [[path.slice(root.length + 1), inode]]
      : Object.entries(inode).flatMap(([name, ino]): unknown[][] =>
          walk(join(path, name), find(join(path, name), ino), find),
        );
  return {
    root,
    present: () => Object.fromEntries(walk(root, inodeAt(root), inodeAt)),
    afterCut: () => Object.fromEntries(walk(root, synced.get(statSync(root).ino), (_, ino) => synced.get(ino))),
  };
}

type Step = (directory: string) => unknown;

const authorityIn = (directory: string) => Authority.open(join(directory, "shop.authority"));
const create: Step = (directory) => Authority.create(join(directory, "shop.authority"), "shop", "closed");
const invite = (nowMs: number) => (directory: string) =>
  createInvitation(directory, { mesh: "shop", role: "member", uses: 1, expiresAtMs: nowMs }, nowMs);
const TOKENS = { port: 1, token: "a", readToken: "b", telemetryToken: "c" };

/** The steps of commands. Each list ends with a change of a file of its kind. */
const COMMANDS: Partial<Record<StoredKind, Step[]>> = {
  clients: [(directory) => addClient(directory, "stolen", {}), (directory) => removeClient(directory, "stolen")],
  authority: [create, (directory) => authorityIn(directory).revoke("ab".repeat(32))],
  "authority-rules": [create, (directory) => new RulesFile(authorityIn(directory)).change([])],
  "authority-links": [create, (directory) => new LinksFile(authorityIn(directory)).change([])],
  "authority-revocations": [create, (directory) => authorityIn(directory).revocations.add(["ab".repeat(32)])],
  invitation: [invite(0), invite(1e12)],
  "secret-key": [(directory) => createSecretKeyFile(join(directory, "mesh.key"))],
  settings: [(directory) => createFile(join(directory, "etc/meshwork/shop.env"), "MESH_ID=shop\n", 0o600)],
  "last-start": [(directory) => saveLastStart(directory, { flags: {}, withheld: [], served: {} })],
  "console-access": [(directory) => saveAccess(directory, TOKENS)],
};

test.each(Object.entries(COMMANDS))("a power cut after a command undoes no change of the kind %s", (kind, steps) => {
  const { root, present, afterCut } = recordedDisk();
  makeDirectory(join(root, "new/node"), 0o700);
  for (const step of steps) {
    step(join(root, "new/node"));
    expect(afterCut()).toEqual(present());
  }
  expect(Object.keys(present()).map((path) => kindOfPath(path))).toContain(kind);
});

const SYNCED = Object.entries(STORED_KINDS).filter(([, { place, skipsSync }]) => place !== "bucket" && !skipsSync);

test.each(SYNCED.map(([kind]) => kind as StoredKind))(
  "a power cut undoes no write or removal of the kind %s",
  (kind) => {
    const { root, present, afterCut } = recordedDisk();
    const file = smallFileAt(join(root, "new/node/file"), kind);
    file.folder.make();
    for (const step of [() => file.write({ text: "old" }), () => file.write({ text: "new" }), () => file.remove()]) {
      step();
      expect(afterCut()).toEqual(present());
    }
  },
);
