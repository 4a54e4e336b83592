/** `mesh status`: prints a summary of the cluster. */
import { siteTitle } from "@meshwork/base";
import type { ClusterSummary } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { bytes, duration, number, UNKNOWN } from "../terminal/format.js";
import { Moments } from "../terminal/moments.js";
import { pairs } from "../terminal/table.js";
import { showLeaf } from "./leaf-status.js";

export function addStatus(program: Command, context: CommandContext): void {
  withConsole(
    program
      .command("status")
      .description("show a summary of the cluster, or on a leaf its home keeper and its data usage"),
  )
    .addHelpText(
      "after",
      examples([
        "mesh status",
        "mesh status > /dev/null || echo 'a node died, or worse'",
        "mesh status --json",
        "mesh status --data-dir /srv/shop/.mesh",
      ]),
    )
    .action(async (options: ClientOptions) => {
      const leaf = context.node?.stats().leaf;
      if (context.node && leaf) return showLeaf(context, context.node, leaf, options.json);
      const client = clientOf(context, options);
      const cluster = await client.call("GET /api/cluster");
      if (options.json) printJson(context, cluster);
      else
        context.io.out(
          describeCluster(
            cluster,
            new Moments(context.io.env, cluster.atMs),
            context.node === undefined ? client.url : undefined,
          ),
        );
      if (cluster.health?.state === "bad") context.setExitCode(1);
    });
}

/** Formats the health summary. Older consoles do not send one. */
function healthText(health: ClusterSummary["health"] | undefined): string {
  if (health === undefined) return UNKNOWN;
  const { text, names, labels = {}, forMs, advice, further, call } = health;
  const named = names.map((name) => siteTitle({ name, label: Object.hasOwn(labels, name) ? labels[name] : undefined }));
  const about = names.length === 0 ? "" : `: ${named.join(", ")}`;
  const since = forMs === null ? "" : `, for ${duration(forMs)}`;
  const trace = call === undefined ? "" : ` See \`mesh trace ${call.split("/")[0]}\`.`;
  const rest = further === 0 ? "" : ` ${further} more: see \`mesh console\`.`;
  return `${text}${about}${since}${advice === null ? "" : `. ${advice}`}${trace}${rest}`;
}

function offlineRows(offline: ClusterSummary["health"]["offline"], moments: Moments): [string, string][] {
  const { count = 0, sites = [] } = offline ?? {};
  const lines = sites.map((site) => `${siteTitle(site)} is offline since ${moments.short(site.sinceMs)}`);
  if (count > sites.length) lines.push(`${count - sites.length} more are offline: see \`mesh sites\``);
  return lines.map((line, at) => [at === 0 ? "sites" : "", line]);
}

/**
 * Returns a remark that says how many of the nodes are consoles. The `health` row of the output does not count
 * consoles, so without the remark the two node counts would seem to disagree.
 */
function consolesNote({ meshes }: ClusterSummary): string {
  const count = meshes.reduce((sum, { byType }) => sum + (byType.console ?? 0), 0);
  return count === 0 ? "" : ` (${count === 1 ? "1 node is a console" : `${count} nodes are consoles`})`;
}

/** `url` is the console's URL. It is undefined if a node answers the command. */
function describeCluster(cluster: ClusterSummary, moments: Moments, url: string | undefined): string {
  const { launcher, supervised, demo, stats, store } = cluster;
  // Older consoles do not send `bindings`.
  const bindings = Object.entries(cluster.bindings ?? {}).sort(([a], [b]) => a.localeCompare(b));
  const processes =
    supervised !== null
      ? `${supervised.running} of ${supervised.processes} running`
      : launcher === false
        ? "none of its own; it joined a running mesh"
        : "the supervisor does not answer";
  const meshes = cluster.meshes.map(({ mesh, live, suspected, byType }): [string, string] => {
    const types = Object.entries(byType).sort(([a], [b]) => a.localeCompare(b));
    const doubt = suspected === 0 ? "" : ` (${suspected} suspected)`;
    return [mesh, `${live} live${doubt}: ${types.map(([type, count]) => `${count} ${type}`).join(", ")}`];
  });
  const { name, pid, uptimeMs } = cluster.console;
  const process = `pid ${pid}, up ${duration(uptimeMs)}`;
  return pairs([
    ["health", healthText(cluster.health)],
    ...offlineRows(cluster.health?.offline, moments),
    url === undefined ? ["node", `${name} (${process})`] : ["console", `${url} (${name}, ${process})`],
    ["live", `${cluster.live} nodes, ${cluster.links} links${consolesNote(cluster)}`],
    ...meshes,
    ["processes", processes],
    [
      "frames",
      `${number(cluster.framesSentPerMinute)} sent, ${number(cluster.framesReceivedPerMinute)} received per minute`,
    ],
    [
      "statistics",
      `${stats.fresh} of ${stats.watched} nodes up to date, refreshed every ${duration(stats.intervalMs)}`,
    ],
    ["QUIC library", bindings.map(([binding, count]) => `${count} ${binding}`).join(", ") || UNKNOWN],
    ["demo traffic", demo === null ? UNKNOWN : demo.running ? "running" : "stopped"],
    ["traces", `${store.traces} traces, ${store.spans} spans, ${bytes(store.bytes)} of ${bytes(store.maxBytes)}`],
    ["spans dropped", number(cluster.telemetryDropped)],
  ]);
}
