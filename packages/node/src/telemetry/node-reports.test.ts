import { processProblems } from "@meshwork/base/system";
import type { DirectoryEntry } from "@meshwork/protocol";
import type { Telemetry } from "@meshwork/telemetry";
import { expect, test } from "vitest";
import type { Directories } from "../directory/directories.js";
import { NodeReports } from "./node-reports.js";

/** Creates a `NodeReports` with fake telemetry, which passes each span to `onSpan`. */
function reporting(onSpan: (name: string, attributes: object) => unknown): NodeReports {
  const startSpan = (name: string, { attributes }: { attributes: object }) => {
    onSpan(name, attributes);
    return { end: () => {}, setStatus: () => {} };
  };
  const directories = { byId: () => undefined } as unknown as Directories;
  return new NodeReports({ startSpan } as unknown as Telemetry, "m.broker.a", directories, processProblems);
}

const entry = { id: "b", name: "m.broker.b", mesh: "m" } as DirectoryEntry;

test("the return of a member that was declared dead is reported as refuted", () => {
  const spans: string[] = [];
  const reports = reporting((name) => spans.push(name));
  const atMs = 0;
  reports.changed({ kind: "joined", entry, atMs }, false);
  reports.changed({ kind: "dead", entry, by: ["a"], atMs }, false);
  reports.changed({ kind: "joined", entry, atMs }, true);
  reports.changed({ kind: "suspected", entry, atMs }, false);
  reports.changed({ kind: "refuted", entry, atMs }, false);
  expect(spans).toEqual(["mesh.peer.dead", "mesh.peer.refuted", "mesh.peer.suspected", "mesh.peer.refuted"]);
});

test("the first addresses are no change, the first home relay is, and the order of addresses does not matter", () => {
  const spans: unknown[] = [];
  const reports = reporting((name, attributes) => spans.push([name, ...Object.values(attributes)]));
  reports.published(["a:1", "b:1"], undefined);
  reports.published(["b:1", "a:1"], "http://relay.test/");
  reports.published(["b:1"], "http://relay.test/");
  reports.published(["b:1"], undefined);
  reports.pathChanged("b", { kind: "relay", address: "http://relay.test/" });
  expect(spans).toEqual([
    ["mesh.relay.changed", "http://relay.test/"],
    ["mesh.addresses.changed", ["b:1"]],
    ["mesh.relay.changed", "none"],
    ["mesh.path.changed", "b", "relay", "http://relay.test/"],
  ]);
});
