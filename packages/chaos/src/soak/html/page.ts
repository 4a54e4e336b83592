/** Renders the report of a soak test as a self-contained HTML page. */
import type { Check } from "../check.js";
import { isPlanted, type SlopeRow } from "../memory-checks.js";
import { DEATH_BOUND_MS, type Moment, type SoakReport, type WaitFigures } from "../report.js";
import { LEAK_MB_PER_HOUR, SETTLED_FROM_MINUTE } from "../statistics/leak-verdict.js";
import { MIN_POINTS } from "../statistics/slope.js";
import { cores, escapeHtml, gigabytes, megabytes, seconds, span, UNKNOWN } from "./markup.js";
import { cpuLabel, lanesPlot, memoryLabel, seriesPlot, slopesPlot, totalPlot, waitsPlot } from "./timeline.js";

const MAX_CONSUMERS = 8;

export function renderReport(report: SoakReport): string {
  const { state } = report;
  const sections = [
    header(report),
    seedsTable(report),
    tiles(report),
    overTime(report),
    waits(report),
    slopes(report),
    memory(report),
    returned(report),
    checks(report),
  ];
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Soak, seed ${state.plan.seed}</title><style>${STYLE}</style></head>
<body><main>${sections.join("\n")}</main></body></html>
`;
}

function header({ state, counts }: SoakReport): string {
  const { plan, machine, command, commit, parts, places } = state;
  const verdict = counts.failed > 0 ? "failed" : counts.skipped > 0 ? "skipped" : "passed";
  const words = { failed: "failed", skipped: "passed, some checks skipped", passed: "passed" }[verdict];
  const continued = parts.length > 1 ? `, in ${parts.length} parts` : "";
  const ended = state.status === "finished" ? "" : `, stopped after ${span(state.elapsedMs)}`;
  return `<h1>Soak: <span class="${verdict}-text">${words}</span></h1>
<p class="soft">${places.length} nodes, console and launcher for ${span(plan.durationMs)}${ended}${continued}; seed ${plan.seed}; started ${escapeHtml(parts[0]?.startedAt.slice(0, 16).replace("T", " ") ?? UNKNOWN)} UTC.
${counts.passed} checks passed, ${counts.failed} failed, ${counts.skipped} skipped.</p>
<p class="note"><code>${escapeHtml(command)}</code><br>commit ${escapeHtml(commit ?? "unknown")}; ${escapeHtml(machine.cpu)}, ${machine.cores} cores, ${gigabytes(machine.ramBytes)}; ${escapeHtml(machine.system)}; Node ${escapeHtml(machine.node)}</p>`;
}

function seedsTable({ moments, state }: SoakReport): string {
  const row = (title: string, of: (moment: Moment) => string) =>
    `<tr><td>${title}</td>${moments.map((moment) => `<td class="number">${of(moment)}</td>`).join("")}</tr>`;
  const heads = moments.map(({ title }) => `<th class="number">${escapeHtml(title)}</th>`).join("");
  const consumers = state.consumers
    .slice(0, MAX_CONSUMERS)
    .map(
      ({ name, links, cpuCores, pssBytes }) =>
        `<tr><td>${escapeHtml(name)}</td><td class="number">${links ?? UNKNOWN}</td><td class="number">${cores(cpuCores, 3)}</td><td class="number">${megabytes(pssBytes)}</td></tr>`,
    );
  return `<div class="two"><div class="card"><table><tr><th></th>${heads}</tr>
${row("Total CPU, cores", ({ cpuCores }) => cores(cpuCores, 2))}
${row("Total RAM (PSS)", ({ pssBytes }) => gigabytes(pssBytes))}
${row("Total RAM (RSS)", ({ rssBytes }) => gigabytes(rssBytes))}
${row("Mean CPU of a node, cores", ({ nodeCpuCores }) => cores(nodeCpuCores, 4))}</table>
<p class="note">All nodes, the console and the launcher. CPU is the mean of the minute, RAM the minimum. PSS counts shared pages once, RSS in each process.
The figures include the soak's own traffic, faults and forced garbage collections.</p></div>
<div class="card"><table><tr><th>Top consumers at the end</th><th class="number">peers</th><th class="number">CPU, cores</th><th class="number">PSS</th></tr>${consumers.join("")}</table></div></div>`;
}

function tiles({ checks, deaths, state, slopes, counts }: SoakReport): string {
  const outcome = (id: string) => checks.find((check) => check.id === id)?.outcome ?? "skipped";
  const tile = (id: string, figure: string, text: string) =>
    `<div class="card tile ${outcome(id)}"><b>${figure}</b><span class="soft">${text}</span></div>`;
  const { acknowledged, verified, lost, doubled } = state.messages;
  const { events } = state;
  const eventTile =
    events === undefined
      ? ""
      : tile(
          "confirmed events lost",
          `${events.lost}`,
          `events of kept topics lost and ${events.doubled} read twice; ${events.acknowledged.toLocaleString("en")} confirmed`,
        );
  const struck = state.faults.filter(({ skipped }) => !skipped);
  const passed = struck.filter((fault) => fault.passed).length;
  const faultTile = `<div class="card tile ${passed === struck.length ? "passed" : "failed"}"><b>${passed} of ${struck.length}</b><span class="soft">faults passed; ${state.respawns.length} respawns</span></div>`;
  const of = (verdict: SlopeRow["verdict"]) =>
    slopes.filter((row) => row.verdict === verdict && !isPlanted(state, row)).length;
  const kept = state.quiet?.differences.filter(({ returned }) => !returned).length;
  const told = kept === undefined ? UNKNOWN : `${(state.quiet?.compared ?? 0) - kept} of ${state.quiet?.compared}`;
  return `<div class="tiles" aria-label="${counts.failed} failed">${faultTile}
${tile("survivors learn of kills", seconds(deaths.p99), `p99 until survivors notice a kill (limit ${DEATH_BOUND_MS / 1_000} s)`)}
${tile("false deaths", `${state.falseDeaths.length}`, "false deaths")}
${tile("acknowledged messages lost", `${lost}`, `messages lost and ${doubled} duplicated; ${acknowledged.toLocaleString("en")} acknowledged, ${verified.toLocaleString("en")} verified`)}
${eventTile}${tile("memory leaks", `${of("leak")} leaks`, `${of("clean")} series clean, ${of("inconclusive")} inconclusive`)}
${tile("return to the baseline", told, "resource counts returned to the baseline")}</div>`;
}

function overTime({ state }: SoakReport): string {
  const { totals } = state;
  return `<h2>Faults over time</h2><p class="soft">Each dot is a fault or a respawn. Point at it to read its result.</p>
<div class="card">${lanesPlot(state)}</div><div class="two" style="margin-top:14px">
<figure class="card"><figcaption>Total CPU, cores</figcaption>${totalPlot(state, totals.cpuCores, { title: "total CPU", label: cpuLabel })}</figure>
<figure class="card"><figcaption>Total RAM (PSS)</figcaption>${totalPlot(state, totals.pssBytes, { title: "total RAM", label: memoryLabel })}</figure></div>`;
}

function waits({ state, deaths, leaves, returns }: SoakReport): string {
  const ofFaults = (key: "deathWaitsMs" | "returnWaitsMs") => state.faults.flatMap((fault) => fault[key]);
  const ofChurn = (how: "kill" | "leave") =>
    state.respawns.filter((one) => one.how === how).flatMap(({ waitsMs }) => waitsMs);
  const figure = (title: string, figures: WaitFigures, all: readonly (number | null)[], boundMs: number | null) =>
    figures.count === 0
      ? ""
      : `<figure class="card"><figcaption>${title}: p50 ${seconds(figures.p50)}, p99 ${seconds(figures.p99)}, longest ${seconds(figures.max)}; ${figures.count} pairs${figures.never > 0 ? `, <b class="failed-text">${figures.never} never</b>` : ""}</figcaption>${waitsPlot(all, boundMs, title)}</figure>`;
  return `<h2>Detection times</h2>
<p class="soft">How long each survivor took to update its directory. Each event counts once for every survivor.</p><div class="two">
${figure("Node killed, until dropped", deaths, [...ofFaults("deathWaitsMs"), ...ofChurn("kill")], DEATH_BOUND_MS)}
${figure("Node stopped, until dropped", leaves, ofChurn("leave"), null)}
${figure("Node restarted or thawed, until listed", returns, ofFaults("returnWaitsMs"), null)}</div>`;
}

function slopes({ slopes: rows, state }: SoakReport): string {
  const plot = (metric: SlopeRow["metric"], title: string) => {
    const drawn = rows.filter((row) => row.metric === metric);
    return drawn.length === 0
      ? ""
      : `<figure class="card"><figcaption>${title}, MB/h</figcaption>${slopesPlot(drawn, title)}</figure>`;
  };
  const plots = `<div class="two">${plot("heapDataBytes", "Heap without compiled code")}${plot("externalBytes", "External memory (buffers)")}${plot("pssBytes", "PSS")}${plot("rssBytes", "RSS")}</div>`;
  return `<h2>Memory growth</h2><p class="soft">The slope of each process that ran from the first minute to the last, with its confidence interval. The intervals
contain all ${rows.length} slopes together with 95 % confidence (Theil-Sen on the minimum of each minute, from minute ${SETTLED_FROM_MINUTE} on). If an interval lies entirely above
${LEAK_MB_PER_HOUR} MB/h, the process leaks; if it lies entirely below, the process is clean. An interval across the limit needs a longer run. The heap excludes code that V8 compiled since the start, because that grows for an hour without being a leak.${state.plantedLeak === null ? "" : ` One node leaks ${state.plantedLeak.bytesPerHour / 1e6} MB/h on purpose.`}</p>
${rows.every(({ slope }) => slope === null) ? `<div class="card">This soak was too short to measure growth: it has fewer than ${MIN_POINTS} minutes after minute ${SETTLED_FROM_MINUTE}.</div>` : plots}`;
}

function memory({ state }: SoakReport): string {
  const plots = Object.values(state.series).map((series) => seriesPlot(state, series));
  return `<h2>Memory by process</h2><p class="soft"><span class="key" style="background:var(--accent);margin-left:0"></span>PSS
<span class="key" style="background:var(--second)"></span>heap after a forced garbage collection
<span class="key" style="background:var(--open)"></span>heap without code compiled since the start (used for the verdict)
<span class="key" style="background:var(--good)"></span>external memory, mainly buffers</p><div class="three card">${plots.join("")}</div>`;
}

function returned({ state }: SoakReport): string {
  const { quiet } = state;
  if (quiet === null) return "";
  const counts = [...new Set(quiet.differences.map(({ count }) => count))];
  const rows = counts.map((count) => {
    const all = quiet.differences.filter((one) => one.count === count);
    const kept = all.filter((one) => !one.returned);
    const most = (kept.length > 0 ? kept : all).reduce((a, b) => (b.after - b.before > a.after - a.before ? b : a));
    const label = state.series[most.process]?.label ?? most.process;
    const outcome = kept.length === 0 ? "passed" : "failed";
    const html =
      `<tr><td class="${outcome}-text">${kept.length === 0 ? "allowed" : "too many"}</td><td>${escapeHtml(count)}</td><td>${most.kind}</td>` +
      `<td class="number">${kept.length === 0 ? all.length : kept.length}</td><td>${escapeHtml(label)}</td><td class="number">${most.before}</td><td class="number">${most.after}</td></tr>`;
    return { kept: kept.length, html };
  });
  const sorted = rows.toSorted((a, b) => b.kept - a.kept).map(({ html }) => html);
  const same = quiet.compared - quiet.differences.length;
  return `<h2>Return to the baseline</h2><p class="soft">Handles, descriptors, threads, connections and collections of the processes that ran all the time,
before the first fault and after the last one. ${same} of ${quiet.compared} counts were the same ${span(quiet.settledMs)} after the end.</p>
<div class="card"><details${quiet.differences.some((one) => !one.returned) ? " open" : ""}><summary>${counts.length} counts changed in at least one process</summary>
<table><tr><th></th><th>count</th><th>kind</th><th class="number">processes</th><th>largest change in</th><th class="number">before</th><th class="number">after</th></tr>${sorted.join("")}</table></details>
<p class="note">exact: no more than before. peers: at most one for each listed member. links: one more for each additional neighbour. streams: at most one for each topic and connection. flow: work in
progress, up to its cap. past: remembered history, up to its cap. tally: event counters, without limit.</p></div>`;
}

function checks({ checks: all }: SoakReport): string {
  const row = ({ id, outcome, detail }: Check) =>
    `<tr><td class="${outcome}-text">${outcome}</td><td>${escapeHtml(id)}</td><td>${escapeHtml(detail)}</td></tr>`;
  const isFault = ({ id }: Check) => / at [\d.]+ s$/.test(id);
  const first = all.filter((check) => !isFault(check) || check.outcome !== "passed");
  const rest = all.filter((check) => isFault(check) && check.outcome === "passed");
  return `<h2>Checks</h2><div class="card"><table>${first.map(row).join("")}</table>
<details><summary>${rest.length} passed faults</summary><table>${rest.map(row).join("")}</table></details></div>`;
}

/** The report's style. It follows the reader's light or dark theme and loads no external resources. */
const STYLE = `
:root { color-scheme: light dark; --ground: #fbfaf7; --card: #fff; --ink: #1c1d1f; --soft: #62666d; --line: #e4e2dc; --accent: #2f6fde;
  --second: #c2571a; --good: #1d8a53; --bad: #c8312b; --open: #a9770c; --zone: #c8312b14; }
@media (prefers-color-scheme: dark) { :root { --ground: #131416; --card: #1b1d20; --ink: #e9e8e4; --soft: #9a9ea6; --line: #303338;
  --accent: #7aa9ff; --second: #f0965a; --good: #55c98c; --bad: #ff7b72; --open: #e0b04a; --zone: #ff7b7217; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--ground); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
main { max-width: 1160px; margin: 0 auto; padding: 32px 24px 64px; }
h1 { font-size: 30px; margin: 0 0 4px; letter-spacing: -0.02em; }
h2 { font-size: 18px; margin: 40px 0 4px; }
p { margin: 4px 0 12px; max-width: 84ch; }
.soft, .note { color: var(--soft); }
.note { font-size: 13px; }
code { font: 13px ui-monospace, monospace; overflow-wrap: anywhere; }
.card { background: var(--card); border: 1px solid var(--line); border-radius: 10px; padding: 16px 18px; overflow-x: auto; }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(158px, 1fr)); gap: 12px; margin: 20px 0; }
.tile { border-left: 4px solid var(--line); }
.tile.passed { border-left-color: var(--good); } .tile.failed { border-left-color: var(--bad); } .tile.skipped { border-left-color: var(--open); }
.tile b { display: block; white-space: nowrap; font-size: 22px; font-weight: 600; letter-spacing: -0.02em; font-variant-numeric: tabular-nums; }
.tile .soft { font-size: 13px; }
.two { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 460px), 1fr)); gap: 14px; }
.three { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 300px), 1fr)); gap: 14px; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th { text-align: left; font-weight: 500; color: var(--soft); font-size: 13px; }
th, td { padding: 6px 14px 6px 0; border-bottom: 1px solid var(--line); vertical-align: top; }
tr:last-child td { border-bottom: 0; }
.number { text-align: right; }
figure { margin: 0; } figcaption { font-size: 13px; color: var(--soft); margin-bottom: 4px; }
svg { display: block; width: 100%; height: auto; }
.grid { stroke: var(--line); } .axis { stroke: var(--soft); stroke-opacity: 0.6; }
.tick, .value, .bound-label { font: 11px system-ui, sans-serif; fill: var(--soft); font-variant-numeric: tabular-nums; }
.line { fill: none; stroke: var(--accent); stroke-width: 2; stroke-linejoin: round; stroke-linecap: round; } .line.heap { stroke: var(--second); }
.line.data { stroke: var(--open); } .line.external { stroke: var(--good); }
.dot { fill: var(--accent); }
.bar { fill: var(--accent); } .bar.over { fill: var(--bad); }
.bound { stroke: var(--bad); stroke-dasharray: 4 3; } .bound-label { fill: var(--bad); }
.zone { fill: var(--zone); }
.mark.passed { fill: var(--good); } .mark.failed { fill: var(--bad); } .mark.skipped { fill: var(--open); }
.interval line { stroke-width: 4; stroke-linecap: round; stroke-opacity: 0.45; }
.interval.clean line { stroke: var(--good); } .interval.clean circle, .value.clean { fill: var(--good); }
.interval.leak line { stroke: var(--bad); } .interval.leak circle, .value.leak { fill: var(--bad); }
.interval.inconclusive line { stroke: var(--open); } .interval.inconclusive circle, .value.inconclusive { fill: var(--open); }
.passed-text { color: var(--good); } .failed-text { color: var(--bad); } .skipped-text { color: var(--open); }
.key { display: inline-block; width: 14px; height: 3px; border-radius: 2px; vertical-align: middle; margin: 0 5px 0 12px; }
summary { cursor: pointer; color: var(--soft); padding: 6px 0; }
@media print { .card { break-inside: avoid; } }
`;
