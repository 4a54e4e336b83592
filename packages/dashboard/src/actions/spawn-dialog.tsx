/** Starts node processes and reports which of them came up, and why others failed. */
import type { ClusterSummary, NodeView, SpawnRequest, SpawnResult } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { byType, coresText, countText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { watches } from "../model/member-state.js";
import { Report } from "../parts/dialogs.js";
import { Button, TextInput } from "../parts/fields.js";
import { FailureNote } from "../parts/section.js";
import { NodeName } from "../parts/texts.js";
import type { ApiClient } from "../state/api-client.js";
import { ActionForm } from "./action-form.js";

/** The timeout for the console's answer. The console answers once the nodes have booted, or after its own timeout. */
const ANSWER_MS = 65_000;
const LISTED_MS = 10_000;
const PAUSE_MS = 250;
const MIB = 1_048_576;

interface Spawned {
  readonly result: SpawnResult;
  /** For each started node, how many of the queried members have it in their directories. */
  readonly listed: readonly Listed[];
}

interface Listed {
  readonly name: string;
  readonly by: number;
  /**
   * How many members the console has asked whether they list the new node. Null if the console does not watch that
   * node's mesh.
   */
  readonly asked: number | null;
}

export interface SpawnDialogProps {
  readonly mesh: string | null;
  readonly nodes: readonly NodeView[];
  readonly cluster: ClusterSummary;
  readonly onClose: () => void;
}

export function SpawnDialog({ mesh, nodes, cluster, onClose }: SpawnDialogProps) {
  const meshes = [...new Set(nodes.map((node) => node.mesh))].sort();
  const types = [...new Set(nodes.map(({ type }) => type))].filter((type) => type !== "console").sort(byType);
  const [fields, setFields] = useState({ mesh: mesh ?? meshes[0] ?? "", type: "broker", count: "1", cpu: "", ram: "" });
  const [state, run, askAgain] = useCall<Spawned>();
  const set = (field: keyof typeof fields) => (value: string) => setFields({ ...fields, [field]: value });
  const count = Number(fields.count);
  const start = () => {
    const order: SpawnRequest = {
      mesh: fields.mesh,
      type: fields.type,
      count,
      ...(fields.cpu !== "" && { cpuBudgetCores: Number(fields.cpu) }),
      ...(fields.ram !== "" && { ramBudgetBytes: Math.round(Number(fields.ram) * MIB) }),
    };
    const isWatched = watches(cluster.console, order.mesh);
    run((api, signal) => spawn(api, order, isWatched, signal));
  };
  const budget = defaultBudgetOf(fields.type, cluster.defaultBudgets);
  const what = `${count > 1 ? `${count} × ` : ""}${fields.mesh}.${fields.type}`;
  if (state.phase !== "idle")
    return (
      <Report title={`Start ${what}`} onClose={onClose} testId="spawn-dialog">
        {state.phase === "busy" && <p role="status">Waiting until all nodes are ready…</p>}
        <FailureNote failure={state.failure} what="Starting nodes failed" />
        {state.result !== null && <Outcome {...state.result} />}
        {state.phase !== "busy" && (
          <Button className="below" onClick={askAgain}>
            Start more nodes…
          </Button>
        )}
      </Report>
    );
  return (
    <ActionForm title="Start nodes" onClose={onClose} testId="spawn-dialog" verb={`Start ${what}`} onConfirm={start}>
      <div className="form-grid">
        <TextInput label="mesh" value={fields.mesh} onText={set("mesh")} suggestions={meshes} required />
        <TextInput label="type" value={fields.type} onText={set("type")} suggestions={types} required />
        {NUMBERS.map(({ field, ...input }) => (
          <TextInput
            key={field}
            {...input}
            type="number"
            value={fields[field]}
            onText={set(field)}
            placeholder={field === "count" ? undefined : budget && `default: ${budget[field]}`}
          />
        ))}
      </div>
    </ActionForm>
  );
}

const NUMBERS = [
  { field: "count", label: "number of nodes", min: 1, max: 50, step: 1, required: true },
  { field: "cpu", label: "CPU budget (cores)", min: 0.01, max: 1_024, step: "any" },
  { field: "ram", label: "memory budget (MiB)", min: 1, max: 67_108_864, step: "any" },
] as const;

/**
 * Returns the default CPU and memory budgets for a node type. The demo's types have specific budgets. Nodes of other
 * types may use the whole machine or container.
 */
function defaultBudgetOf(type: string, budgets: ClusterSummary["defaultBudgets"]) {
  if (budgets === null) return undefined;
  const budget = Object.hasOwn(budgets.byType, type) ? budgets.byType[type]! : budgets.otherTypes;
  return { cpu: coresText(budget.cpuBudgetCores), ram: countText(budget.ramBudgetBytes / MIB) };
}

async function spawn(api: ApiClient, order: SpawnRequest, isWatched: boolean, signal: AbortSignal): Promise<Spawned> {
  const result = await api.act("POST /api/nodes", { body: order }, { signal, timeoutMs: ANSWER_MS });
  const names = result.spawned.flatMap(({ name }) => (name === null ? [] : [name]));
  const listed = isWatched
    ? await Promise.all(names.map((name) => listedBy(api, name, signal)))
    : names.map((name) => ({ name, by: 0, asked: null }));
  return { result, listed };
}

/** Polls the members until all of them list the node, for at most `LISTED_MS`. */
async function listedBy(api: ApiClient, name: string, signal: AbortSignal): Promise<Listed> {
  const startedMs = performance.now();
  const seen = targetOf("GET /api/nodes/{name}/seen", { path: { name } });
  for (;;) {
    // Ignore errors and poll again. Right after the node has started, the console does not list it yet and answers 404.
    const view = await api.get(seen, signal).catch(() => null);
    const by = view?.by.filter(({ state }) => state === "alive").length ?? 0;
    const all = view !== null && by === view.asked;
    if (all || performance.now() - startedMs > LISTED_MS) return { name, by, asked: view?.asked ?? 0 };
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    signal.throwIfAborted();
  }
}

function Outcome({ result, listed }: Spawned) {
  return (
    <div className="inset outcome below" role="status" data-testid="action-outcome" data-done>
      <p>
        {listed.length} started{result.failed.length > 0 && `, ${result.failed.length} failed`}:
      </p>
      <ul>
        {listed.map(({ name, by, asked }) => (
          <li key={name}>
            <NodeName name={name} />{" "}
            <span className={by === asked ? "good" : "warn"}>{listedText({ name, by, asked })}</span>
          </li>
        ))}
        {result.failed.map(({ code, message, hint }, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: failures have no name and do not move
          <li key={at} className="bad">
            {message}. {hint} <code>{code}</code>
          </li>
        ))}
      </ul>
    </div>
  );
}

function listedText({ name, by, asked }: Listed): string {
  if (asked === 0) return "listed by this console; there are no other members";
  if (asked !== null) return `listed by ${by} of ${asked} other members`;
  const mesh = name.split(".", 1)[0];
  return `ready, but this console does not watch ${mesh}. To see its members, start a console with \`mesh up --mesh ${mesh}\``;
}
