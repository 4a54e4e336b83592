/**
 * Tests that the API accepts promises, buffers, errors and signals for which `instanceof` fails. Such values can come
 * from `vm` contexts, test runners, polyfills and other libraries.
 */
import { text } from "node:stream/consumers";
import { runInNewContext } from "node:vm";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Handler, MeshNode, StreamHandler } from "../api/types.js";
import { resolveOptions } from "../config/options.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

/** Evaluates an expression in a new `vm` context, which has its own built-in classes. */
const foreign = (code: string) => runInNewContext(`(${code})`, { setTimeout });
/** A minimal thenable, which is not a real promise. */
const thenable: (value: unknown) => PromiseLike<unknown> = foreign(
  "(value) => ({ then: (resolve) => setTimeout(() => resolve(typeof value === 'function' ? value() : value), 5) })",
);

const nodes = new MemoryNodes();
let caller: MeshNode;
let server: MeshNode;
beforeAll(async () => {
  [caller, server] = await nodes.pair();
});
afterAll(() => nodes.close());

let count = 0;
async function ask(handler: Handler, body?: unknown, options = {}): Promise<string> {
  const operation = `ask-${count++}`;
  server.handle(operation, handler);
  return (await caller.request(server.id, operation, body, options)).text();
}

async function open(handler: StreamHandler) {
  const operation = `stream-${count++}`;
  server.handleStream(operation, handler);
  return caller.openStream(server.id, operation);
}

describe("A handler may return", () => {
  test.each([
    ["a promise", "Promise.resolve('text')", "text"],
    ["a promise of an object", "(async () => ({ body: 42 }))()", "42"],
    ["bytes", "Uint8Array.of(104, 105)", "hi"],
    ["a buffer", "Uint8Array.of(104, 105).buffer", "hi"],
    ["a list", "[1]", "[1]"],
    ["an empty object", "{}", ""],
  ])("%s of another realm", async (_, code, expected) => {
    expect(await ask(() => foreign(code))).toBe(expected);
  });

  test("anything with a method `then`", async () => {
    expect(await ask(() => thenable("later"))).toBe("later");
  });
});

test("Bodies may be bytes of another realm", async () => {
  expect(await ask(({ text }) => text(), foreign("Uint8Array.of(104, 105)"))).toBe("hi");
});

test("Errors of another realm keep their message and code", async () => {
  const thrown = "Object.assign(new TypeError('no file'), { code: 'ENOENT' })";
  const failure = { handlerCode: "ENOENT", message: expect.stringContaining("no file") };
  const fail = () => {
    throw foreign(thrown);
  };
  await expect(ask(fail)).rejects.toMatchObject(failure);
  await expect(ask(() => foreign(`Promise.reject(${thrown})`))).rejects.toMatchObject(failure);
  await expect(text(await open(fail))).rejects.toMatchObject(failure);
  await expect(text(await open((stream) => stream.destroy(foreign(thrown))))).rejects.toMatchObject(failure);
});

test("A stream takes bytes of another realm, and ends with any promise", async () => {
  const stream = await open((stream) => {
    stream.write(foreign("Uint8Array.of(104, 105)"));
    return thenable(undefined);
  });
  expect(await text(stream)).toBe("hi");
});

test("A listener that returns any promise gets the next message after it", async () => {
  const seen: string[] = [];
  const heard = new Promise<void>((resolve) => {
    server.subscribe("prices", ({ text }) => {
      seen.push(`begin ${text()}`);
      return thenable(() => {
        if (seen.push(`end ${text()}`) === 4) resolve();
      });
    });
  });
  await Promise.all([server.publish("prices", "1"), server.publish("prices", "2")]);
  await heard;
  expect(seen).toEqual(["begin 1", "end 1", "begin 2", "end 2"]);
});

test("The signal of a polyfill cancels a request", async () => {
  const listeners = new Set<() => void>();
  // The signals of older polyfills have no `reason`.
  const signal = {
    aborted: false,
    addEventListener: (_: string, listener: () => void) => listeners.add(listener),
    removeEventListener: (_: string, listener: () => void) => listeners.delete(listener),
  };
  const waiting = ask(() => new Promise(() => {}), "", { signal });
  await expect.poll(() => server.stats().sizes.requestsRunning).toBe(1);
  signal.aborted = true;
  for (const listener of [...listeners]) listener();
  await expect(waiting).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
  expect(listeners.size).toBe(0);
});

test("A path may be a file URL of any class", () => {
  const { protocol, href } = new URL("file:///var/lib/shop");
  const dataDir = { protocol, href } as unknown as string;
  expect(resolveOptions({ mesh: "m", type: "a", dataDir }, {}).dataDir).toBe("/var/lib/shop");
});

test("A program may replace the global Promise, as with bluebird", async () => {
  const original = globalThis.Promise;
  globalThis.Promise = class extends original {} as typeof Promise;
  try {
    const told = new original<string>((resolve) => void server.handle("tell", ({ text }) => resolve(text())));
    await Promise.all(["first", "second"].map((word) => caller.send(server.id, "tell", word)));
    expect(await told).toBe("first");
    expect(await ask(async () => "yes")).toBe("yes");
  } finally {
    globalThis.Promise = original;
  }
});
