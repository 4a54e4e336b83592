/**
 * A badge that shows the state of the dashboard's connection to the console, and the age of the displayed data. The
 * badge is always visible.
 */
import { ageText } from "../format/texts.js";
import { useConnection } from "../hooks/use-live.js";

export function ConnectionBadge() {
  const { lastEventAtMs, nowMs, state } = useConnection();
  const age = lastEventAtMs === null ? null : Math.max(0, nowMs - lastEventAtMs);
  return (
    <div className={`connection is-${state}`} role="status" data-testid="connection" data-state={state}>
      <span className="dot" aria-hidden="true" />
      <strong>{state}</strong>
      <span className="connection-age muted small">
        {age === null ? (
          "no data yet"
        ) : (
          <>
            data <span data-testid="data-age">{ageText(age)}</span> old
          </>
        )}
      </span>
    </div>
  );
}
