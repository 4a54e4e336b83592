/**
 * Tests that a node does not leak one caller's AsyncLocalStorage context, in which programs keep their user, tenant or
 * span. Alice is the first caller of each API, and later callbacks for other users must not inherit her context.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type Context, context, ROOT_CONTEXT, type Span, type SpanOptions, trace } from "@opentelemetry/api";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const user = new AsyncLocalStorage<string>();
const asAlice = <T>(work: () => T): T => user.run("alice", work);
let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

test("handlers do not run in the context of the first caller", async () => {
  const node = await nodes.start("shop");
  const seen: Record<string, string | undefined> = {};
  const told = new Promise<void>((resolve) => {
    node.handle("tell", () => {
      seen.tell = user.getStore();
      resolve();
    });
  });
  node.handle("ask", () => {
    seen.ask = user.getStore();
  });
  node.handleStream("upload", (stream) => {
    seen.upload = user.getStore();
    stream.once("end", () => (seen.end = user.getStore()));
    return text(stream);
  });
  await asAlice(async () => {
    await node.request(node.id, "ask");
    await node.send(node.id, "tell");
    await told;
    const stream = await node.openStream(node.id, "upload");
    stream.end("x");
    await text(stream);
  });
  expect(seen).toEqual({ ask: undefined, tell: undefined, upload: undefined, end: undefined });
});

test("what a handler or listener enters does not reach the next one", async () => {
  const node = await nodes.start("shop");
  const seen: (string | undefined)[] = [];
  const enter = () => {
    seen.push(user.getStore());
    user.enterWith("alice");
  };
  node.handle("enter", enter);
  node.handleStream("enter", async () => enter());
  node.subscribe("prices", enter);
  node.directory.onChange(enter);
  const calls = [
    () => node.request(node.id, "enter"),
    () => node.send(node.id, "enter"),
    async () => text((await node.openStream(node.id, "enter")).end()),
    () => node.publish("prices", "1"),
    () => node.setTags({ round: String(seen.length) }),
  ];
  for (const call of [...calls, ...calls]) {
    const before = seen.length;
    await call();
    await expect.poll(() => seen.length).toBeGreaterThan(before);
  }
  expect(seen).not.toContain("alice");
});

test("an awaited call returns to its own context", async () => {
  const node = await nodes.start("shop");
  node.handle("ask", () => "yes");
  const after = await asAlice(async () => {
    await node.request(node.id, "ask");
    return user.getStore();
  });
  expect(after).toBe("alice");
});

test("listeners do not run in the context of the call that publishes or changes tags", async () => {
  const node = await nodes.start("shop");
  const seen: (string | undefined)[] = [];
  const heard = new Promise<void>((resolve) => {
    node.subscribe("prices", () => {
      seen.push(user.getStore());
      resolve();
    });
  });
  const changed = new Promise<void>((resolve) => {
    node.directory.onChange(() => {
      seen.push(user.getStore());
      resolve();
    });
  });
  await asAlice(async () => {
    await node.publish("prices", "1");
    node.setTags({ gpu: "yes" });
  });
  await Promise.all([heard, changed]);
  expect(new Set(seen)).toEqual(new Set([undefined]));
});

test("signals do not abort in the context of the call that closes the node", async () => {
  const node = await nodes.start("shop");
  let started = () => {};
  const running = new Promise<void>((resolve) => (started = resolve));
  const seen = new Promise((resolve) => {
    node.handle("pack", ({ signal }) => {
      signal.addEventListener("abort", () => resolve(user.getStore()));
      started();
      return new Promise(() => {});
    });
  });
  node.request(node.id, "pack").catch(() => {});
  await running;
  await asAlice(() => node.close({ drainMs: 0 }));
  expect(await seen).toBeUndefined();
});

/**
 * Starts a node and runs `work` on it. Returns the id of each span's parent, as a program's own OpenTelemetry SDK would
 * see it.
 */
async function traced(work: (node: MeshNode) => Promise<void>): Promise<Map<string, string | undefined>> {
  const parents = new Map<string, string | undefined>();
  let count = 0;
  const startSpan = (name: string, { attributes }: SpanOptions, parent: Context): Span => {
    const spanId = (++count).toString(16).padStart(16, "0");
    parents.set(`${name} ${attributes?.["mesh.operation"] ?? ""}`, trace.getSpan(parent)?.spanContext().spanId);
    return trace.wrapSpanContext({ traceId: "1".repeat(32), spanId, traceFlags: 1 });
  };
  const node = await nodes.start("shop", { telemetry: { tracerProvider: { getTracer: () => ({ startSpan }) } } });
  await work(node);
  return parents;
}

test("a span that a directory listener starts does not belong to the boot, nor to the call that caused the change", async () => {
  const program = trace.setSpan(
    ROOT_CONTEXT,
    trace.wrapSpanContext({ traceId: "2".repeat(32), spanId: "f".repeat(16), traceFlags: 1 }),
  );
  const parents = await context.with(program, () =>
    traced(async (node) => {
      node.handle("ask", () => "yes");
      const asked = new Promise<void>((resolve) => {
        const stop = node.directory.onChange(() => {
          stop();
          void node.request(node.id, "ask").then(() => resolve());
        });
      });
      node.setTags({ gpu: "yes" });
      await asked;
    }),
  );
  expect([...parents].find(([name]) => name.startsWith("mesh.message.sent"))?.[1]).toBeUndefined();
});

test("a slow topic listener handles each message in the trace of that message", async () => {
  const parents: (string | undefined)[] = [];
  await traced(async (node) => {
    const heard = new Promise<void>((resolve) => {
      node.subscribe("prices", async () => {
        parents.push(trace.getActiveSpan()?.spanContext().spanId);
        await sleep(20);
        if (parents.length === 3) resolve();
      });
    });
    await Promise.all(["1", "2", "3"].map((price) => node.publish("prices", price)));
    await heard;
  });
  expect(new Set(parents).size).toBe(3);
});
