/**
 * The Profile tab, which records a CPU profile of any live node. Leaving the tab cancels the request, and the console
 * then stops the recording on the node.
 */
import type { ProfileResult } from "@meshwork/console/api-types";
import { profileTakesMs } from "@meshwork/node/cpu-profile";
import { useState } from "react";
import { ageText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { inOrder } from "../model/member-state.js";
import { Button, Select } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { AsOf } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { routeHash } from "../state/route.js";
import { ProfileReport } from "./profile-report.js";
import "../styles/profile.css";

/** The page waits for the console's answer for as long as the profile takes, plus this time. */
const ANSWER_MS = 15_000;
const DURATIONS = ["1", "5", "10", "30", "60"].map((seconds) => [seconds, `${seconds} s`] as const);

export function ProfileTab({ data, item }: TabProps) {
  const [seconds, setSeconds] = useState("5");
  const [state, run, cancel] = useCall<Profile>();
  const [asked, setAsked] = useState({ name: "", startedAtMs: 0, takesMs: 0 });
  const live = inOrder(data.nodes.values()).filter(({ value }) => value.live && value.name !== null);
  const names = live.map(({ value }) => value.name!);
  const name = item ?? names[0] ?? null;
  const shared = live.find(({ value }) => value.name === name)?.value.process?.shared === true;
  const take = (node: string, durationMs: number) => {
    const takesMs = profileTakesMs(durationMs);
    setAsked({ name: node, startedAtMs: performance.now(), takesMs });
    run(async (api, signal) => {
      const input = { path: { name: node }, body: { durationMs } };
      const options = { signal, timeoutMs: takesMs + ANSWER_MS };
      const result = await api.act("POST /api/nodes/{name}/profile", input, options);
      return { result, receivedAtMs: performance.now() };
    });
  };
  return (
    <Section title="CPU profile" aside={state.result !== null && <AsOf receivedAtMs={state.result.receivedAtMs} />}>
      <div className="row controls">
        <Select
          label="node"
          value={name ?? ""}
          options={names}
          onChoose={(next) => {
            window.location.hash = routeHash("profile", next);
          }}
        />
        <Select
          label="duration"
          value={seconds}
          options={DURATIONS}
          onChoose={setSeconds}
          data-testid="profile-seconds"
        />
        {state.phase === "busy" ? (
          <Button onClick={cancel}>Cancel</Button>
        ) : (
          <Button
            disabled={name === null || data.cluster.value.readOnly}
            title={data.cluster.value.readOnly ? "This page is read-only" : undefined}
            onClick={() => name !== null && take(name, Number(seconds) * 1_000)}
            data-testid="profile-take"
          >
            Record profile
          </Button>
        )}
        {shared && <span className="warn">Several nodes share this process. The profile covers all of them.</span>}
      </div>
      {state.phase === "busy" && <Progress {...asked} />}
      <FailureNote failure={state.failure} what={`Profiling ${asked.name} failed`} />
      {state.phase === "idle" && (
        <Empty title="No profile recorded yet">
          Recording takes twice the chosen duration. The console first measures the CPU use alone, because the sampler
          itself uses more CPU than an idle node. Then it samples.
        </Empty>
      )}
      {state.result !== null && <ProfileReport result={state.result.result} />}
    </Section>
  );
}

interface Profile {
  readonly result: ProfileResult;
  readonly receivedAtMs: number;
}

function Progress({ name, startedAtMs, takesMs }: { name: string; startedAtMs: number; takesMs: number }) {
  const elapsedMs = Math.max(0, useNow() - startedAtMs);
  return (
    <div className="note" role="status">
      Profiling {name}: {ageText(elapsedMs)} of {ageText(takesMs)}{" "}
      <progress max={takesMs} value={Math.min(elapsedMs, takesMs)} aria-label="Progress of the profile" />
    </div>
  );
}
