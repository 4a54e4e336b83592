/**
 * Runs one schedule in which two sinks send a topic to one webhook, and judges it by docs/how-to/sinks.md. In a calm
 * schedule, nodes stop only gracefully and no answer is lost, so the receiver must get no event twice.
 */
import { changeConsumer, forEachFailed } from "@meshwork/events";
import { type Reaction, VirtualMesh, VirtualReceiver } from "@meshwork/events/testing";
import { FAILED_HEADER } from "@meshwork/protocol";

const STEPS = 25;
const RETRY_AFTER_S = 20;
const SETTLE_MS = 900_000;
const [KEEPERS, SINKS] = [
  ["office", "second"],
  ["a", "b"],
];
const RULE = { topic: "sales", writers: ["till"], readers: SINKS, keepers: KEEPERS };

export interface WebhooksResult {
  readonly failure: string | undefined;
  readonly faults: Readonly<Record<string, number>>;
}

export async function runWebhooks({ seed }: { readonly seed: number }): Promise<WebhooksResult> {
  const faults: Record<string, number> = {};
  const failure = await VirtualMesh.test((mesh) => runSchedule(mesh, seed, faults), seed).catch(String);
  return { failure: failure ?? undefined, faults };
}

function check(holds: boolean, finding: string): void {
  if (!holds) throw new Error(finding);
}

async function runSchedule(mesh: VirtualMesh, seed: number, counts: Record<string, number>): Promise<void> {
  const { random } = mesh;
  const [isCalm, isBatched, hasRule] = [seed % 3 === 0, random.chance(0.5), random.chance(0.5)];
  const receiver = new VirtualReceiver(mesh);
  const nodeOf = (name: string) => mesh.machine(name).node!;
  const start = (name: string) => {
    const node = mesh.start(name, KEEPERS.includes(name) ? { keep: ["sales"] } : {});
    if (SINKS.includes(name)) receiver.startSink(node, isBatched);
  };
  mesh.isClosed = mesh.provesTypes = hasRule;
  for (const name of [...KEEPERS, "till", ...SINKS]) start(name);
  if (hasRule) mesh.signRules([RULE], "office");

  let trouble: Reaction | undefined;
  let isPicky = true;
  const quietUntilMs = new Map<unknown, number>();
  let early: string | undefined;
  receiver.react = ({ from, atMs, events }) => {
    if (atMs < (quietUntilMs.get(from) ?? 0)) early = `${from.name} has ignored Retry-After`;
    if (typeof trouble === "object") quietUntilMs.set(from, atMs + 1_000 * RETRY_AFTER_S);
    return trouble ?? (isPicky && events.some(({ text }) => text.includes("bad")) ? 422 : 200);
  };
  const anyNode = () => random.pick([...KEEPERS, ...SINKS]);
  const troubles: Reaction[] = ["down", 302, 401, 404, 500, { status: 429, retryAfter: String(RETRY_AFTER_S) }];
  const calm = {
    trouble: () => (trouble = random.pick(troubles)),
    recovery: () => (trouble = undefined),
    restart: async (name = random.pick(SINKS)) => {
      await nodeOf(name).close();
      start(name);
    },
  };
  const rough = {
    "lost answers": () => (trouble = "lost"),
    "keeper's restart": () => calm.restart(random.pick(KEEPERS)),
    crash: (name = anyNode()) => {
      nodeOf(name).crash({ losesPower: random.chance(0.5) });
      start(name);
    },
    freeze: () => nodeOf(anyNode()).freeze(random.int(20_000)),
    split: () => mesh.split(...random.sample([...KEEPERS, ...SINKS], random.int(3))),
  };
  const faults: [string, () => unknown][] = Object.entries(isCalm ? calm : { ...calm, ...rough });
  const texts: string[] = [];
  for (let step = 0; step < STEPS; step++) {
    // Bad events are rare enough that the sink does not doubt its settings for long.
    const added = Array.from({ length: random.intBetween(1, 6) }, (_, at) =>
      random.chance(0.1) ? `bad ${step} ${at}` : `sale ${step} ${at}`,
    );
    await nodeOf("till").appendAll("sales", added);
    texts.push(...added);
    await mesh.sleep(random.int(random.pick([150, 12_000])));
    const [name, fault] = random.pick(faults);
    counts[name] = (counts[name] ?? 0) + 1;
    await fault();
    if (random.chance(0.4)) trouble = undefined;
  }
  trouble = undefined;
  mesh.heal();
  await nodeOf("till").append("sales", "last");
  texts.push("last");

  const received = () => receiver.accepted.map(({ text }) => text);
  await mesh.until(() => received().includes("last"), SETTLE_MS);
  await mesh.sleep(30_000);
  const isGood = (text: string) => !text.includes("bad");
  const firsts = [...new Set(received())];
  check(`${firsts.filter(isGood)}` === `${texts.filter(isGood)}`, `events are missing or out of order: ${firsts}`);
  check(!isCalm || firsts.length === received().length, `events were repeated without a crash: ${received()}`);
  check(early === undefined, early ?? "");

  const change = { topic: "sales", group: receiver.name, copies: 0 };
  const failed = async () => {
    const letters: { id: string | undefined; text: string }[] = [];
    await forEachFailed(nodeOf("office"), change, ({ headers, text }) =>
      letters.push({ id: headers[FAILED_HEADER.id], text: text() }),
    );
    return letters;
  };
  const letters = await failed();
  check(!letters.some(({ text }) => isGood(text)), "an event that was never refused is a dead letter");
  const isUnique = new Set(letters.map(({ id }) => id)).size === letters.length;
  check(isUnique || "split" in counts || "freeze" in counts, "an event has two dead letters");
  isPicky = false;
  await changeConsumer(nodeOf("office"), [], change, { action: "retry", kind: "group" });
  await mesh.until(() => new Set(received()).size === texts.length, SETTLE_MS).catch(() => {});
  check(new Set(received()).size === texts.length, "a refused event has not arrived after --retry");
  await mesh.sleep(30_000);
  check((await failed()).length === 0, "a dead letter is still listed after --retry");
}
