/** Prints `mesh status` for a leaf. The leaf has all these figures itself, so the command causes no network traffic. */

import type { MeshNode, NodeStats } from "@meshwork/node";
import { meshTimeOf } from "@meshwork/node/parts";
import { TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import { type CommandContext, printJson } from "../terminal/command.js";
import { duration } from "../terminal/format.js";
import { Moments } from "../terminal/moments.js";
import { problemRows } from "../terminal/problem-lines.js";
import { pairs } from "../terminal/table.js";

type LeafStats = NonNullable<NodeStats["leaf"]>;

export async function showLeaf(
  context: CommandContext,
  node: MeshNode,
  leaf: LeafStats,
  isJson = false,
): Promise<void> {
  const { name, uptimeMs, disk, problems } = node.stats();
  const topics = (await node.request(node.id, TOPIC_OPERATIONS.figures)).json() as TopicFigures[];
  const waiting = topics.reduce((sum, topic) => sum + topic.waiting, 0);
  const missing = topics.reduce((sum, topic) => sum + (topic.missing ?? 0), 0);
  const forbidden = topics.filter(({ isForbidden }) => isForbidden).map(({ topic }) => topic);
  const isDiskFull = disk?.freeBytes === 0;
  const { home, trouble, isRelayed, sentBytes, receivedBytes, bytesPerMonth } = leaf;
  const hasError = problems?.open.some(({ severity }) => severity === "error");
  if (home === undefined || hasError || isDiskFull || forbidden.length > 0) context.setExitCode(1);
  const troubles = { ...(missing > 0 && { missing }), ...(forbidden.length > 0 && { forbidden }) };
  if (isJson) return void printJson(context, { name, uptimeMs, leaf, waiting, disk, problems, ...troubles });
  const path = isRelayed ? "through a relay, whose own bytes are not counted" : "direct";
  const month =
    bytesPerMonth === undefined ? "known two minutes after the start" : `${metered(bytesPerMonth)} at the rate so far`;
  context.io.out(
    pairs([
      ["leaf", `${name} (pid ${process.pid}, up ${duration(uptimeMs)})`],
      ["home", home === undefined ? `none: ${trouble}` : `${home} (${path})`],
      ["waiting", `${waiting} unconfirmed ${waiting === 1 ? "event" : "events"}`],
      ...(missing > 0 ? [["missing", `${missing} damaged ${missing === 1 ? "event" : "events"}`] as const] : []),
      ...forbidden.map((topic) => ["forbidden", `--follow names ${topic}, but a rule forbids reading it`] as const),
      [
        "disk",
        isDiskFull
          ? `${disk.isReadOnly ? "read-only" : "full"}, so appends fail`
          : disk
            ? `${metered(disk.freeBytes)} free`
            : "unknown",
      ],
      ...(problems ? problemRows(problems, new Moments(context.io.env, meshTimeOf(context.node))) : []),
      ["sent", metered(sentBytes)],
      ["received", metered(receivedBytes)],
      ["a month", month],
    ]),
  );
}

/** Formats bytes in decimal units (1 MB = 1,000,000 bytes), because mobile data plans use those units. */
function metered(bytes: number): string {
  const [size, unit] = bytes < 1e6 ? [1e3, "kB"] : bytes < 1e9 ? [1e6, "MB"] : [1e9, "GB"];
  return `${(bytes / size).toFixed(1)} ${unit}`;
}
