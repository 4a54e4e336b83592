/**
 * Asks a keeper which events it has, normally of all writers. A leaf, or a node that may not read the topic, asks only
 * about its own events.
 */
import { writerOf } from "@meshwork/log";
import { askKeeper } from "./ask-keeper.js";
import { Lane } from "./lane.js";

export class QueryLane extends Lane {
  async run(): Promise<void> {
    const { id, log, leaf } = this.replicator.options;
    const own = log.seen.onlyWriter(writerOf(id));
    const asking = { signal: this.end.signal, own, incarnations: log.seen.incarnations };
    // A leaf asks only about its own events. To ask about all writers, it would have to send a read request. The keeper
    // would answer with a position that lists thousands of other leaves, and would then send their events.
    const about = leaf !== undefined && own.writerCount === log.seen.writerCount ? "own events" : "all events";
    let reply = await askKeeper(this.replicator, this.decision.keeper, about, asking);
    // A node that may not read the topic still needs an answer before it may delete its own events from its disk.
    if (reply.isRefused && about === "all events")
      reply = await askKeeper(this.replicator, this.decision.keeper, "own events", asking);
    if (reply.has === undefined) throw reply.error;
    this.report(reply.has);
  }
}
