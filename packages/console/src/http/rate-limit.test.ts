import { expect, test } from "vitest";
import { startHarness } from "../../test/harness.js";
import { RateLimit } from "./rate-limit.js";

/**
 * Counts how many requests the rate limit allows before it refuses one. Also checks that a further request is refused
 * too.
 */
function passing(
  limit: RateLimit,
  address: string,
  kind: Parameters<RateLimit["take"]>[1],
  nowMs: number,
  attempts = 5_000,
) {
  for (let passed = 0; passed < attempts; passed++) {
    try {
      limit.take(address, kind, nowMs);
    } catch (error) {
      expect(error).toMatchObject({ code: "MESH_E_RATE_LIMITED", status: 429 });
      expect(() => limit.take(address, kind, nowMs)).toThrow();
      return passed;
    }
  }
  return attempts;
}

test("a client may send a burst of ten seconds, then the rate; each kind and each client has its own bucket", () => {
  const limit = new RateLimit(100);
  expect(passing(limit, "127.0.0.1", "read", 0)).toBe(1_000);
  expect(passing(limit, "127.0.0.1", "read", 1_000)).toBe(100);
  expect(passing(limit, "127.0.0.1", "act", 1_000)).toBe(1_000);
  expect(passing(limit, "127.0.0.1", "refused", 1_000)).toBe(250);
  expect(passing(limit, "127.0.0.1", "intake", 1_000)).toBe(2_500);
  expect(passing(limit, "192.0.2.1", "read", 1_000)).toBe(1_000);
  expect(passing(limit, "127.0.0.1", "read", 3_600_000)).toBe(1_000);
});

test("a clock that steps back refills nothing", () => {
  const limit = new RateLimit(10);
  expect(passing(limit, "127.0.0.1", "read", 10_000)).toBe(100);
  expect(passing(limit, "127.0.0.1", "read", 0)).toBe(0);
});

test("different addresses of one host count as one client", () => {
  const limit = new RateLimit(10);
  expect(passing(limit, "::ffff:192.0.2.1", "read", 0)).toBe(100);
  expect(passing(limit, "192.0.2.1", "read", 0)).toBe(0);
  expect(passing(limit, "2001:db8:0:7::1", "read", 0)).toBe(100);
  expect(passing(limit, "2001:db8::7:a:b:c:d", "read", 0)).toBe(0);
  expect(passing(limit, "2001:db8:0:8::1", "read", 0)).toBe(100);
  expect(passing(limit, "::1", "read", 0)).toBe(100);
});

test("the number of clients is bounded, and a rate of 0 means no limit", () => {
  const limit = new RateLimit(1);
  for (let i = 0; i < 3_000; i++) limit.take(`10.0.${i >> 8}.${i & 255}`, "page", 0);
  expect(limit.size).toBe(1_024);
  expect(passing(new RateLimit(0), "127.0.0.1", "act", 0)).toBe(5_000);
});

test("over HTTP, too many requests get a coded 429, and requests without a token use up no other quota", async () => {
  const {
    console,
    post,
    call: ask,
  } = await startHarness({
    limits: { requestsPerSecond: 2 },
    clock: { nowMs: () => 1_000, wallMs: () => Date.now() },
  });
  const statuses = async (times: number, send: () => Promise<{ status: number }>) => {
    const counts: Record<number, number> = {};
    for (let i = 0; i < times; i++) {
      const { status } = await send();
      counts[status] = (counts[status] ?? 0) + 1;
    }
    return counts;
  };
  const refused = await statuses(30, () => fetch(`${console.url}/api/nodes`));
  expect(refused).toEqual({ 401: 5, 429: 25 });
  const read = await statuses(60, () => ask("/api/nodes"));
  expect(read).toEqual({ 200: 20, 429: 40 });
  expect(console.sizes().rateLimitedClients).toBe(1);
  const last = await ask("/api/nodes");
  expect([last.status, last.headers.get("retry-after"), (await last.json()).code]).toEqual([
    429,
    "1",
    "MESH_E_RATE_LIMITED",
  ]);
  // A POST request is still accepted, because requests that change something have a separate rate limit.
  expect((await post("/api/demo")).status).not.toBe(429);
  await console.close();
});
