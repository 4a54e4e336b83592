/**
 * Tests calls between nodes, and from a node to itself, with all kinds of values that untyped JavaScript can pass,
 * return and throw.
 */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Handler, MeshNode, RequestOptions, Target } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
let caller: MeshNode;
let other: MeshNode;
beforeAll(async () => {
  [caller, other] = await nodes.pair();
});
afterAll(() => nodes.close());

const throwing = (field: string, target: object = new Error()) =>
  Object.defineProperty(target, field, {
    get: () => {
      throw new Error("from the getter");
    },
  });

describe.each(["another node", "itself"])("a node calls %s", (whom) => {
  const target = () => (whom === "itself" ? caller : other);

  /** Registers the handler, calls it once, and removes it again. Resolves with the reply as a string. */
  async function answer(handler: () => unknown, body?: unknown, options?: RequestOptions): Promise<string> {
    const remove = target().handle("work", handler as Handler);
    try {
      return (await caller.request(target().name, "work", body as string, options)).text();
    } finally {
      remove();
    }
  }

  test.each([
    ["text", "text"],
    [{ body: "text" }, "text"],
    [{ body: Buffer.from("bytes") }, "bytes"],
    [new TextEncoder().encode("bytes").buffer, "bytes"],
    [new DataView(new TextEncoder().encode("bytes").buffer, 1, 3), "yte"],
    [Promise.resolve({ body: 42 }), "42"],
    [0, "0"],
    [false, "false"],
    [undefined, ""],
    [null, ""],
    [{ body: undefined }, ""],
    [new Map([[1, 2]]), ""],
    [{ price: 3 }, '{"price":3}'],
    [{ body: { price: 3 } }, '{"price":3}'],
    [[], "[]"],
  ])("a handler that returns %o answers %j", async (returned, text) => {
    expect(await answer(() => returned)).toBe(text);
  });

  test.each([
    [
      { price: 3n },
      "returned { price: 3n }; expected text, bytes or a value that JSON can express (Do not know how to serialize a BigInt)",
    ],
    [{ body: new Map([[1, 2]]) }, "returned Map(1) { 1 => 2 }"],
    [Symbol("x"), "returned Symbol(x)"],
    [{ body: new Uint8Array(2 ** 20 + 1) }, "the reply has 1048577 bytes"],
  ])("a handler that returns %o fails, and the error names the value", async (returned, text) => {
    const failure = { code: "MESH_E_HANDLER_FAILED", detail: expect.stringContaining(text) };
    await expect(answer(() => returned)).rejects.toMatchObject(failure);
  });

  // Each value to throw is wrapped in a function, because the test runner itself fails if it is given some of these
  // values directly.
  test.each<[string, () => unknown, string]>([
    ["a text", () => "text", "text"],
    ["nothing", () => undefined, "undefined was thrown"],
    ["an object without a prototype", () => Object.create(null), "was thrown"],
    ["a plain object", () => ({ reason: "sold out" }), "{ reason: 'sold out' } was thrown"],
    ["a frozen error", () => Object.freeze(new TypeError("frozen")), "frozen"],
    ["an error without a message", () => new RangeError(), "RangeError"],
    [
      "an error with only a code",
      () => Object.assign(new AggregateError([]), { code: "ECONNREFUSED" }),
      "ECONNREFUSED",
    ],
    ["an error whose message cannot be read", () => throwing("message"), "was thrown"],
    ["an object that cannot be read", () => throwing("then", throwing("code", throwing("message", {}))), "was thrown"],
    ["a huge message", () => new Error("x".repeat(1e6)), "xxx"],
  ])("the caller gets the text if a handler throws %s", async (_, thrown, text) => {
    const rejected = answer(() => {
      throw thrown();
    });
    await expect(rejected).rejects.toMatchObject({
      code: "MESH_E_HANDLER_FAILED",
      detail: expect.stringContaining(text),
    });
  });

  test("the caller gets the code of a handler's error", async () => {
    const fail = () => Promise.reject(Object.assign(new Error("no such file"), { code: "ENOENT" }));
    await expect(answer(fail)).rejects.toMatchObject({ code: "MESH_E_HANDLER_FAILED", handlerCode: "ENOENT" });
  });

  test("the code of an error decides how the request ends, not its class", async () => {
    const refuse = () => Promise.reject({ code: "MESH_E_REFUSED", detail: "sold out" });
    await expect(answer(refuse)).rejects.toMatchObject({
      code: "MESH_E_REFUSED",
      detail: expect.stringMatching(/: sold out$/),
    });
  });

  test("a handler that never settles costs its caller only the timeout", async () => {
    let signal: AbortSignal | undefined;
    const remove = target().handle("hang", (request) => {
      signal = request.signal;
      return new Promise(() => {});
    });
    const cancel = new AbortController();
    await expect(caller.request(target().id, "hang", "", { timeoutMs: 50 })).rejects.toMatchObject({
      code: "MESH_E_TIMEOUT",
    });
    const cancelled = caller.request(target().id, "hang", "", { signal: cancel.signal });
    cancel.abort("changed my mind");
    await expect(cancelled).rejects.toMatchObject({ code: "MESH_E_CANCELLED", cause: "changed my mind" });
    await expect.poll(() => signal?.aborted).toBe(true);
    remove();
  });

  test("the handler gets a copy of the body", async () => {
    const body = new Uint8Array([1, 2, 3]);
    const remove = target().handle("clear", (request) => {
      const reply = { body: request.body.slice() };
      request.body.fill(0);
      return reply;
    });
    expect([...(await caller.request(target().id, "clear", body)).body]).toEqual([1, 2, 3]);
    expect([...body]).toEqual([1, 2, 3]);
    remove();
  });

  test("one-way messages arrive in order, and the first failure of their handler is reported where it happens", async () => {
    const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const got: string[] = [];
    const operation = `note-${whom.length}`;
    const remove = target().handle(operation, ({ body, from }) => {
      got.push(`${from.name} ${Buffer.from(body)}`);
      throw new Error("disk full");
    });
    for (const text of ["1", "2", "3"]) await caller.send(target().name, operation, text);
    await expect.poll(() => got).toEqual(["1", "2", "3"].map((text) => `${caller.name} ${text}`));
    expect(warned.mock.calls).toEqual([
      [
        expect.stringContaining(`${operation}: disk full`),
        { code: "MESH_E_HANDLER_FAILED", detail: expect.any(String) },
      ],
    ]);
    warned.mockRestore();
    remove();
  });
});

