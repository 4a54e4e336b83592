/**
 * Implements the option `topics` of `startNode`. The program gets a view of its node that checks values. Commands and
 * ports keep the node itself, so that an export, for example, still has every event.
 */
import { MeshError } from "@meshwork/base";
import type { TopicSchemas } from "../api/schema-types.js";
import type {
  AppendAllOptions,
  AppendOptions,
  GroupWork,
  ReadTopicOptions,
  TableOptions,
  TopicEvents,
  TopicTable,
  WorkHandler,
  WorkOptions,
} from "../api/types.js";
import type { EventsHost } from "../host.js";
import { isMany, type Many } from "../programs/append-all.js";
import type { BatchIterator } from "../topics/reading/batch-iterator.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { badOption } from "../values/arguments.js";
import { describe, kindOf } from "../values/user-values.js";
import { checkedTable } from "./checked-table.js";
import { fittingEvents } from "./fitting-events.js";
import { overlay } from "./overlay.js";
import { SchemaCheck, whenReady } from "./schema-check.js";

interface TopicCalls {
  readonly untyped?: unknown;
  append(topic: string, value?: unknown, options?: AppendOptions): Promise<number>;
  appendAll(topic: string, values: Many, options?: AppendAllOptions): Promise<number>;
  read(topic: string, options?: ReadTopicOptions): TopicEvents;
  work(topic: string, options: WorkOptions, handler: WorkHandler): Promise<GroupWork>;
  table(topic: string, options?: TableOptions): Promise<TopicTable>;
}

export function checkSchemas(schemas: TopicSchemas): void {
  if (kindOf(schemas) !== "[object Object]" && kindOf(schemas) !== "[object Module]")
    throw badOption("topics", schemas, "an object with a schema for each topic");
  for (const [name, schema] of Object.entries(schemas))
    if (typeof schema?.["~standard"]?.validate !== "function")
      throw badOption(
        `topics.${name}`,
        schema,
        "a Standard Schema, such as one of Zod 3.24 or later, Valibot or ArkType",
      );
}

export function withSchemas<Node extends TopicCalls>(
  node: Node,
  schemas: TopicSchemas,
  report: EventsHost["report"],
): Node {
  const checks = new Map(
    Object.entries(schemas).map(([name, schema]) => [name, new SchemaCheck(name, schema, report)]),
  );
  const checkOf = (topic: string): SchemaCheck => {
    const check = checks.get(topic);
    if (check !== undefined) return check;
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the option topics does not name the topic ${describe(topic)}`, {
      hint: "add the topic with its schema, or use node.untyped",
    });
  };
  return overlay<TopicCalls>(node, {
    untyped: node,
    append: async (topic, value, options) =>
      checkOf(topic).write([value], ([body]) => node.append(topic, body, options)),
    appendAll: async (topic, values, options) => appendAll(node, checkOf(topic), topic, values, options),
    read(topic, options) {
      const check = checkOf(topic);
      const events = node.read(topic, options) as BatchIterator<ReadEvent>;
      return events.through((batches) => fittingEvents(batches, check, options?.reader !== undefined));
    },
    async work(topic, options, handler) {
      const check = checkOf(topic);
      const checking: WorkHandler = (job) =>
        whenReady(check.apply(job), (fault) => {
          if (fault === undefined) return handler(job);
          throw job.giveUp(new MeshError("MESH_E_SCHEMA", fault));
        });
      return node.work(topic, options, typeof handler === "function" ? checking : handler);
    },
    async table(topic, options) {
      const check = checkOf(topic);
      return checkedTable(await node.table(topic, options), check);
    },
  }) as Node;
}

/** The node asks for the labels of each body once and in order, and the program's function gets that body's value. */
function appendAll(
  node: TopicCalls,
  check: SchemaCheck,
  topic: string,
  values: Many,
  { labels, ...options }: AppendAllOptions = {},
): Promise<number> {
  const store = (bodies: Many, nextValue: () => unknown) =>
    node.appendAll(topic, bodies, { ...options, labels: labels && (() => labels(nextValue())) });
  if (Array.isArray(values)) {
    const rest = values.toReversed();
    return check.write(values, (bodies) => store(bodies, () => rest.pop()));
  }
  let current: unknown;
  async function* encoded(): AsyncGenerator<Uint8Array> {
    for await (current of values) yield (await check.encode([current]))[0]!;
  }
  // The node itself refuses what is neither a list nor a stream.
  return check.write([], () => store(isMany(values) ? encoded() : values, () => current));
}
