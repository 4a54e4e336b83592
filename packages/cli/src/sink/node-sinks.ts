/**
 * Tracks the sinks that run in one node, whether its settings or a `mesh sink` command started them.
 *
 * All sinks end when the node closes. The number of sinks is bounded: apart from the configured sinks, each sink needs
 * a running command, and the node limits how many commands it runs.
 */
import { Sink, type SinkOptions } from "@meshwork/events/sink";
import type { MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import type { SinkSettings } from "@meshwork/postgres";
import { postgresTarget } from "@meshwork/postgres";
import { allSettled } from "@meshwork/protocol";

/**
 * A sink's label is cut to this length, because it becomes part of the name under which the sink reads. That name has
 * at most 128 bytes.
 */
const MAX_LABEL_CHARS = 110;

interface Running {
  readonly sink: Sink;
  readonly stop: () => void;
  readonly ended: Promise<void>;
}

interface RunOptions extends Pick<SinkOptions, "report" | "isFatal"> {
  readonly mesh?: string;
  readonly signal?: AbortSignal;
}

const sinksByNode = new WeakMap<MeshNode, Map<string, Running>>();

/** Runs a sink until the signal aborts or the node closes. */
export async function runSink(node: MeshNode, settings: SinkSettings, options: RunOptions): Promise<void> {
  const { mesh, signal, ...hooks } = options;
  if (signal?.aborted) return;
  const { events } = runtimeOf(node);
  const topic = events.topic(settings.topic, mesh);
  const sinks = sinksOf(node);
  const name = freeName(sinks, settings.label);
  const connect = postgresTarget(settings, topic.key);
  const sink = new Sink({ ...hooks, topic, name, connect, clock: events.clock, random: Math.random });
  const stopped = new AbortController();
  const stop = () => stopped.abort();
  signal?.addEventListener("abort", stop);
  const ended = sink.run(stopped.signal);
  sinks.set(name, { sink, stop, ended });
  try {
    await ended;
  } finally {
    sinks.delete(name);
    signal?.removeEventListener("abort", stop);
  }
}

/**
 * Returns a reader name that no other sink of this node uses, because keepers track only one reader per name and node.
 */
function freeName(sinks: ReadonlyMap<string, Running>, label: string): string {
  const first = `sink ${label.replace(/[^ -~]/g, "?").slice(-MAX_LABEL_CHARS)}`;
  let name = first;
  for (let number = 2; sinks.has(name); number++) name = `${first} (${number})`;
  return name;
}

function sinksOf(node: MeshNode): Map<string, Running> {
  const known = sinksByNode.get(node);
  if (known !== undefined) return known;
  const sinks = new Map<string, Running>();
  sinksByNode.set(node, sinks);
  runtimeOf(node).attach({
    sizes: () => ({
      sinks: sinks.size,
      sinkEvents: [...sinks.values()].reduce((sum, { sink }) => sum + sink.size, 0),
    }),
    close: async () => {
      for (const { stop } of sinks.values()) stop();
      await allSettled([...sinks.values()].map(({ ended }) => ended));
    },
  });
  return sinks;
}
