/** Explains why node A does not see node B. The user picks B, and the page compares the directories of both. */

import type { EventView, LinkView, NodeView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { useApi } from "../hooks/use-api.js";
import { inOrder } from "../model/member-state.js";
import { Button, type Option, Select } from "../parts/fields.js";
import { LinkedText } from "../parts/texts.js";
import type { LiveData } from "../state/live-state.js";
import { whyOf } from "./why.js";

const NO_EVENTS: readonly EventView[] = [];

export function WhySection({ a, data }: { readonly a: NodeView; readonly data: LiveData }) {
  const [chosen, setChosen] = useState("");
  const rows = inOrder(data.nodes.values()).filter(({ value }) => value.id !== a.id && value.name !== null);
  const b = rows.find(({ value }) => value.name === chosen)?.value ?? null;
  const options = rows.map(
    ({ value: { name, live, state } }): Option => [name ?? "", live ? `${name}` : `${name} (${state})`],
  );
  return (
    <details className="inset why" open={chosen !== ""}>
      <summary data-testid="why">Why does it not see another node?</summary>
      <Select
        value={chosen}
        options={[["", "choose a node"], ...options]}
        onChoose={setChosen}
        aria-label="Node that it does not see"
        data-testid="why-whom"
      />
      {b !== null && (
        <Answer key={`${a.key} ${b.key}`} a={a} b={b} links={[...data.links.values()].map((row) => row.value)} />
      )}
    </details>
  );
}

/**
 * Loads the directories of both nodes, and explains why node A does not see node B. The directories are reloaded only
 * when the user asks, because each load sends a request over the mesh.
 */
function Answer({ a, b, links }: { readonly a: NodeView; readonly b: NodeView; readonly links: readonly LinkView[] }) {
  const target = ({ name }: NodeView) => targetOf("GET /api/directory", { query: { as: name ?? "" } });
  const [ofA, ofB] = [useApi(target(a)), useApi(target(b))];
  const events = useApi(targetOf("GET /api/events", { query: { limit: 1_000 } }));
  if (ofA.loading || ofB.loading) return <p className="muted">Loading both directories…</p>;
  const { verdict, findings } = whyOf({
    a,
    b,
    links,
    ofA: ofA.data,
    ofB: ofB.data,
    events: events.data?.events ?? NO_EVENTS,
    failureOfA: ofA.failure?.message ?? null,
    failureOfB: ofB.failure?.message ?? null,
  });
  const again = () => {
    for (const { refresh } of [ofA, ofB, events]) refresh();
  };
  return (
    <div data-testid="why-answer">
      <p className={`why-verdict tone-${verdict.tone}`} role="status">
        <LinkedText text={verdict.text} />
      </p>
      <ul>
        {findings.map(({ tone, text }) => (
          <li key={text} className={`tone-${tone}`}>
            <LinkedText text={text} />
          </li>
        ))}
      </ul>
      <Button onClick={again}>Refresh</Button>
    </div>
  );
}
