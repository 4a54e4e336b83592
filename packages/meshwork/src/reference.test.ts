import { expect, test } from "vitest";
import { commandReference } from "./commands.js";

const commands = await commandReference();

test("every command, argument and flag has a help text", () => {
  const all = commands.flatMap(({ name, text, parameters }) => [
    { name, text },
    ...parameters.map((parameter) => ({ name: `${name} ${parameter.term}`, text: parameter.text })),
  ]);
  expect(all.map(({ name }) => name)).toContain("mesh client add --read <topic>");
  expect(all.filter(({ text }) => text === "")).toEqual([]);
});

test("the examples in the help use commands and flags that exist", () => {
  const examples = commands.flatMap(({ epilogue }) => [...epilogue.matchAll(/^ {2}\$ (mesh [a-z-]+)([^|$#&\n]*)/gm)]);
  const wrong = examples.filter(([, command, rest = ""]) => {
    const family = commands.filter(({ name }) => `${name} `.startsWith(`${command} `));
    const known = family.flatMap(({ parameters }) => parameters.flatMap(({ term }) => term.split(" ")));
    const flags: string[] = rest.match(/(?<= )--[a-z-]+/g) ?? [];
    return command !== "mesh help" && (family.length === 0 || flags.some((flag) => !known.includes(flag)));
  });
  expect(examples.length).toBeGreaterThan(0);
  expect(wrong.map(([line]) => line)).toEqual([]);
});

test("no flag shows two defaults", () => {
  const parameters = commands.flatMap((command) => command.parameters);
  expect(parameters.filter(({ text }) => /default:.*default:/.test(text))).toEqual([]);
});
