/** Lets a person log in, with the provider's login or with a token. It is shown while the page has no valid token. */
import { type FormEvent, useEffect, useState } from "react";
import { Button } from "../parts/fields.js";
import { FailureNote } from "../parts/section.js";
import { type ApiFailure, failureOf } from "../state/api-client.js";
import { tokenFromPaste } from "../state/token.js";
import { beginLogin, loginProvider, returningLogin } from "./provider-login.js";

interface LoginGateProps {
  /** The error message with which the console refused the token. Null if the page had no token. */
  readonly refusal: string | null;
  readonly onToken: (token: string) => void;
}

export function LoginGate({ refusal, onToken }: LoginGateProps) {
  const [provider, setProvider] = useState<string | null>(null);
  const [failure, setFailure] = useState<ApiFailure | null>(null);
  const [isReturning, setReturning] = useState(returningLogin.token !== undefined);
  const fail = (error: unknown) => {
    setFailure(failureOf(error));
    setReturning(false);
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: the provider's answer is redeemed once
  useEffect(() => {
    void loginProvider().then(setProvider, () => {});
    returningLogin.token?.then(onToken, fail);
    returningLogin.token = undefined;
  }, []);
  return (
    <main className="box gate" data-testid="token-gate">
      <h1>
        <span className="logo" aria-hidden="true">
          ⬡
        </span>
        meshwork
      </h1>
      <h2>
        {isReturning ? "Logging in…" : refusal === null ? "Log in to the console" : "The console refused the token"}
      </h2>
      {refusal !== null && <p>Reason: {refusal}. The token may have been revoked or replaced, or it has expired.</p>}
      <FailureNote failure={failure} what="You are not logged in" />
      {provider !== null && !isReturning && (
        <p>
          <Button className="primary" onClick={() => beginLogin(failure?.code === "MESH_E_NO_ROLE").catch(fail)}>
            Log in with {provider}
          </Button>
        </p>
      )}
      {!isReturning && <TokenForm onToken={onToken} />}
    </main>
  );
}

function TokenForm({ onToken }: Pick<LoginGateProps, "onToken">) {
  const [text, setText] = useState("");
  const [wrong, setWrong] = useState(false);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const token = tokenFromPaste(text);
    setWrong(token === null);
    if (token !== null) onToken(token);
  };
  return (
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
      <p className="muted small">
        You get your own token from whoever runs this console. The shared token is in <code>console.json</code> in the
        console's data directory, by default <code>.mesh/console.json</code>.
      </p>
    </form>
  );
}
