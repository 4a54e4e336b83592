/**
 * Tests the limits of a node's inbox, which is the folder where the node stores the files that other members send to
 * it.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex } from "node:stream";
import type { IncomingStream } from "@meshwork/node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { inbox } from "./inbox.js";

const MAX_BYTES = 10_000;
let dataDir: string;
let directory: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-inbox-"));
  directory = join(dataDir, "inbox");
});
afterEach(() => rmSync(dataDir, { recursive: true }));

/** Creating a new inbox simulates a restart of the node. */
const newInbox = () => inbox({ mesh: "m", dataDir }, { directory, maxBytes: MAX_BYTES, onFile: () => {} });

async function send(receive: ReturnType<typeof newInbox>, from: string, bytes = MAX_BYTES): Promise<string> {
  const stream = Duplex.from({
    readable: [Buffer.alloc(bytes)],
    writable: async (all: AsyncIterable<unknown>) => {
      for await (const _ of all);
    },
  });
  const json = () => ({ name: "a file", bytes });
  try {
    await receive(stream, { from: { id: from, name: from, mesh: "m" }, json } as unknown as IncomingStream);
    return "stored";
  } catch (error) {
    return (error as { code: string }).code;
  }
}

test("one member fills half of an inbox, two fill all of it, also across restarts, until somebody moves a file", async () => {
  const outcomes = [];
  for (const from of ["ada", "ada", "ada", "ada", "ada", "ada", "bob"]) outcomes.push(await send(newInbox(), from));
  expect(outcomes).toEqual([...Array(5).fill("stored"), "MESH_E_REFUSED", "stored"]);
  const receive = newInbox();
  const sent = await Promise.all(Array.from({ length: 10 }, (_, at) => send(receive, `member ${at % 5}`)));
  expect(sent.filter((outcome) => outcome === "stored")).toHaveLength(4);
  expect(await send(receive, "eve", 0)).toBe("MESH_E_REFUSED");
  const files = readdirSync(directory);
  expect(files).toHaveLength(10);
  rmSync(join(directory, files[0]!));
  expect([await send(receive, "eve"), await send(receive, "eve")]).toEqual(["stored", "MESH_E_REFUSED"]);
});

test("parts of files whose node was killed go after a day", async () => {
  mkdirSync(directory);
  const [old, recent] = [`.${"a".repeat(16)}.part`, `.${"b".repeat(16)}.part`];
  for (const name of [old, recent, ".profile"]) writeFileSync(join(directory, name), "");
  utimesSync(join(directory, old), 0, 0);
  expect(await send(newInbox(), "ada")).toBe("stored");
  expect(readdirSync(directory).sort()).toEqual([recent, ".profile", "a file"].sort());
});
