/** The Boot tab. It draws the boot steps of all nodes on a common time scale. Stalled and failed steps are red. */
import type { BootTrace, NodeView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { displayName, durationText, stepName } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { useLive, useNow } from "../hooks/use-live.js";
import { inOrder, shownByDefault } from "../model/member-state.js";
import { Empty, Section } from "../parts/section.js";
import { NodeText } from "../parts/site-labels.js";
import { Age, AsOf, ColourLegend } from "../parts/texts.js";
import { barPosition, TimeScale } from "../parts/time-scale.js";
import type { Received, TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { SaveButtons } from "../tables/save-buttons.js";

/** Maps each boot step to its colour. The steps are listed in the order in which they run. */
const BOOT_STEPS: ReadonlyMap<string, string> = new Map([
  ["mesh.boot.identity_loaded", "#58a6ff"],
  ["mesh.boot.identity_minted", "#79c0c4"],
  ["mesh.boot.endpoint_created", "#f0883e"],
  ["mesh.boot.alpn_registered", "#bc8cff"],
  ["mesh.boot.gossip_started", "#3fb950"],
  ["mesh.boot.accept_loop_started", "#d2a8b8"],
]);
const LOADING = "var(--muted)";
const BROKEN = "var(--bad)";
/** The colour of boot steps that this page does not know. Nodes of other versions may report such steps. */
const OTHER = "var(--type-other)";
const LEGEND = [
  ["starting the process", LOADING],
  ...[...BOOT_STEPS].map(([step, colour]) => [stepName(step), colour] as const),
  ["stalled or failed", BROKEN],
] as const;

export function BootTab({ data, item }: TabProps) {
  const { lastEventAtMs } = useLive();
  const rows = inOrder(data.nodes.values()).filter(shownByDefault(data, useNow()));
  const totalMs = Math.max(1, ...rows.map(({ value }) => drawnMs(value)));
  if (rows.length === 0)
    return <Empty title="No nodes yet">Each node's boot appears here once its telemetry arrives.</Empty>;
  return (
    <Section title="Boot traces" aside={<AsOf receivedAtMs={lastEventAtMs} />}>
      <ColourLegend colours={LEGEND} />
      <p className="muted small">The boot time runs from the start of the process until the node is ready.</p>
      <div className="box waterfall">
        <div className="waterfall-row waterfall-head">
          <span>Node</span>
          <span className="num">Boot time</span>
          <TimeScale totalMs={totalMs} ticks={6} />
        </div>
        {rows.map((row) => (
          <BootRow
            key={row.value.key}
            node={row.value}
            totalMs={totalMs}
            open={item !== null && item === displayName(row.value)}
          />
        ))}
      </div>
      <SaveButtons rows={() => rows.map(bootOf)} />
    </Section>
  );
}

/**
 * Returns the length of a node's bar in the chart, in milliseconds. For a finished boot, this includes the time that
 * the process took to start. Returns 0 if the node has no boot trace.
 */
function drawnMs({ bootMs, boot }: NodeView): number {
  if (boot?.durationMs == null) return 0;
  return boot.state === "ready" ? Math.max(boot.durationMs, bootMs ?? 0) : boot.durationMs;
}

function bootOf({ value, receivedAtMs }: Received<NodeView>): Received<object> {
  const { name, mesh, type, bootMs, boot } = value;
  return { value: { name, mesh, type, bootMs, ...boot }, receivedAtMs };
}

/** One node's boot as a bar on the common time scale. When expanded, each step has its own line. */
function BootRow({ node, totalMs, open }: { node: NodeView; totalMs: number; open: boolean }) {
  const name = displayName(node);
  const { boot } = node;
  const ref = node.name ?? node.id;
  // The updates that the console pushes to this page carry only a summary of the boot trace, so the full trace is
  // loaded separately. `version` changes whenever another boot step ends, and each change reloads the trace.
  const version = `${boot?.traceId} ${boot?.state} ${boot?.step} ${boot?.durationMs}`;
  const isKnown = ref !== null && boot?.traceId != null;
  const target = isKnown ? targetOf("GET /api/boot/{name}", { path: { name: ref } }) : null;
  const { data: trace, failure, receivedAtMs } = useApi(target, version);
  const beforeMs = trace === null ? 0 : loadingMs(node.bootMs, trace);
  const state = trace?.state ?? boot?.state ?? null;
  const step = trace?.step ?? boot?.step ?? null;
  const message = trace?.message ?? boot?.message ?? null;
  const broken = state === "stalled" || state === "failed";
  const bars = trace === null ? [] : barsOf(trace, beforeMs, broken ? step : null);
  return (
    <div
      className={`boot-entry${open ? " open" : ""}`}
      data-testid={`boot-row-${name}`}
      data-state={state ?? "unknown"}
    >
      <div className="waterfall-row">
        <a className="mono name" href={routeHash("boot", open ? null : name)} aria-expanded={open}>
          <span aria-hidden="true">{open ? "▾" : "▸"}</span> <NodeText name={name} />
        </a>
        <span className="num" data-testid={`boot-total-${name}`}>
          {durationText(node.bootMs)}
        </span>
        <span className="track">
          {bars.map((bar) => (
            <StepBar key={bar.name} bar={bar} totalMs={totalMs} />
          ))}
          {trace === null && <span className="muted">{absence(failure !== null, boot)}</span>}
        </span>
      </div>
      {broken && (
        <p className="failure" data-testid={`boot-failure-${name}`}>
          <strong>
            {state} at {step === null ? "an unknown step" : stepName(step)}
          </strong>
          {message !== null && `: ${message}`}
        </p>
      )}
      {open && trace !== null && (
        <div className="boot-steps">
          {bars.map((bar) => (
            <div className="waterfall-row" key={bar.name}>
              <span className={bar.colour === BROKEN ? "step-name broken" : "step-name"}>{bar.name}</span>
              <span className="num">{durationText(bar.ms)}</span>
              <span className="track">
                <StepBar bar={bar} totalMs={totalMs} />
              </span>
            </div>
          ))}
          <p className="muted small">
            Boot time, from process start to ready: {durationText(node.bootMs)} · steps of the trace:{" "}
            {durationText(trace.durationMs)} · received <Age ageMs={trace.ageMs} receivedAtMs={receivedAtMs} /> ago ·{" "}
            <a href={routeHash("traces", trace.traceId)}>full trace</a>
          </p>
        </div>
      )}
    </div>
  );
}

interface Bar {
  readonly name: string;
  readonly colour: string;
  readonly fromMs: number;
  readonly ms: number;
  readonly details: string;
}

/** Returns one bar for the start of the process, which took `beforeMs`, and one bar for each step of the trace. */
function barsOf({ steps }: BootTrace, beforeMs: number, brokenStep: string | null): Bar[] {
  const start = { name: "starting the process", colour: LOADING, fromMs: 0, ms: beforeMs, details: "" };
  const bars = steps.map(({ name, status, statusMessage, offsetMs, durationMs }) => ({
    name: stepName(name),
    colour: status === "error" || name === brokenStep ? BROKEN : (BOOT_STEPS.get(name) ?? OTHER),
    fromMs: beforeMs + offsetMs,
    ms: durationMs,
    details: `, starts at ${durationText(offsetMs)}${statusMessage === "" ? "" : `, ${statusMessage}`}`,
  }));
  return beforeMs > 0 ? [start, ...bars] : bars;
}

function StepBar({ bar, totalMs }: { readonly bar: Bar; readonly totalMs: number }) {
  const { left, width } = barPosition(bar.fromMs, bar.ms, totalMs);
  const title = `${bar.name}: ${durationText(bar.ms)}${bar.details}`;
  const look = { background: bar.colour, left: `${left}%`, width: `${width}%` };
  return <span className={bar.colour === BROKEN ? "span-bar step-broken" : "span-bar"} style={look} title={title} />;
}

function absence(failed: boolean, boot: NodeView["boot"]): string {
  if (failed) return "boot trace not available: it is incomplete or no longer stored";
  if (boot?.state === "running")
    return boot.step === null ? "booting…" : `booting… last completed step: ${stepName(boot.step)}`;
  return boot?.traceId == null ? "no boot trace: not received yet, or no longer stored" : "loading…";
}

/**
 * Returns how long the process took to load its code before the first boot step, or 0 if that is unknown.
 *
 * `bootMs` is the boot time that the dashboard shows everywhere. It runs from the start of the process until the node
 * is ready. The boot trace begins only with the first step. The difference between the two durations is therefore the
 * loading time. If several nodes share a process, `bootMs` runs from the start of the node instead, and includes no
 * loading time.
 */
export function loadingMs(bootMs: number | null, trace: BootTrace): number {
  return bootMs === null || trace.state !== "ready" ? 0 : Math.max(0, bootMs - trace.durationMs);
}
