/** Sends the events of one topic to a stream of `POST /watch`. */
import { KEEPERS_WORD } from "@meshwork/log";
import type { Client } from "../access/clients-file.js";
import { checkOfEvents } from "../access/permissions.js";
import type { HttpHost } from "../host.js";
import { keyFilterIn, quantityIn, textIn, timeIn, wordIn } from "../query.js";
import { framed } from "../topics/event-lines.js";
import { beginningOf, firstIdOf, idsOf } from "../topics/first-id.js";
import { admitted, badAfter } from "../topics/read.js";
import { type Outlet, sendEvents } from "../topics/send-events.js";
import type { Attempt } from "./entries.js";

export async function watchTopic(host: HttpHost, client: Client, attempt: Attempt): Promise<void> {
  const { entry, share, signal } = attempt;
  const { watch, name, query } = entry;
  const [mesh, key, given] = [textIn(query, "mesh"), keyFilterIn(query), textIn(query, "after")];
  const relative = { last: quantityIn(query, "last", "whole"), since: timeIn(query, "since", host.events.knownTimeMs) };
  const topic = host.events.topic(name, mesh);
  const from = wordIn(query, "from", ["disk"]);
  topic.checkReadable(from);
  if (!topic.isKept && from === undefined) share.hold("keeperStreams");
  let position = given ?? (await firstIdOf(host, name, { ...relative, mesh, key, from }, share));
  const { after: text = "", ...since } = beginningOf(position ?? "");
  const beginning = position === undefined ? relative : since;
  const gate = given && text ? await topic.gate(share) : KEEPERS_WORD;
  const after = await admitted(text, gate, share, share.count("overhead"), badAfter);
  const outlet: Outlet = {
    signal,
    events: 0,
    hasIds: true,
    taken: attempt.taken,
    frame: (json, id) => {
      position = id ?? position;
      return framed(`{"watch":${watch},"event":${json}${id ? `,"position":"${id}"` : ""}}`, "lines", undefined);
    },
    write: (lines) => {
      if (position !== undefined && !signal.aborted) query.set("after", position);
      return attempt.write(lines);
    },
  };
  const warning = given === undefined && relative.last === 0 && since.since ? "start-by-clock" : undefined;
  await outlet.write(`${JSON.stringify({ watch, position, warning })}\n`);
  const whom = { offset: {}, client: client.name };
  await sendEvents(host, outlet, {
    marks: "never",
    check: checkOfEvents(host, client, "read", name, mesh),
    isRelative: position === undefined && relative.last !== undefined,
    openShare: () => host.events.shares.open(share.user),
    idOf: idsOf(host, beginning.since),
    read: (reached, end, own, sinceMs) =>
      host.events.read(
        name,
        { mesh, key, from, ...(reached ? { since: sinceMs } : beginning), signal: end },
        { ...whom, share: own, after: reached ?? after },
      ),
  });
}
