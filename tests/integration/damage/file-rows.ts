/** The rows of the table of damage for the files that commands and the console use. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { processProblems } from "@meshwork/base/system";
import { Authority, bootNode, createSecretKeyFile, LinksFile, type MeshNode, RulesFile } from "@meshwork/node";
import { MemoryNetwork } from "@meshwork/transport";
import { readAccess, saveAccess } from "../../../packages/cli/src/console-server/saved-access.js";
import { readLastStart, saveLastStart } from "../../../packages/cli/src/settings/last-start.js";
import { People } from "../../../packages/console/src/access/people.js";
import { ChangeRecord } from "../../../packages/console/src/changes/change-record.js";
import { Journal } from "../../../packages/console/src/journal/journal.js";
import type { Row } from "./row.js";

type Write = (folder: string, version: number) => unknown;

/** `write` and `read` get the folder `machine`. */
function row(path: string, write: Write, read: (folder: string) => unknown, more: Partial<Row> = {}): Row {
  return {
    path: `machine/${path}`,
    prepare: async (directory, last) => {
      mkdirSync(join(directory, "machine"));
      for (let version = 1; version <= last; version++) await write(join(directory, "machine"), version);
    },
    ask: async (directory) => ({ [basename(path)]: { value: await read(join(directory, "machine")) } }),
    isOnlyCopy: true,
    ...more,
  };
}

const BACKUP = "the operator may put back a backup, and the next command fetches newer versions from the mesh";
const DELETED = "the manual tells the operator to delete the file";

const authorityIn = (folder: string) => Authority.open(join(folder, "shop.authority"));

/** The authority is a copy of the recorded one, so that both versions of a file have the same signer. */
const signed =
  (write: (authority: Authority, version: number) => unknown): Write =>
  (folder, version) => {
    if (version === 1) writeFileSync(join(folder, "shop.authority"), readFileSync(join(folder, "../shop.authority")));
    return write(authorityIn(folder), version);
  };

const idOf = (n: number) => String(n % 10).repeat(64);
const OF_AUTHORITY = { deliberate: { "an old version": BACKUP, "a missing file": BACKUP } };

export const AUTHORITY = row(
  "shop.authority",
  signed((authority, version) => authority.addIssuer(idOf(version))),
  (folder) => [authorityIn(folder).root, authorityIn(folder).charter.issuers],
  { deliberate: { "an old version": BACKUP } },
);

export const RULES = row(
  "shop.rules",
  signed((authority, days) => new RulesFile(authority).change([{ topic: "sales", days }])),
  (folder) => new RulesFile(authorityIn(folder)).rules,
  OF_AUTHORITY,
);

export const LINKS = row(
  "shop.links",
  signed((authority, n) =>
    new LinksFile(authority).change([{ name: "b", mesh: "b", root: idOf(n), seeds: [], offers: [] }]),
  ),
  (folder) => new LinksFile(authorityIn(folder)).links,
  OF_AUTHORITY,
);

const manyIds = (version: number) => Array.from({ length: 190 }, (_, n) => `${version}${n + 100}`.padEnd(64, "a"));

/** The first revocations fit into the charter, so it takes many to fill this file. */
export const REVOCATIONS = row(
  "shop.revoked",
  signed((authority, version) => manyIds(version).map((id) => authority.revoke(id))),
  (folder) => {
    const authority = authorityIn(folder);
    return [1, 2].flatMap(manyIds).filter((id) => authority.isRevoked(id)).length;
  },
  OF_AUTHORITY,
);

async function nameWithKey(folder: string): Promise<string> {
  const options = {
    mesh: "shop",
    type: "till",
    dataDir: join(folder, "till"),
    secretKeyFile: join(folder, "till.key"),
  };
  const node = await bootNode(options, { env: {}, bindEndpoint: (id) => new MemoryNetwork().bind({ id, alpns: [] }) });
  await node.close({ drainMs: 0 });
  return node.name;
}

export const KEY = row(
  "till.key",
  (folder, version) => version === 1 && createSecretKeyFile(join(folder, "till.key")) && nameWithKey(folder),
  nameWithKey,
);

export const LAST_START = row(
  "last-start.json",
  (folder, n) => saveLastStart(folder, { flags: { MESH_KEEP: `sales=${n}d` }, withheld: [], served: {} }),
  readLastStart,
  { deliberate: { "a missing file": DELETED } },
);

export const CONSOLE_ACCESS = row(
  "access.json",
  (folder, n) => saveAccess(folder, { port: n, token: idOf(n), readToken: idOf(n + 2), telemetryToken: idOf(n + 4) }),
  readAccess,
  { deliberate: { "a missing file": DELETED } },
);

const peopleIn = (directory: string) => new People({ directory, wallMs: () => 1_000, problems: processProblems });

export const CONSOLE_PEOPLE = row(
  "people.json",
  (folder, n) => peopleIn(folder).addToken(`person ${n}`, "viewer"),
  (folder) => peopleIn(folder).list(),
  { deliberate: { "a missing file": DELETED } },
);

/** The console's node knows no keeper, so all changes stay in the file. */
async function withChanges<T>(folder: string, work: (record: ChangeRecord) => Promise<T>): Promise<T> {
  const record = new ChangeRecord({ directory: { entries: () => [] } } as unknown as MeshNode, folder, processProblems);
  return work(record).finally(() => record.close());
}

const person = { name: "anna", role: "operator", via: "token" } as const;

export const CONSOLE_CHANGES = row(
  "unsent-changes.json",
  (folder, n) =>
    withChanges(folder, (record) =>
      record.add({ id: `${n}`, atMs: n, person, call: "", what: "", about: {}, outcome: "done" }),
    ),
  (folder) => withChanges(folder, async (record) => (await record.list(new AbortController().signal)).changes),
);

const journalIn = (folder: string) =>
  new Journal({
    directory: join(folder, "journal"),
    maxBytes: 1e6,
    wallMs: () => 1_000,
    content: "traces",
    problems: processProblems,
  });

export const JOURNAL = row(
  "journal/1000.jsonl",
  (folder, version) => {
    const journal = journalIn(folder);
    for (let n = 0; n <= version; n++) journal.append("mark", { text: `version ${version}` });
    return journal.close();
  },
  (folder) => [...journalIn(folder).read()],
  { deliberate: { "a missing file": DELETED, "an old version": "the console has not written while it was off" } },
);
