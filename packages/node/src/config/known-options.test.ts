import { pathToFileURL } from "node:url";
import { afterEach, expect, test, vi } from "vitest";
import type { NodeOptions } from "../api/types.js";
import { unknownNames } from "../values/unknown-names.js";
import { checkedOptions } from "./known-options.js";
import { warnOfUnknownVariables } from "./known-variables.js";

afterEach(() => vi.restoreAllMocks());

test("a misspelt name is reported together with the nearest valid one", () => {
  const known = ["mesh", "seeds", "dataDir"];
  expect(unknownNames(["mesh", "seeds"], known)).toBeUndefined();
  expect(unknownNames(["mesh", "seed", "datadir", "colour"], known)).toBe(
    "seed (did you mean seeds?), datadir (did you mean dataDir?), colour",
  );
});

test("an unknown option causes one warning, however many nodes get it", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const options = { mesh: "m", gossipInterval: 500 } as NodeOptions;
  checkedOptions(options);
  checkedOptions(options);
  expect(warned.mock.calls).toEqual([
    [expect.stringContaining("gossipInterval (did you mean gossipIntervalMs?)"), { code: "MESH_E_UNKNOWN_OPTION" }],
  ]);
});

test("an unknown variable causes a warning, unless Kubernetes or the mesh command has set it", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  warnOfUnknownVariables({
    PATH: "/bin",
    MESH_ID: "m",
    MESH_CONSOLE_URL: "http://127.0.0.1:1",
    MESH_DEBUG: "1",
    MESH_SERVICE_HOST: "10.0.0.1",
    MESH_PORT: "tcp://10.0.0.1:80",
    MESH_PORT_80_TCP_ADDR: "10.0.0.1",
  });
  expect(warned).not.toHaveBeenCalled();
  warnOfUnknownVariables({ MESH_SEED_NODE: "x", MESH_PORT: "4711" });
  expect(warned.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(/MESH_SEED_NODE \(did you mean MESH_SEED_NODES\?\), MESH_PORT$/),
  ]);
});

test("obvious forms of texts and lists are accepted, and others are named in the error", () => {
  const loose = (options: object) => checkedOptions(options as NodeOptions);
  expect(loose({ seeds: "a, b", observe: "shop", dataDir: pathToFileURL("/data") })).toMatchObject({
    seeds: ["a", "b"],
    observe: ["shop"],
    dataDir: "/data",
  });
  for (const [options, text] of [
    [{ mesh: 42 }, "mesh is 42; it must be text"],
    [{ seeds: [1] }, "seeds is [ 1 ]; it must be a list of strings"],
    [null, "the options are null"],
  ] as const) {
    expect(() => loose(options as object)).toThrow(
      expect.objectContaining({ code: "MESH_E_BAD_OPTION", detail: expect.stringContaining(text) }),
    );
  }
});
