/**
 * The events package reports problems as `Notice` objects. This file turns them into process warnings and log entries.
 */

import { MeshError } from "@meshwork/base";
import type { Notice } from "@meshwork/events";
import { textOf } from "@meshwork/events/values";
import { MAX_TIME_MS, parseTopicKey } from "@meshwork/protocol";
import { refusalIn } from "@meshwork/replicator";
import { type Directories, isAloneIn } from "../directory/directories.js";
import { log } from "../logging/log.js";
import { peerWarnings } from "../logging/peer-warnings.js";
import { stackOf } from "../logging/stack-of.js";
import { warn, warnOnceFor } from "../logging/warn.js";
import { warnOfUnknown } from "../values/unknown-names.js";

/** The node that reports a notice, such as a warning about an unknown option. */
export interface Reporter {
  readonly name: string;
  readonly mesh: string;
  readonly dataDir: string;
  readonly directories: Directories;
}

export function showNotice(node: Reporter, notice: Notice): void {
  const { name, dataDir } = node;
  // Limit the number of warnings for each kind of notice. Warning once per topic or group would not be enough, because
  // clients can make up any number of topic and group names.
  const warnOnce = warnOnceFor(notice.kind);
  switch (notice.kind) {
    case "unknown-options":
      return void warnOfUnknown(notice.call, notice.names, notice.known);
    case "listener-threw": {
      const { error } = notice;
      const why = `${name}: a listener of a table: ${textOf(error)}`;
      warnOnce(`table listener ${name}`, new MeshError("MESH_E_LISTENER_FAILED", why), error);
      return void log("error", name, () => `a listener of a table failed: ${stackOf(error)}`);
    }
    case "cannot-keep":
      return void warnOnce(`topics ${name} ${notice.error.code}`, notice.error);
    case "kept-for-delays": {
      const { topic, dueMs } = notice;
      const due = new Date(Math.min(dueMs, MAX_TIME_MS)).toISOString();
      const why = `${name} keeps the events of ${topic} beyond its limit of days, because a delayed job among them is due only at ${due}`;
      const hint = "give jobs with long delays a topic of their own, or limit the topic's bytes";
      return void warnOnce(`${name} ${topic}`, new MeshError("MESH_E_BAD_OPTION", why, { hint }));
    }
    case "delayed-jobs-lost": {
      const { topic, group, count } = notice;
      const why = `${name} has deleted events of ${topic} before they were due, so the group ${group} misses ${count} delayed jobs`;
      const hint = "raise the topic's limits, or give the delayed jobs a topic of their own";
      return void warn(new MeshError("MESH_E_EVENTS_LOST", why, { hint }));
    }
    case "keeper-ignores-delays":
    case "unconfirmed-archive":
    case "foreign-archive":
      return void warnOnce(`${name} ${notice.error.message}`, notice.error);
    case "deletions-held":
    case "unarchived-events":
    case "damaged-archive":
      return void warn(notice.error);
    case "repaired":
      return void warn(new MeshError("MESH_E_REPAIRED", `${notice.what}, by ${name}`));
    case "damaged-file": {
      const why = `${notice.file} is damaged; the node gets lost events of ${notice.topic} from others if they have them`;
      const hint = `check the disk; \`mesh topics ${parseTopicKey(notice.topic).name}\` shows whether events are still missing`;
      return void warn(new MeshError("MESH_E_DATA_DIR", why, { hint, summary: "stored events are damaged" }));
    }
    case "missing-events": {
      const { topic, count } = notice;
      const why = `${name} misses ${count === 1 ? "1 event" : `${count} events`} of ${topic}, and no other node has sent them`;
      const own = parseTopicKey(topic).name;
      const hint = `\`mesh complete ${own}\` says who may still have them, and \`mesh accept-loss ${own}\` gives them up`;
      return void warnOnce(
        `missing ${name} ${topic} ${count}`,
        new MeshError("MESH_E_EVENTS_LOST", why, { hint, summary: "events are missing" }),
      );
    }
    case "no-keeper": {
      const error = new MeshError(
        "MESH_E_NO_CANDIDATE",
        whyNoKeeper(node, notice.topic, notice.isRemote, notice.isLeaf),
      );
      return void warnOnce(`keeper ${name} ${notice.topic}`, error);
    }
    case "cannot-tell-complete":
      return void warnOnce(`complete ${name} ${notice.topic}`, notice.error);
    case "roster-not-written": {
      const why = `${name} cannot write the roster, so a restart loses the latest contacts and watermarks: ${notice.error}`;
      return void warnOnce(`roster ${name}`, new MeshError("MESH_E_NO_ROSTER", why, { cause: notice.error }));
    }
    case "young-roster": {
      const why = `${notice.site} is older than the roster of ${name}, whose earlier disk may be lost; \`mesh complete\` does not wait for sites that have been off since the roster began, so start them once or list them with \`mesh sites add\`, and repeat each \`mesh sites expect\``;
      return void warnOnce(name, new MeshError("MESH_E_NO_ROSTER", why, { summary: "the roster may lack sites" }));
    }
    case "replication-failed": {
      const { topic, keeper, error } = notice;
      const refusal = refusalIn(error);
      if (refusal !== undefined) warnOnce(`refused ${name} ${topic}`, refusal);
      const line = () => `copying events of ${topic} with ${keeper} failed and begins again: ${textOf(error)}`;
      return void log("info", name, line);
    }
    case "unproven-events": {
      const { topic, keeper, writer, lacks } = notice;
      const of = lacks === "right" ? "and its type is not an allowed writer" : `and no ${lacks} of that node`;
      const why = `${keeper} has events of ${topic} by ${writer} ${of}; they are left out`;
      const error = new MeshError("MESH_E_NOT_ADMITTED", why);
      return void peerWarnings.warnOnce("unproven events", `${name} ${topic} ${writer}`, error);
    }
    case "false-keeper": {
      const { topic, keeper } = notice;
      const why = `${keeper} says that it keeps ${topic}, which it may not read, so other nodes give it their events; remove it, or name the types of your keepers in a rule (mesh rules) or to all nodes (MESH_KEEPER_TYPES)`;
      const error = new MeshError("MESH_E_NOT_ADMITTED", why);
      return void peerWarnings.warnOnce("false keeper", `${name} ${topic} ${keeper}`, error);
    }
    case "unsigned-lists": {
      const { topic, writers, readers, keeper } = notice;
      const lists = Object.entries({ writers, readers, keepers: [keeper] });
      const flags = lists.flatMap(([right, types]) => (types?.length ? `--${right} ${types.join(",")}` : []));
      const command = `mesh rules ${parseTopicKey(topic).name.replace("*", "'*'")} ${flags.join(" ")}`;
      const why = `keep: the lists of ${topic} protect little, because any member can become a keeper; sign them where the authority is: ${command}`;
      return void warnOnce(`unsigned ${name} ${topic}`, new MeshError("MESH_E_BAD_OPTION", why));
    }
    case "forbidden-topic":
      return void warnOnce(`forbidden ${name} ${notice.topic}`, new MeshError("MESH_E_NOT_ADMITTED", notice.why));
    case "table-not-followed": {
      const { topic, why } = notice;
      const summary = "a table is not followed";
      const hint = `its copy gets old while no program has it open; \`mesh table NAME --forget\` removes a copy that you do not need`;
      const error = new MeshError("MESH_E_REFUSED", `${name} does not follow ${topic}: ${why}`, { summary, hint });
      return void warnOnce(`unfollowed ${name} ${topic}`, error);
    }
    case "foreign-records": {
      const { topic, writer } = notice;
      const why = `${writer} has sent records of ${topic} that only keepers may write; they are left out`;
      const error = new MeshError("MESH_E_NOT_ADMITTED", why);
      return void peerWarnings.warnOnce("foreign records", `${name} ${topic} ${writer}`, error);
    }
    case "copied-machine": {
      const { topic, writer } = notice;
      const why = `${node.directories.byId(writer)?.name ?? writer}: its machine was cloned or restored from a snapshot while it ran, and events of ${topic} since then may be lost`;
      const error = new MeshError("MESH_E_DUPLICATE_IDENTITY", why);
      return void peerWarnings.warnOnce("copied machine", `${name} ${topic} ${writer}`, error);
    }
    case "unclear-position": {
      const { topic, writer } = notice;
      const why = `no keeper of ${topic} can tell which events of the writer ${writer} a reader has read, because the events between them are lost`;
      const words = { summary: "a reader may get events twice", hint: "a program recognises a repeat by its `id`" };
      const error = new MeshError("MESH_E_EVENTS_LOST", why, words);
      return void peerWarnings.warnOnce("unclear position", `${name} ${topic} ${writer}`, error);
    }
    case "events-lost": {
      const { topic, reader, error } = notice;
      const why = `${error.detail}; ${reader} on ${name} goes on without them`;
      const warning = new MeshError(error.code, why, { hint: error.hint, lost: error.lost });
      return void warnOnce(`lost ${name} ${topic} ${reader} ${error.lost?.count}`, warning);
    }
    case "keys-lost": {
      const why = `this disk lacks recent events of ${notice.topic}, so a repeated idempotency key may store its events again`;
      const hint = "if a program repeats an append from before the loss, check the topic for a duplicate";
      const error = new MeshError("MESH_E_DATA_DIR", why, { summary: "idempotency keys are lost", hint });
      return void warnOnce(`keys ${name} ${notice.topic}`, error);
    }
    case "table-missed-events": {
      const { topic, keeper } = notice;
      const why = `the table ${topic} may lack keys or have old values, because a limit of bytes or days at ${keeper} has deleted events that the table never got, or their loss was accepted; keep the topic with { compact: true } instead of a limit, and set the lost keys again`;
      return void warnOnce(`missed ${name} ${topic}`, new MeshError("MESH_E_OVERLOADED", why));
    }
    case "short-history": {
      const { topic, mainWriter } = notice;
      const why = `${topic}: new events fill the limit of bytes within a day, and push out all earlier ones; most are by ${mainWriter}`;
      return void peerWarnings.warnOnce("short history", `${name} ${topic}`, new MeshError("MESH_E_OVERLOADED", why));
    }
    case "tenant-full":
      return void peerWarnings.warnOnce("full share", `${name} ${notice.realm}`, notice.error);
    case "unsent-events": {
      const { topic, count } = notice;
      const what = count === 1 ? "1 event" : `${count} events`;
      const why = `unsent events stay in ${dataDir}, and the node sends them at its next start`;
      const summary = `${what} of ${topic} ${count === 1 ? "has" : "have"} not reached a keeper`;
      return void warnOnce(`unsent ${name} ${topic}`, new MeshError("MESH_E_NO_CANDIDATE", why, { summary }));
    }
    case "copies-not-passed-on": {
      const { topic, keeper, reason } = notice;
      const summary = `${keeper} may lack events of ${topic} that this node has`;
      const why = `${reason}; they stay in ${dataDir}`;
      return void warnOnce(`copies ${name} ${topic}`, new MeshError("MESH_E_TIMEOUT", why, { summary }));
    }
    case "leader-failed": {
      const { topic, group, error, stepsBack } = notice;
      log("info", name, () => `the group ${topic}, ${group} begins again at this keeper: ${textOf(error)}`);
      if (stepsBack && error instanceof MeshError) warnOnce(`groups ${name} ${error.code}`, error);
      return;
    }
    case "no-leader": {
      const { topic, group, error } = notice;
      const who = group === undefined ? "derive" : `the group ${group}`;
      if ((error as MeshError).code !== "MESH_E_NO_CANDIDATE")
        return void log("info", name, () => `${who} of ${topic} has lost its keeper: ${textOf(error)}`);
      const why = `nobody hands out the work of ${topic}, so ${who} waits; start a node of this version with { keep: ["${parseTopicKey(topic).name}"] }`;
      return void warnOnce(`group ${name} ${topic} ${group}`, new MeshError("MESH_E_NO_CANDIDATE", why));
    }
    case "old-leader": {
      const { topic, group, leader, lacks } = notice;
      const effect =
        lacks === "filters"
          ? "knows no key filters, so this worker gets no jobs"
          : "ignores backoff, retryAfter and giveUp, so a failed job gets the default pauses and retries";
      const why = `${leader} leads the group ${group} of ${topic}, and its version of meshwork ${effect}; upgrade that keeper`;
      return void warnOnce(`old leader ${name} ${topic} ${group} ${lacks}`, new MeshError("MESH_E_NO_CANDIDATE", why));
    }
    case "group-record-full": {
      const { topic, group, part, isOmitted } = notice;
      const [what, held, omitted, hint] = {
        pauses: [
          "pausing jobs",
          "new events wait until some of them have ended",
          "run some of them early",
          "repair the cause of the failures",
        ],
        lanes: [
          "key filters and writers",
          "some workers wait until the jobs of other keys have run",
          "repeat the jobs that have run ahead of other keys",
          "start workers for the other keys",
        ],
        parked: [
          "writers and keys with a backlog",
          "",
          "repeat the jobs that have run ahead of these keys",
          "keep the leader running until these keys have caught up",
        ],
      }[part];
      const effect = isOmitted ? `the next leader would ${omitted}` : held;
      const why = `the group ${group} of ${topic} has too many ${what} for its record, so ${effect}`;
      const key = `full record ${name} ${topic} ${group} ${part} ${isOmitted}`;
      return void warnOnce(key, new MeshError("MESH_E_OVERLOADED", why, { hint }));
    }
    case "job-failed": {
      const { topic, group, id, attempt, error } = notice;
      const what = `the handler of the group ${group} of ${topic}`;
      warnOnce(
        `job ${name} ${topic} ${group}`,
        new MeshError("MESH_E_LISTENER_FAILED", `${name}: ${what}: ${textOf(error)}`),
        error,
      );
      return void log("error", name, () => `${what} failed for ${id}, attempt ${attempt}: ${stackOf(error)}`);
    }
    case "retry-not-run": {
      const { topic, group, id, hasExpired } = notice;
      const reason = hasExpired ? "it has expired" : "its content is deleted";
      const why = `the group ${group} of ${topic} cannot retry the event ${id}, because ${reason}`;
      const hint = "the event is no longer listed as failed; append it again if it still has to run";
      const error = new MeshError("MESH_E_REFUSED", why, { hint, summary: "a retried event does not run" });
      warnOnce(`${name} ${topic} ${group} ${hasExpired}`, error);
      return void log("error", name, () => why);
    }
    case "reader-used-twice": {
      const { topic, reader, otherNode } = notice;
      const other = node.directories.byId(otherNode)?.name ?? otherNode;
      const why = `while ${name} reads ${topic} as ${reader}, a program on ${other} uses or changes that reader too`;
      const hint = "both programs get the same events; run one program under each name, or use a group";
      const error = new MeshError("MESH_E_BAD_OPTION", why, { hint, summary: "two programs share a reader's name" });
      return void warnOnce(`${name} ${topic} ${reader}`, error);
    }
    case "deletion-not-derived": {
      const { topic, source, eventId, error } = notice;
      const why = `${name}: ${topic} does not get the deletion ${eventId} of ${source}, because labels has failed for it`;
      return void warn(new MeshError("MESH_E_LISTENER_FAILED", `${why} (see isDeletion): ${textOf(error)}`), error);
    }
    case "result-due-too-late": {
      const { topic, source, eventId, days } = notice;
      const why = `${name}: the rule for ${topic} deletes events after ${days} days, so it may delete the result of the event ${eventId} of ${source} before that result is due`;
      const hint = "raise the rule's days, or let the option labels of derive return a shorter delay";
      return void warn(new MeshError("MESH_E_BAD_OPTION", why, { hint }));
    }
    case "ended-by-deletion": {
      const { topic, what, error } = notice;
      return void warn(new MeshError(error.code, `${name}: ${what} of ${topic} has ended, because ${error.detail}`));
    }
    case "derive-stalled": {
      const { topic, source, eventId, error } = notice;
      const what =
        eventId === undefined ? "does not grow now" : `waits for the result of event ${eventId} of ${source}`;
      const { code, detail } =
        error instanceof MeshError ? error : new MeshError("MESH_E_LISTENER_FAILED", textOf(error));
      log("error", name, () => `${topic} ${what}: ${stackOf(error)}`);
      return void warn(new MeshError(code, `${name}: ${topic} ${what}: ${detail}`), error);
    }
    default:
      notice satisfies never;
  }
}

function whyNoKeeper(node: Reporter, key: string, isRemote: boolean, isLeaf = false): string {
  const { mesh, name: topic } = parseTopicKey(key);
  if (isLeaf) return `no node keeps the topic ${topic}, or this leaf cannot reach its keepers`;
  if (isAloneIn(node.directories, mesh))
    return `this node has reached no other node of ${mesh}, so it cannot read ${topic}; check its seeds`;
  if (isRemote)
    return `${mesh} has no node that keeps ${topic} for ${node.mesh}; its operator can start one of an offered type with { keep: ["@${node.mesh}/*"] }`;
  return `no node keeps the topic ${topic}, so nobody can read it; start one with { keep: ["${topic}"] }`;
}
