/** Changes at two sites that were cut off from each other. */
import { decodeEvent } from "@meshwork/protocol";
import { afterEach, expect, test } from "vitest";
import { StoredValues, type Topics } from "./stored-values.js";

const open: StoredValues[] = [];
afterEach(() => Promise.all(open.splice(0).map((values) => values.close())));

/** A node whose topic gets events of others when `arrive` is called. */
async function site(self: string, more: object = {}) {
  const written: object[] = [];
  let arrive: (event: object) => void = () => {};
  const topics = {
    keyOf: (name: string) => name,
    addTo: (
      _key: string,
      event: Uint8Array,
      _how: object,
      done: (error: unknown, incarnation: string, n: number) => void,
    ) => {
      const labels = decodeEvent(event);
      written.push({ ...labels, labels, headers: {}, id: `${self}/s/${written.length + 1}` });
      done(undefined, "s", written.length);
    },
    read: (_topic: string, { live, signal }: { live: boolean; signal: AbortSignal }) => ({
      async *batches() {
        while (live && !signal.aborted) {
          const event = await new Promise<object | undefined>((resolve) => {
            arrive = resolve;
            signal.addEventListener("abort", () => resolve(undefined));
          });
          if (event !== undefined) yield [event];
        }
      },
    }),
  } as unknown as Topics;
  const values = new StoredValues({
    topics,
    topic: "retained",
    self,
    onError: (error) => expect.fail(String(error)),
    ...more,
  });
  open.push(values);
  await values.start();
  return { values, written, arrive: (event: object) => arrive(event) };
}

const set = (values: StoredValues, change: Parameters<StoredValues["set"]>[1]) =>
  new Promise((resolve) => values.set("lamp", change, resolve));

test("an older value that comes later does not bring back what was deleted before it was known", async () => {
  const [one, other] = [await site("a"), await site("b")];
  await set(one.values, { body: Buffer.from("on") });
  await new Promise((resolve) => setTimeout(resolve, 2));
  await set(other.values, {});
  other.arrive(one.written[0]!);
  await new Promise((resolve) => setImmediate(resolve));
  expect(other.values.get("lamp")).toBeUndefined();
  one.arrive(other.written[0]!);
  await new Promise((resolve) => setImmediate(resolve));
  expect(one.values.get("lamp")).toBeUndefined();
});

test("one user cannot take all places", async () => {
  const { values } = await site("a", {
    maxKeys: 8,
    ownerOf: ({ headers }: { headers: { user: string } }) => headers.user,
  });
  const change = (user: string) => ({ body: Buffer.from("on"), headers: { user } });
  const refused: string[] = [];
  for (const user of ["lamp", "heater"])
    for (let number = 0; number < 5; number++)
      values.set(`${user}/${number}`, change(user), (error) => error && refused.push(`${user} ${number}`));
  expect(refused).toEqual(["lamp 4", "heater 2", "heater 3", "heater 4"]);
});