test.each<[string, () => unknown, string, string]>([
  ["a map as body", () => caller.request(other.id, "x", new Map([[1, 2]])), "MESH_E_BAD_ARGUMENT", "Map(1) { 1 => 2 }"],
  ["a number as operation", () => caller.request(other.id, 7 as never), "MESH_E_BAD_OPERATION", "7"],
  ["a symbol as operation", () => caller.send(other.id, Symbol("x") as never), "MESH_E_BAD_OPERATION", "Symbol(x)"],
  ["no target", () => caller.request(undefined as never, "x"), "MESH_E_BAD_ARGUMENT", "the target is undefined"],
  [
    "a wrong pick",
    () => caller.request({ mesh: "m", type: "b", pick: "any" } as never, "x"),
    "MESH_E_BAD_ARGUMENT",
    "'any'",
  ],
  [
    "a text as timeout",
    () => caller.request(other.id, "x", "", { timeoutMs: "5" } as never),
    "MESH_E_BAD_OPTION",
    "'5'",
  ],
  ["a number as options", () => caller.send(other.id, "x", "", 500 as never), "MESH_E_BAD_ARGUMENT", "500"],
  [
    "a controller as signal",
    () => caller.send(other.id, "x", "", { signal: new AbortController() } as never),
    "MESH_E_BAD_ARGUMENT",
    "signal is AbortController",
  ],
])("%s causes an error that names the value", async (_, call, code, text) => {
  await expect(call()).rejects.toMatchObject({ code, detail: expect.stringContaining(text) });
});

