/** Shows the health of the mesh in one sentence that can be read across a room. Escape closes the view. */

import { useEffect } from "react";
import { ageNow, briefAgeText } from "../format/texts.js";
import { useConnection } from "../hooks/use-live.js";
import { ConnectionBadge } from "../parts/connection-badge.js";
import { Button } from "../parts/fields.js";
import { NodeName } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { leaveWall } from "./wall-mode.js";

/** The most node names that the view shows. More names would not fit on a screen. */
const MAX_NAMES = 6;

export function WallView({ data }: TabProps) {
  const { lastEventAtMs, nowMs, state: connection } = useConnection();
  useEffect(() => {
    const onKey = ({ key }: KeyboardEvent) => {
      if (key === "Escape" || key === "w") leaveWall();
    };
    // In full-screen mode, the browser consumes Escape and only ends that mode. Leave the wall view when that happens.
    const onScreen = () => {
      if (document.fullscreenElement === null) leaveWall();
    };
    window.addEventListener("keydown", onKey);
    document.addEventListener("fullscreenchange", onScreen);
    return () => {
      window.removeEventListener("keydown", onKey);
      document.removeEventListener("fullscreenchange", onScreen);
      if (document.fullscreenElement !== null) void document.exitFullscreen();
    };
  }, []);
  const { cluster } = data;
  const { state, text, names, forMs } =
    connection === "stale"
      ? { state: "bad", text: "The console has been silent", names: [], forMs: nowMs - (lastEventAtMs ?? nowMs) }
      : { ...cluster.value.health, forMs: ageNow(cluster.value.health.forMs, cluster.receivedAtMs, nowMs) };
  return (
    <section className={`wall tone-${state}`} data-testid="wall" data-tone={state}>
      <h1 className="wall-text" aria-live="polite">
        {text}
        {names.slice(0, MAX_NAMES).map((name) => (
          <span key={name} className="wall-name">
            <NodeName name={name} />
          </span>
        ))}
        {names.length > MAX_NAMES && <span className="wall-name">and {names.length - MAX_NAMES} more</span>}
        {forMs !== null && <span className="wall-name">for {briefAgeText(forMs)}</span>}
      </h1>
      <footer>
        <ConnectionBadge />
        <Button className="quiet" onClick={leaveWall}>
          Leave wall mode (Esc)
        </Button>
      </footer>
    </section>
  );
}
