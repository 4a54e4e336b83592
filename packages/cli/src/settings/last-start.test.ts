import { expect, test } from "vitest";
import type { Values } from "./flags.js";
import { dropWarnings, startOf } from "./last-start.js";
import { mergeSettings } from "./settings.js";

const startWith = (flags: Values) =>
  startOf(mergeSettings({ flags, env: {}, cwd: "/srv", file: undefined }), undefined);

test("a node remembers no secret, and no flag that concerns one run", () => {
  const start = startWith({
    MESH_TICKET: "secret",
    MESH_TICKET_FILE: "ticket.txt",
    MESH_BACKBONE: "secret",
    MESH_CONSOLE_URL: "http://127.0.0.1:1",
    MESH_CONSOLE_TOKEN: "secret",
    MESH_SERVE: "price=http://user:secret@127.0.0.1:2",
    MESH_LOG_LEVEL: "debug",
    MESH_INBOX: "in",
  });
  expect(start).toEqual({
    flags: { MESH_INBOX: "/srv/in" },
    withheld: ["--backbone", "--url", "--token", "--serve"],
    served: {},
  });
});

test("a remembered flag is forgotten when the file sets its variable, but not when the environment does", () => {
  const last = startWith({ MESH_KEEP: "a", MESH_LABEL: "b" });
  const file = {
    name: "mesh.env",
    path: "/srv/mesh.env",
    directory: "/srv",
    lines: [{ name: "MESH_KEEP", value: "c", line: 1 }],
  };
  const settings = mergeSettings({ flags: {}, env: { MESH_LABEL: "d" }, cwd: "/srv", file, remembered: last.flags });
  expect(startOf(settings, last).flags).toEqual({ MESH_LABEL: "b" });
});

test.each<[Values, Values, string | undefined]>([
  [{ MESH_KEEP: "sales=30d,orders" }, { MESH_KEEP: "orders" }, "no longer keeps sales;"],
  [{ MESH_KEEP: "*" }, { MESH_KEEP: "sales" }, "no longer keeps *;"],
  [{ MESH_KEEP: "@acme/prices" }, { MESH_KEEP: "*" }, "no longer keeps @acme/prices;"],
  [{ MESH_KEEP: "sales=30d" }, { MESH_KEEP: "*" }, undefined],
  [{ MESH_KEEP: "sales=30d" }, { MESH_KEEP: "sales=60d" }, undefined],
  [{ MESH_KEEP: "sales=365d" }, { MESH_KEEP: "*=7d" }, "keeps less of sales "],
  [{ MESH_KEEP: "*" }, { MESH_KEEP: "*,sales=1GB" }, "keeps less of sales "],
  [{ MESH_KEEP: "sales" }, { MESH_KEEP: "sales=compact" }, "keeps less of sales "],
  [{ MESH_KEEP: "prices=compact,prices=30d" }, { MESH_KEEP: "prices=30d" }, "keeps less of prices "],
  [{ MESH_KEEP: "*=compact,*=30d" }, { MESH_KEEP: "*=compact,*=30d,prices=60d" }, "keeps less of prices "],
  [{ MESH_KEEP: "prices=compact" }, { MESH_KEEP: "prices" }, undefined],
  [{ MESH_KEEP: "sales=365d" }, { MESH_KEEP: "*=7d,sales=365d" }, undefined],
  [{ MESH_KEEP: "sales" }, { MESH_KEEP: "sales=soon" }, undefined],
  [{ MESH_KEEP: "sales" }, { MESH_KEEP: "sales=archive,sales=1GB" }, undefined],
  [{ MESH_KEEP: "sales=archive,sales=1GB" }, { MESH_KEEP: "sales=1GB" }, "keeps less of sales "],
  [{ MESH_KEEP: "sales=archive,sales=1GB" }, { MESH_KEEP: "*" }, "no longer archives sales,"],
  [{ MESH_ARCHIVE: "/mnt/a" }, { MESH_ARCHIVE: "/mnt/b" }, "archive is now /mnt/b"],
  [{ MESH_HTTP: "127.0.0.1:8080" }, {}, "no longer listens on 127.0.0.1:8080"],
  [{ MESH_BIND_ADDR: "0.0.0.0:4711" }, { MESH_BIND_ADDR: "0.0.0.0:4712" }, "no longer listens on 0.0.0.0:4711"],
  [{ MESH_MQTT: "1883" }, { MESH_MQTT: "127.0.0.1:1883" }, undefined],
  [{ MESH_BIND_ADDR: "127.0.0.1:0" }, {}, undefined],
])("a change from %o to %o warns: %s", (before, now, warning) => {
  const expected = warning === undefined ? [] : [expect.stringContaining(warning)];
  expect(dropWarnings(startWith(before), startWith(now))).toEqual(expected);
});
