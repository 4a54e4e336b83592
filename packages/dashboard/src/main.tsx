/** Starts the dashboard. It reads the console's access token, connects to the console and renders the app. */
import { type FormEvent, StrictMode, useEffect, useMemo, useState } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app.js";
import { SessionContext } from "./hooks/use-live.js";
import { CellAllocator } from "./layout/cell-allocator.js";
import { SlotAllocator } from "./layout/slot-allocator.js";
import { SiteLabels } from "./parts/site-labels.js";
import { ApiClient } from "./state/api-client.js";
import { LIVE_STREAM } from "./state/live-state.js";
import { OtherTabs } from "./state/other-tabs.js";
import { StreamStore } from "./state/stream-store.js";
import { applyTheme, keptTheme } from "./state/theme.js";
import { browserStorage, dropToken, keepToken, keptToken, tokenFromHash, tokenFromPaste } from "./state/token.js";
import "./styles/tokens.css";
import "./styles/base.css";
import "./styles/strip.css";
import "./styles/topology.css";
import "./styles/cards.css";
import "./styles/field.css";
import "./styles/actions.css";
import "./styles/help.css";
import "./styles/panel.css";
import "./styles/tables.css";
import "./styles/messages.css";
import "./styles/waterfall.css";
import "./styles/traffic.css";
import "./styles/alerts.css";
import "./styles/sites.css";
import "./styles/runtime.css";
import "./styles/chaos.css";
import "./styles/tests.css";
import "./styles/wall.css";

const tabStorage = browserStorage("sessionStorage");
const otherTabs = new OtherTabs(() => keptToken(tabStorage));
const slots = new SlotAllocator();
const cells = new CellAllocator();
const browserFetch: typeof fetch = (input, init) => window.fetch(input, init);

/** Moves a token from the address bar to the session storage, and returns the stored token. */
function takeToken(): string | null {
  const { token, hash } = tokenFromHash(window.location.hash);
  if (hash !== null)
    window.history.replaceState(null, "", `${window.location.pathname}${window.location.search}${hash}`);
  if (token !== null) keepToken(tabStorage, token);
  return keptToken(tabStorage);
}

function Page() {
  const [token, setToken] = useState(takeToken);
  const [refusal, setRefusal] = useState<string | null>(null);

  useEffect(() => {
    // Watch the URL's fragment for a new token. If the user opens the console's URL in a tab that already shows the
    // dashboard, only the fragment changes, and the page does not reload.
    const onHash = () => {
      if (tokenFromHash(window.location.hash).token === null) return;
      setRefusal(null);
      setToken(takeToken());
    };
    window.addEventListener("hashchange", onHash);
    return () => window.removeEventListener("hashchange", onHash);
  }, []);

  useEffect(() => {
    if (token !== null || refusal !== null) return undefined;
    return otherTabs.ask((theirs) => {
      keepToken(tabStorage, theirs);
      setToken(keptToken(tabStorage));
    });
  }, [token, refusal]);

  const session = useMemo(() => {
    if (token === null) return null;
    const stream = { token, fetch: browserFetch, nowMs: () => performance.now() };
    const live = new StreamStore(LIVE_STREAM, stream);
    return { live, api: new ApiClient(token, browserFetch), slots, cells, stream };
  }, [token]);

  useEffect(() => {
    if (session === null) return undefined;
    const { live } = session;
    const stopListening = live.subscribe(() => {
      const { phase } = live.view();
      if (phase.phase !== "refused") return;
      dropToken(tabStorage);
      setRefusal(phase.message);
      setToken(null);
    });
    const seen = () => {
      if (!document.hidden) live.retryNow();
    };
    window.addEventListener("online", live.retryNow);
    document.addEventListener("visibilitychange", seen);
    live.start();
    return () => {
      window.removeEventListener("online", live.retryNow);
      document.removeEventListener("visibilitychange", seen);
      stopListening();
      live.close();
    };
  }, [session]);

  const enter = (entered: string) => {
    keepToken(tabStorage, entered);
    setRefusal(null);
    setToken(entered);
  };
  if (session === null) return <TokenGate refusal={refusal} onToken={enter} />;
  return (
    <SessionContext value={session}>
      <SiteLabels>
        <App />
      </SiteLabels>
    </SessionContext>
  );
}

applyTheme(keptTheme());
const root = document.getElementById("root");
if (root === null) throw new Error("the page has no root element");
createRoot(root).render(
  <StrictMode>
    <Page />
  </StrictMode>,
);

interface TokenGateProps {
  /** The error message with which the console refused the token. Null if the page had no token. */
  readonly refusal: string | null;
  readonly onToken: (token: string) => void;
}

/** Asks for the token if the page has none or the console refuses it. */
function TokenGate({ refusal, onToken }: TokenGateProps) {
  const [text, setText] = useState("");
  const [wrong, setWrong] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const token = tokenFromPaste(text);
    setWrong(token === null);
    if (token !== null) onToken(token);
  };
  return (
    <main className="box gate" data-testid="token-gate">
      <h1>
        <span className="logo" aria-hidden="true">
          ⬡
        </span>
        meshwork
      </h1>
      <h2>{refusal === null ? "This page needs the console's token" : "The console refused the token"}</h2>
      {refusal === null ? (
        <p>
          Open the complete address that was printed when the console started. It ends with <code>#token=…</code>.
        </p>
      ) : (
        <p>Reason: {refusal}. Open the address that was printed when the console last started.</p>
      )}
      <p>
        Address and token are also in <code>console.json</code> in the data directory, by default{" "}
        <code>.mesh/console.json</code>.
      </p>
      <form onSubmit={submit}>
        <label htmlFor="token">Token or address</label>
        <div className="row">
          <input
            id="token"
            type="password"
            size={30}
            autoComplete="off"
            spellCheck={false}
            value={text}
            onChange={(event) => setText(event.target.value)}
          />
          <button type="submit">Open</button>
        </div>
        {wrong && <p className="failure">This is neither a token nor an address with a token.</p>}
      </form>
    </main>
  );
}
