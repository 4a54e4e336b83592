/** Runs the certified OpenID Connect provider `oidc-provider` on loopback. Only its login form is our own. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
// @ts-expect-error The package has no types.
import Provider from "oidc-provider";

const CLIENT = { clientId: "mesh-console.1", clientSecret: "a secret: with+odd/characters%" };
const ACCOUNTS: Readonly<Record<string, object>> = {
  anna: { email: "Anna@example.org", email_verified: true, groups: ["ops"] },
  ben: { email: "ben@example.org", email_verified: true },
  eve: { email: "anna@example.org", email_verified: false, preferred_username: "eve" },
};
const FORM = `<!doctype html><title>Provider</title><link rel="icon" href="data:,">
<form method="post"><label>Account <input name="account"></label><button>Sign in</button></form>`;

interface Variant {
  readonly isPublic?: boolean;
  /** If this function is given, it answers at the UserInfo endpoint, and the ID token has all claims. */
  readonly userInfo?: (response: ServerResponse) => void;
}

export async function startProvider() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const unavailable = (_: IncomingMessage, response: ServerResponse) => void response.writeHead(503).end();
  server.on("request", unavailable);
  return {
    /** The console's settings. Anna is an operator, Ben is a viewer, and Eve has no role. */
    oidc: { issuer, ...CLIENT, operators: ["group:ops"], viewers: ["@example.org"] },
    /** Registers the console at this origin. Until then, the provider answers every request with status 503. */
    register(origin: string, variant: Variant = {}): void {
      server.removeAllListeners("request").on("request", handlerOf(issuer, origin, variant));
    },
    close(): void {
      server.close().closeAllConnections();
    },
  };
}

function handlerOf(issuer: string, origin: string, { isPublic, userInfo }: Variant) {
  const login = isPublic ? { token_endpoint_auth_method: "none" } : { client_secret: CLIENT.clientSecret };
  const provider = new Provider(issuer, {
    clients: [{ client_id: CLIENT.clientId, redirect_uris: [`${origin}/login`], ...login }],
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2_048 }).privateKey.export({ format: "jwk" })] },
    cookies: { keys: ["the key of the test's cookies"] },
    claims: { email: ["email", "email_verified"], profile: ["preferred_username", "groups"] },
    conformIdTokenClaims: userInfo === undefined,
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    // The provider's own pages load fonts from the internet.
    features: { devInteractions: { enabled: false } },
    renderError: (context: { body: unknown }, out: object) => Object.assign(context, { body: out }),
    findAccount: (_: unknown, sub: string) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
  });
  const serve = provider.callback();
  return async (request: IncomingMessage, response: ServerResponse) => {
    if (request.url === "/me" && userInfo !== undefined) return userInfo(response);
    if (!request.url?.startsWith("/interaction/")) return serve(request, response);
    if (request.method === "GET") return response.writeHead(200, { "content-type": "text/html" }).end(FORM);
    const accountId = new URLSearchParams(await text(request)).get("account");
    if (!accountId) return provider.interactionFinished(request, response, { error: "access_denied" });
    const grant = new provider.Grant({ accountId, clientId: CLIENT.clientId });
    grant.addOIDCScope("openid email profile");
    return provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  };
}

/** Does what a browser does at the provider. Resolves with the query with which the provider sends the browser back. */
export async function signIn(start: string, account: string): Promise<string> {
  const cookies = new Map<string, string>();
  for (let url = new URL(start); ; ) {
    if (url.pathname === "/login") return url.search;
    const form = url.pathname.startsWith("/interaction/") && { method: "POST", body: new URLSearchParams({ account }) };
    const headers = { cookie: [...cookies.values()].join("; ") };
    const response = await fetch(url, { redirect: "manual", headers, ...form });
    for (const cookie of response.headers.getSetCookie()) cookies.set(cookie.split("=")[0]!, cookie.split(";")[0]!);
    const [location, body] = [response.headers.get("location"), await response.text()];
    if (location === null) throw new Error(`the provider answered ${response.status}: ${body}`);
    url = new URL(location, url);
  }
}
