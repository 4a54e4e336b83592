import { describe, expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import { checkSchemas, withSchemas } from "./typed-topics.js";

/** Accepts `{ cents }`, upgrades the old shape `{ euros }`, and throws on null. */
function validate({ cents, euros }) {
  if (typeof euros === "number") return { value: { cents: 100 * euros } };
  return typeof cents === "number"
    ? { value: { cents } }
    : { issues: [{ message: "no number", path: [{ key: "cents" }] }] };
}

/** The asynchronous schema answers sooner for a larger value, so that later checks overtake earlier checks. */
const VALIDATORS = {
  "a synchronous": () => validate,
  "an asynchronous": (clock) => (value) =>
    new Promise((resolve) => clock.after(value?.cents === 1 ? 50 : 5, () => resolve(value))).then(validate),
};
const REFUSED = { code: "MESH_E_SCHEMA", message: expect.stringContaining("cents: no number") };

async function all(events) {
  const list = [];
  for await (const event of events) list.push(event);
  return list;
}

describe.each(Object.entries(VALIDATORS))("with %s schema", (_, validatorOf) => {
  const withNode = (run) => () =>
    VirtualMesh.test(async (mesh) => {
      const plain = mesh.start("office", { keep: ["sales"] });
      const misfits = [];
      const sales = { "~standard": { validate: validatorOf(plain.events.clock) } };
      const typed = withSchemas(plain, { sales }, (notice) => misfits.push(notice));
      const stored = async () => (await all(plain.read("sales", { live: false }))).map((event) => event.text());
      await run({ mesh, plain, typed, misfits, stored });
    });

  test(
    "each way to write refuses a wrong value, and stores nothing",
    withNode(async ({ typed, stored }) => {
      const table = await typed.table("sales");
      for (const wrong of [{}, { cents: "1" }, { cents: Number.NaN }]) {
        await expect(typed.append("sales", wrong)).rejects.toMatchObject(REFUSED);
        await expect(typed.appendAll("sales", [{ cents: 1 }, wrong])).rejects.toMatchObject({ ...REFUSED, stored: 0 });
        await expect(typed.appendAll("sales", new Set([wrong]))).rejects.toMatchObject(REFUSED);
        await expect(table.set("tea", wrong)).rejects.toMatchObject(REFUSED);
      }
      await expect(typed.append("sale", { cents: 1 })).rejects.toThrow("does not name the topic 'sale'");
      expect(await stored()).toEqual([]);
      await expect(typed.appendAll("sales", new Set([{ cents: 1 }, {}]))).rejects.toMatchObject({ stored: 1 });
    }),
  );

  test(
    "writes keep the order of their calls, and store the values as they were given",
    withNode(async ({ typed, plain }) => {
      const labels = ({ cents }) => ({ key: `k${cents}` });
      const reused = { cents: 1, note: "kept" };
      const writes = [
        typed.append("sales", reused),
        typed.append("sales", {}).catch(() => {}),
        typed.appendAll("sales", [{ cents: 2 }, { cents: 3 }], { labels }),
        typed.appendAll("sales", new Set([{ cents: 4 }, { cents: 5 }]), { labels }),
      ];
      reused.cents = 9;
      await Promise.all(writes);
      const events = await all(plain.read("sales", { live: false }));
      expect(events.map((event) => [event.key, event.json()])).toEqual([
        [undefined, { cents: 1, note: "kept" }],
        ...[2, 3, 4, 5].map((cents) => [`k${cents}`, { cents }]),
      ]);
    }),
  );

  test(
    "a reader reports what does not fit, and its last event has no `more`",
    withNode(async ({ typed, plain, misfits }) => {
      await plain.appendAll("sales", ["no JSON", { cents: 1 }, "null", { euros: 2 }, {}]);
      const events = await all(typed.read("sales", { live: false }));
      expect(events.map((event) => [event.json().cents, event.more])).toEqual([
        [1, true],
        [200, false],
      ]);
      expect(misfits).toHaveLength(3);
    }),
  );

  test(
    "a named reader passes skipped events only when the events before them are confirmed",
    withNode(async ({ mesh, typed, plain }) => {
      const options = { reader: "report", live: false };
      const backlog = async () => (await all(plain.read("sales", options))).length;
      await plain.appendAll("sales", [{ cents: 1 }, {}]);
      await all(typed.read("sales", options));
      expect(await backlog()).toBe(2);
      for await (const event of typed.read("sales", options)) await event.done();
      expect(await backlog()).toBe(0);
      await plain.append("sales", {});
      await all(typed.read("sales", options));
      await mesh.sleep(1_000);
      expect(await backlog()).toBe(0);
    }),
  );

  test(
    "a job that does not fit becomes a dead letter, and its key goes on",
    withNode(async ({ mesh, typed, plain, misfits }) => {
      const handled = [];
      await typed.work("sales", { group: "fraud" }, (job) => handled.push(job.json()));
      await plain.appendAll("sales", [{}, { euros: 1 }], { labels: () => ({ key: "till" }) });
      const { value: failed } = await typed.untyped.read("sales.fraud.failed").next();
      expect(failed.headers["failed-error"]).toContain("cents: no number");
      await mesh.until(() => handled.length > 0);
      expect([handled, misfits.length]).toEqual([[{ cents: 100 }], 1]);
    }),
  );

  test(
    "a table leaves out a key while its value does not fit",
    withNode(async ({ mesh, typed, plain, misfits }) => {
      const raw = await plain.table("sales");
      await raw.set("tea", { euros: 3 });
      await raw.set("cake", "free");
      const table = await typed.table("sales");
      expect([[...table], table.size, table.has("cake")]).toEqual([[["tea", { cents: 300 }]], 1, false]);
      const shown = new Map(table);
      table.onChange((key, value) => shown.set(key, value));
      await table.set("cake", { cents: 7 }, { ifId: table.idOf("cake") });
      expect(table.get("cake")).toEqual({ cents: 7 });
      await Promise.all([raw.set("tea", {}), raw.set("cake", { cents: 1 }), raw.set("cake", { cents: 2 })]);
      await Promise.all([table.set("bun", { cents: 1 }), table.delete("bun")]);
      await mesh.sleep(1_000);
      expect(Object.fromEntries(shown)).toEqual({ cake: { cents: 2 } });
      expect([[...table.keys()], [...table.values()], misfits.length]).toEqual([["cake"], [{ cents: 2 }], 2]);
      await table.close();
    }),
  );
});

test.each([[["sales"]], [null], [{ sales: undefined }], [{ sales: { type: "object" } }]])(
  "%j are no schemas",
  (given) => {
    expect(() => checkSchemas(given)).toThrow(/topics.* must be/);
  },
);
