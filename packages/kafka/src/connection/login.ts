/**
 * Logs the client of one connection in with SASL PLAIN (RFC 4616), and knows its rights from then on.
 *
 * The password is the client's token. Unlike MQTT, the port takes no chosen passwords, because they can be guessed, and
 * would open the client's topics. A connection has one attempt, and ends if that attempt fails.
 */
import { type Client, expiryOf, type KnownClients, mayUseTopic, seesFailedEvents } from "@meshwork/clients";
import type { BrokerHost, Handlers, Right } from "../call.js";
import { ErrorCode } from "../wire/error-codes.js";
import type { ApiName } from "../wire/messages.js";
import type { Incoming } from "./incoming.js";

export type ClientList = Pick<KnownClients, "withToken" | "isValid" | "now">;

const MECHANISM = "PLAIN";
const TOO_MANY = "its user has too many connections (the pool kafkaConnections); let its programs share their clients";

export const HOW_TO_LOG_IN = `use SASL with the mechanism ${MECHANISM}, and with a name and a token from \`mesh client add\``;

export interface LoginOptions extends Pick<Incoming, "needsLogin" | "trust"> {
  readonly host: BrokerHost;
  readonly clients: ClientList;
  readonly onLoggedIn: (user: string) => void;
  /** The connection must log the reason, send the answer to the current request, and then end. */
  readonly onFailed: (why: string) => void;
}

export class Login {
  readonly #options: LoginOptions;
  /** After version 0 of the handshake, the token comes in a frame without a header, which is called bare here. */
  #state: "new" | "expects token" | "expects bare token" | "settled" = "new";
  /** Undefined before the login, and for a local program that needs none. */
  #client: Client | undefined;
  #isTrusted: boolean;

  constructor(options: LoginOptions) {
    this.#options = options;
    // A local program is no stranger: it may stay silent after it has connected, or begin with a large request.
    this.#isTrusted = !options.needsLogin && options.trust("");
  }

  get user(): string {
    return this.#client?.name ?? "";
  }

  /** Whether the client may send only the requests of a login. */
  get isStranger(): boolean {
    return this.#options.needsLogin && this.#client === undefined;
  }

  get expectsBareToken(): boolean {
    return this.#state === "expects bare token";
  }

  /** Whether the client was removed after its login, has got a new token, or has expired. */
  get isRevoked(): boolean {
    return this.#client !== undefined && this.#options.clients.now(this.#client) === undefined;
  }

  may(right: Right, topic: string): boolean {
    return this.#allows((client) => mayUseTopic(this.#options.host, client, right, topic));
  }

  mayReadFailed(topic: string): boolean {
    return this.#allows((client) => seesFailedEvents(this.#options.host, client, topic));
  }

  #allows(check: (client: Client) => boolean): boolean {
    if (this.#client === undefined) return !this.#options.needsLogin;
    // Look the client up on each use, because its rights can change while it is connected.
    const now = this.#options.clients.now(this.#client);
    return now !== undefined && check(now);
  }

  /** Call this before each request. Returns the reason if the connection must end instead. */
  objectionTo(api: ApiName): string | undefined {
    const { needsLogin, trust } = this.#options;
    if (this.#state === "settled" || api === "SaslHandshake" || api === "SaslAuthenticate") return undefined;
    if (this.#state !== "new") return `it has sent ${api} in the middle of its login`;
    if (api === "ApiVersions") return undefined;
    if (needsLogin) return `it has sent ${api} without a login; ${HOW_TO_LOG_IN}`;
    this.#state = "settled";
    return this.#isTrusted || trust("") ? undefined : TOO_MANY;
  }

  readonly handlers: Handlers = {
    SaslHandshake: ({ mechanism }, { version }) => {
      const mechanisms = [MECHANISM];
      if (this.#state === "new" && mechanism === MECHANISM) {
        this.#state = version === 0 ? "expects bare token" : "expects token";
        return { mechanisms };
      }
      if (this.#state !== "new") return { ...this.#outOfOrder(), mechanisms };
      this.#options.onFailed(`it asks for the mechanism ${JSON.stringify(mechanism.slice(0, 40))}; ${HOW_TO_LOG_IN}`);
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms };
    },
    SaslAuthenticate: ({ authBytes }) => {
      if (this.#state !== "expects token") return this.#outOfOrder();
      const errorMessage = this.authenticate(authBytes) ?? null;
      return { errorCode: errorMessage === null ? ErrorCode.NONE : ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage };
    },
  };

  #outOfOrder(): { errorCode: ErrorCode } {
    this.#options.onFailed("a login must be one SaslHandshake and one SaslAuthenticate, before all other requests");
    return { errorCode: ErrorCode.ILLEGAL_SASL_STATE };
  }

  /** Checks the message of SASL PLAIN. If the login fails, this calls `onFailed`, and returns the reason. */
  authenticate(message: Buffer): string | undefined {
    const { clients, trust, onLoggedIn, onFailed } = this.#options;
    const fail = (why: string) => {
      onFailed(why);
      return why;
    };
    const [, name = "", token = ""] = message.toString("utf8", 0, 1_024).split("\0");
    const client = clients.withToken(token);
    if (client === undefined || client.name !== name.toLowerCase())
      return fail(
        `the name ${JSON.stringify(name.slice(0, 80))} or its token is wrong; \`mesh client add\` makes a token`,
      );
    if (!clients.isValid(client))
      return fail(
        `the token of ${client.name} has expired at ${expiryOf(client)}; \`mesh client add ${client.name} --new-token\` replaces it`,
      );
    if (!trust(client.name)) return fail(TOO_MANY);
    this.#client = client;
    this.#state = "settled";
    onLoggedIn(client.name);
    return undefined;
  }
}
