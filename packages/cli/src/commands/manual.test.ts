import { expect, test } from "vitest";
import { mesh } from "../testing/command.js";

test.each(["configuration", "how-to/configuration", "docs/how-to/configuration.md#mqtt"])(
  "mesh manual %s prints the page",
  async (name) => {
    expect(await mesh(["manual", name])).toMatchObject({
      exitCode: 0,
      out: expect.stringMatching(/^# Configuration.*\n\n/),
    });
  },
);

test("mesh manual lists the pages with their titles, and names their directory", async () => {
  const { out } = await mesh(["manual"]);
  expect(out).toMatch(/^errors +Errors$/m);
  expect(out).toMatch(/The files are in .*docs\n$/);
});

test.each(["nothing", "../README", ""])("mesh manual refuses the page '%s'", async (name) => {
  expect(await mesh(["manual", name])).toEqual({
    exitCode: 2,
    out: "",
    err: expect.stringContaining("`mesh manual` lists the pages"),
  });
});
