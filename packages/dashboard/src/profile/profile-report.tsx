/** A finished profile: the flame graph, the CPU time by function and thread, and the share of CPU that the profiler cannot see. */

import type { ProfileResult, ProfileWindow } from "@meshwork/console/api-types";
import { foldStacks } from "@meshwork/node/cpu-profile";
import { useMemo } from "react";
import { groupsOf } from "../format/groups.js";
import { countText, durationText, UNKNOWN } from "../format/texts.js";
import { Button } from "../parts/fields.js";
import { Figure } from "../parts/figure.js";
import { Empty } from "../parts/section.js";
import { saveText } from "../tables/save-buttons.js";
import { num, Table } from "../tables/table.js";
import { FlameGraph } from "./flame-graph.js";
import { flameTree } from "./flame-tree.js";

export function ProfileReport({ result }: { readonly result: ProfileResult }) {
  const { node, process, quiet, sampled, summary, unseenCpuShare, profile } = result;
  const folded = useMemo(() => foldStacks(profile), [profile]);
  const tree = useMemo(() => flameTree(folded), [folded]);
  const cores = quiet.durationMs === 0 ? null : quiet.cpuMs / quiet.durationMs;
  return (
    <div className="profile" data-testid="profile-report">
      <dl className="inset row controls">
        <Figure label="process CPU" title="Measured before the profile, so without the overhead of the sampler">
          {cores === null ? UNKNOWN : `${(cores * 100).toFixed(2)} % of a core`}
        </Figure>
        <Figure
          label="CPU not in the profile"
          title="Share of the process CPU that a JavaScript profile cannot show: native code, system calls and other threads"
        >
          <span data-testid="profile-unseen">
            {unseenCpuShare === null ? UNKNOWN : `${(unseenCpuShare * 100).toFixed(0)} %`}
          </span>
        </Figure>
        <Figure label="JavaScript">{durationText(summary.jsMs)}</Figure>
        <Figure label="garbage collection">{durationText(summary.gcMs)}</Figure>
        <Figure label="native code (main thread)">{durationText(summary.programMs)}</Figure>
        <Figure label="idle">{durationText(summary.idleMs)}</Figure>
        <Figure label="profiler">{durationText(summary.profilerMs)}</Figure>
        <Figure label="connections opened" title="During the profile, and in the measurement before it">
          <span className={sampled.connectionsOpened + quiet.connectionsOpened > 10 ? "warn" : ""}>
            {countText(sampled.connectionsOpened)}
          </span>{" "}
          <small>
            and {countText(quiet.connectionsOpened)} in {durationText(quiet.durationMs)} before
          </small>
        </Figure>
      </dl>
      <div className="row controls">
        <Button onClick={() => saveText(`${node}.cpuprofile`, JSON.stringify(profile))}>Download .cpuprofile</Button>
        <Button onClick={() => saveText(`${node}.folded`, folded)}>Download folded stacks</Button>
        <span className="muted">
          {countText(summary.samples)} samples in {durationText(summary.durationMs)}, one every{" "}
          {countText(result.samplingIntervalUs)} µs; PID {process.pid}
          {process.shared ? ", shared by several nodes" : ""}. Function times are wall-clock times.
        </span>
      </div>
      {tree.totalUs === 0 ? (
        <Empty title="The main thread was idle in all samples" />
      ) : (
        <FlameGraph key={profile.startTime} tree={tree} />
      )}
      <div className="profile-tables">
        <div>
          <FunctionTable functions={summary.functions} busyMs={summary.jsMs + summary.gcMs + summary.programMs} />
        </div>
        <div>
          <ThreadTable quiet={quiet} sampled={sampled} />
        </div>
      </div>
    </div>
  );
}

const HEADS = [
  "Function",
  "Location",
  num("Self time", "Without the functions that it called"),
  num("Total time", "Including the functions that it called"),
  num("Share", "Self time as a share of the time that the main thread was busy"),
];

interface FunctionTableProps {
  readonly functions: ProfileResult["summary"]["functions"];
  /** How long the main thread was busy during the profile. */
  readonly busyMs: number;
}

/** Lists the functions with the highest self time, which excludes the time in the functions that they call. */
function FunctionTable({ functions, busyMs }: FunctionTableProps) {
  return (
    <Table heads={HEADS} scrolls="CPU by function" testId="profile-functions">
      {functions.map(({ name, location, selfMs, totalMs }, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the list of one profile does not change, and two functions may be alike
        <tr key={`${at} ${name} ${location}`}>
          <td className="mono">{name}</td>
          <td className="mono muted">{location}</td>
          <td className="num">{durationText(selfMs)}</td>
          <td className="num">{durationText(totalMs)}</td>
          <td className="num">{busyMs <= 0 ? UNKNOWN : `${((selfMs / busyMs) * 100).toFixed(1)} %`}</td>
        </tr>
      ))}
    </Table>
  );
}

const ROLE = { main: "runs JavaScript", profiler: "sampler", other: "" } as const;

/**
 * Shows the CPU time of each native thread, measured without and with the sampling profiler. A JavaScript profile does
 * not contain these times.
 */
function ThreadTable({ quiet, sampled }: { readonly quiet: ProfileWindow; readonly sampled: ProfileWindow }) {
  if (quiet.threads === null) return <Empty title="This platform does not report CPU time per thread" />;
  const heads = [
    "Thread",
    num("CPU", `CPU time in ${durationText(quiet.durationMs)}, without the sampler`),
    num("Wake-ups", "How often the thread was woken"),
    num("CPU while sampling", `CPU time in ${durationText(sampled.durationMs)}, while the sampler ran`),
    "Role",
  ];
  return (
    <Table heads={heads} scrolls="CPU by native thread" testId="profile-threads">
      {threadRows(quiet, sampled).map(({ name, role, threads, quietMs, wakeUps, sampledMs }) => (
        <tr key={`${name} ${role}`}>
          <td className="mono">
            {name}
            {threads > 1 && <span className="muted"> × {threads}</span>}
          </td>
          <td className="num">{durationText(quietMs)}</td>
          <td className="num">{countText(wakeUps)}</td>
          <td className="num">{durationText(sampledMs)}</td>
          <td className="muted">{ROLE[role]}</td>
        </tr>
      ))}
    </Table>
  );
}

type Thread = NonNullable<ProfileWindow["threads"]>[number];

/**
 * Combines threads of the same name, such as a thread pool, into one row. The threads are measured without the profiler
 * (`quiet`) and with it (`sampled`), and a row shows the higher of the two thread counts. Rows are ordered by their CPU
 * time without the profiler, highest first.
 */
export function threadRows(quiet: ProfileWindow, sampled: ProfileWindow) {
  const named = ({ threads }: ProfileWindow) => groupsOf(threads ?? [], ({ name, role }) => `${name}|${role}`);
  const [before, during] = [named(quiet), named(sampled)];
  const sum = (threads: readonly Thread[], of: "cpuMs" | "wakeUps") =>
    threads.reduce((total, thread) => total + thread[of], 0);
  return [...new Set([...before.keys(), ...during.keys()])]
    .map((key) => {
      const [own, others] = [before.get(key) ?? [], during.get(key) ?? []];
      const { name, role } = (own[0] ?? others[0])!;
      const threads = Math.max(own.length, others.length);
      return {
        name,
        role,
        threads,
        quietMs: sum(own, "cpuMs"),
        wakeUps: sum(own, "wakeUps"),
        sampledMs: sum(others, "cpuMs"),
      };
    })
    .sort((a, b) => b.quietMs - a.quietMs || b.sampledMs - a.sampledMs);
}
