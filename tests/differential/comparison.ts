/**
 * Runs a script of MQTT client actions against Mosquitto, and records what each client receives at each step. Then it
 * runs the same script against the broker under test. At each step, it waits for as many messages as Mosquitto sent,
 * and compares them with Mosquitto's. If an extra message arrives late, the next step detects it.
 */
import { type Inbox, printMessage } from "./inbox.js";
import { hasOpenOrder, mergeCopies } from "./intended-differences.js";
import { type Broker, GROUP, Player } from "./player.js";
import { prefixOf, printScript, type Script, type Step } from "./script.js";

/** The packets that one client has received during one step. */
interface Batch {
  readonly messages: readonly string[];
  readonly answers: readonly string[];
  readonly hasOpenOrder: boolean;
}

/**
 * Runs the script against both brokers. If they differ, throws an error with the seed, the first difference and the
 * script up to that step.
 */
export async function compareBrokers(script: Script, mosquitto: Broker, candidate: Broker): Promise<void> {
  const recording: Map<string, Batch>[] = [];
  await play(script, mosquitto, "the reference", async (player, step) => {
    await player.settle();
    const due = [...player.inboxes].filter(([client]) => isDue(player, client, step));
    recording.push(new Map(due.map(([client, inbox]) => [client, takeBatch(inbox, step, mosquitto)])));
  });

  /**
   * The packets that each client should receive. For a slow client, they accumulate over several steps until it
   * resumes.
   */
  const expected = new Map<string, Batch[]>();
  await play(script, candidate, "the candidate", async (player, step) => {
    for (const [client, batch] of recording.shift()!) expected.set(client, [...(expected.get(client) ?? []), batch]);
    const due = () => [...player.inboxes.keys()].filter((client) => isDue(player, client, step));
    const countOf = (client: string) => (expected.get(client) ?? []).flatMap(({ messages }) => messages).length;
    const hasAll = (client: string) =>
      !isDue(player, client, step) || player.inboxOf(client).messages.length >= countOf(client);
    await player.progress.reaches(() => [...expected.keys()].every(hasAll));
    await player.settle();
    for (const client of due()) {
      compareBatches(client, expected.get(client) ?? [], takeBatch(player.inboxOf(client), step, candidate));
      expected.delete(client);
    }
  });
}

async function play(
  script: Script,
  broker: Broker,
  role: string,
  after: (player: Player, step: Step) => Promise<void>,
) {
  const player = new Player(prefixOf(script), broker);
  for (const [index, step] of script.steps.entries()) {
    try {
      await player.take(step);
      await after(player, step);
    } catch (error) {
      player.end();
      const repeat = `Repeat it with: node scripts/test-differential.mjs --seed ${script.seed} one-hub`;
      const summary = `seed ${script.seed}, step ${index} (${step.client} ${step.do}) at ${role}`;
      throw new Error(`${summary}: ${(error as Error).message}\n${printScript(script, index)}\n${repeat}`);
    }
  }
  player.end();
}

function isDue(player: Player, client: string, step: Step): boolean {
  return client === GROUP ? step.do === "compare group" : !player.isSlow(client);
}

/** Removes all received packets from a client's inbox, and returns them for comparison. */
function takeBatch(inbox: Inbox, step: Step, { isMosquitto }: Broker): Batch {
  const messages = inbox.messages.splice(0);
  // Do not merge duplicates after a SUBSCRIBE, because each of its filters correctly receives its own copy of a
  // retained message.
  const merged = isMosquitto && step.do !== "subscribe" ? mergeCopies(messages) : messages;
  return { messages: merged.map(printMessage), answers: inbox.answers.splice(0), hasOpenOrder: hasOpenOrder(step) };
}

function compareBatches(client: string, expected: readonly Batch[], actual: Batch): void {
  compareLists(`answer to ${client}`, byType(expected.flatMap(({ answers }) => answers)), byType(actual.answers));
  const rest = [...actual.messages];
  const ordered = (messages: readonly string[], batch: Batch) => (batch.hasOpenOrder ? messages.toSorted() : messages);
  const wanted = expected.flatMap((batch) => ordered(batch.messages, batch));
  const got = expected.flatMap((batch) => ordered(rest.splice(0, batch.messages.length), batch));
  compareLists(`message to ${client}`, wanted, [...got, ...rest]);
}

/**
 * Sorts a broker's acknowledgements by packet type, because the MQTT standard defines an order only among packets of
 * the same type.
 */
function byType(answers: readonly string[]): string[] {
  return answers.toSorted((a, b) => a.split(" ")[0]!.localeCompare(b.split(" ")[0]!));
}

function compareLists(what: string, expected: readonly string[], actual: readonly string[]): void {
  for (let at = 0; at < Math.max(expected.length, actual.length); at++) {
    if (expected[at] === actual[at]) continue;
    const difference = `${what} is [${actual[at] ?? "missing"}], at Mosquitto [${expected[at] ?? "none"}]`;
    throw new Error([difference, "Mosquitto:", ...expected, "The candidate:", ...actual].join("\n  "));
  }
}