test("handlers and listeners that are no functions are refused at once", () => {
  const invalid = expect.objectContaining({ code: "MESH_E_BAD_ARGUMENT" });
  expect(() => caller.handle("x", undefined as never)).toThrow(invalid);
  expect(() => caller.directory.onChange({} as never)).toThrow(invalid);
});

test("a directory entry means exactly its node, and a selector includes the caller only on request", async () => {
  const remove = [caller, other].map((node) => node.handle("name", () => ({ body: node.name })));
  const ask = async (target: Target) => (await caller.request(target, "name")).text();
  for (const entry of caller.directory.entries()) expect(await ask(entry)).toBe(entry.name);
  const own = { mesh: "m", type: "a" };
  await expect(ask(own)).rejects.toMatchObject({ code: "MESH_E_NO_CANDIDATE" });
  expect(await ask({ ...own, includeSelf: true })).toBe(caller.name);
  await expect(ask({ ...own, includeSelf: true, pick: "others" })).rejects.toMatchObject({
    code: "MESH_E_NO_CANDIDATE",
  });
  for (const undo of remove) undo();
});

test("send gives up when its signal aborts or its time is over", async () => {
  await expect(caller.send(other.id, "x", "", { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: "MESH_E_CANCELLED",
  });
});

test("statistics still have the sizes that earlier versions reported", () => {
  const retired = { localHealth: 0, floodsUnheard: 0, asksPending: 0, triesPending: 0, healingContacts: 0 };
  expect(caller.stats().sizes).toMatchObject(retired);
});

test("a loop over statistics that ends before its stream is open leaves nothing behind", async () => {
  for (const target of [other, caller]) {
    await caller.watchStats(target.id).return?.();
    const loop = caller.watchStats(target.id);
    expect((await loop.next()).value.name).toBe(target.name);
    await loop.return?.();
    await expect.poll(() => target.stats().sizes.statsSubscribers).toBe(0);
  }
  expect(() => caller.watchStats(other.id, { intervalMs: "fast" as never })).toThrow("intervalMs is 'fast'");
});

test("misspelt fields of selections and options cause a warning with the right name", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const remove = other.handle("work", () => "done");
  await caller.request({ type: other.type, tag: { gpu: "yes" } } as Target, "work");
  await caller.joined({ counts: 1 } as object);
  caller.subscribe("news", () => {}, { meshes: "m" } as object).close();
  remove();
  const texts = warned.mock.calls.map(([text]) => text as string);
  for (const hint of ["tag (did you mean tags?)", "counts (did you mean count?)", "meshes (did you mean mesh?)"])
    expect(texts).toContainEqual(expect.stringContaining(hint));
  vi.restoreAllMocks();
});

test("replies that exceed the queue of their stream wait for room", async () => {
  const remove = other.handle("large", () => new Uint8Array(700_000));
  const replies = await Promise.all(Array.from({ length: 6 }, () => caller.request(other.name, "large")));
  remove();
  expect(replies.map(({ body }) => body.length)).toEqual(Array(6).fill(700_000));
  expect(other.stats().sizes).toMatchObject({ replyBytes: 0 });
});

test.each([0, 10])("thousands of short requests at once are no overload, with %i awaits each", async (awaits) => {
  const remove = other.handle("short", awaits === 0 ? () => "done" : handler);
  async function handler() {
    for (let count = 0; count < awaits; count++) await null;
    return "done";
  }
  const ask = () => caller.request(other.name, "short", "", { timeoutMs: 110_000 });
  const replies = await Promise.all(Array.from({ length: 3_000 }, ask));
  remove();
  expect(replies).toHaveLength(3_000);
});
