import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { expect, test } from "vitest";
import { collect, collectPaths, quantity } from "./command.js";
import { readAsTyped } from "./typed-values.js";

function optionsOf(args: readonly string[], cwd = "."): unknown {
  const program = new Command().exitOverride().configureOutput({ outputError: () => {} });
  program
    .option("--mesh <mesh>", "", collect)
    .option("--type <type>")
    .option("--data-dir <path>")
    .option("--ticket-file <path>", "", collectPaths(cwd))
    .option("--for <time>", "", quantity("time"))
    .option("--limit <size>", "", quantity("bytes"))
    .option("--count <n>", "", quantity("whole", 1, 100_000))
    .option("--data <text>");
  const given: { args?: unknown } = {};
  program.argument("[name]").argument("[file...]");
  program.action((name: string | undefined, files: string[]) => {
    if (name !== undefined) given.args = [name, files];
  });
  readAsTyped(program);
  program.parse([...args], { from: "user" });
  return { ...program.opts(), ...given };
}

test("letter case and outer spaces of names do not matter", () => {
  const args = ["--mesh", "Mesh1", "--mesh", "MESH2, mesh3 ", "--type", " Broker", "--data", " As It Is"];
  const wanted = { mesh: ["mesh1", "mesh2", "mesh3"], type: "broker", data: " As It Is" };
  expect(optionsOf(args)).toEqual(wanted);
  expect(optionsOf(["Mesh1.Broker.AB12CD", "A", "~/B"])).toEqual({
    args: ["mesh1.broker.ab12cd", ["A", join(homedir(), "B")]],
  });
});

test("paths may begin with ~ and contain commas", () => {
  expect(optionsOf(["--data-dir", "~/mm"])).toEqual({ dataDir: join(homedir(), "mm") });
  const directory = mkdtempSync(join(tmpdir(), "typed-"));
  try {
    writeFileSync(join(directory, "a,b"), "");
    const args = ["--ticket-file", "a,b", "--ticket-file", "c,d"];
    expect(optionsOf(args, directory)).toEqual({ ticketFile: ["a,b", "c", "d"] });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("times and sizes have units, and ambiguous numbers are refused", () => {
  expect(optionsOf(["--for", "1 h", "--limit", "64MB"])).toEqual({ for: 3_600_000, limit: 64e6 });
  expect(optionsOf(["--for", "90min"])).toEqual({ for: 5_400_000 });
  expect(() => optionsOf(["--count", "60.000"])).toThrow(/--count.*60 or 60000/);
  expect(() => optionsOf(["--count", "5,000"])).toThrow(/--count.*5 or 5000/);
});

test("a topic is in lower case unless it is marked as Kafka's, and --keep keeps both", () => {
  const [program, notes] = [new Command(), [] as string[]];
  program.option("--read <topic>", "", collect).option("--keep <topic>", "", collect);
  readAsTyped(program, (line) => notes.push(line));
  program.parse(["--read", "kafka:shop.public.Items,Sales,kafka:Shop.*", "--keep", "shop.public.Items"], {
    from: "user",
  });
  const items = "shop.public.items--gfiu1kw";
  expect(program.opts()).toEqual({ read: [items, "sales", "shop.*"], keep: ["shop.public.items", items] });
  expect(notes).toEqual([
    expect.stringMatching(/^Sales is read as sales; for Kafka's topic, write kafka:Sales or sales--/),
  ]);
});
