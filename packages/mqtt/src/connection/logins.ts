/**
 * Authenticates MQTT clients and determines their rights. `Server` owns this object. Only two things in it can grow:
 * the queue of password checks, and the cache of their results. `PasswordChecks` limits both.
 */

import { MeshError, type Share } from "@meshwork/base";
import {
  type Client,
  expiryOf,
  type KnownClients,
  mayPublish,
  maySubscribe,
  mayUseId,
  PasswordChecks,
} from "@meshwork/clients";
import type { Incoming } from "../listeners/incoming.js";
import { type Connect, PacketError, Reason } from "../packets/packet.js";
import type { Access } from "./access.js";

const EVERYTHING: Access = { user: "", rights: () => EVERYTHING, mayPublish: () => true, maySubscribe: () => true };

export class Logins {
  readonly #clients: KnownClients;
  readonly #isRequired: boolean;
  readonly #passwords = new PasswordChecks();

  /** Programs on the hub's own machine normally need no login. If `isRequired` is true, they have to log in. */
  constructor(clients: KnownClients, isRequired: boolean) {
    this.#clients = clients;
    this.#isRequired = isRequired;
  }

  get size(): number {
    return this.#passwords.size;
  }

  /**
   * Starts checking the client's password. If the operator has chosen the password, it is stored as a hash that is
   * deliberately slow to compute, so the check runs in the background. If this method returns a promise, wait for it
   * before calling `accessOf`.
   */
  prepare({ username, password }: Connect, share: Share): Promise<void> | undefined {
    const user = this.#named(username);
    try {
      return user && password && this.#passwords.check(user, password, share);
    } catch (error) {
      throw error instanceof MeshError ? new PacketError(Reason.serverBusy, error.detail!) : error;
    }
  }

  /** Throws a PacketError if the client may not connect. */
  accessOf(incoming: Incoming, connect: Connect, clientId: string): Access {
    const user = incoming.client ?? this.#userOf(incoming, connect);
    if (user === undefined) return EVERYTHING;
    if (!this.#clients.isValid(user))
      throw new PacketError(Reason.badUserOrPassword, `the password of ${user.name} has expired at ${expiryOf(user)}`);
    if (!mayUseId(user, clientId)) throw new PacketError(Reason.notAuthorized, "its user may not have this client id");
    // Look the rights up on each use, because they can change while the client is connected.
    const rights = () => {
      const now = this.#clients.now(user);
      return now !== undefined && mayUseId(now, clientId) ? now : undefined;
    };
    return {
      user: user.name,
      rights,
      mayPublish: (topic) => mayPublish(rights() ?? {}, topic, clientId),
      maySubscribe: (filter) => maySubscribe(rights() ?? {}, filter, clientId),
    };
  }

  /** Authenticates the client. Returns undefined for a local client that needs no login. */
  #userOf({ isLocal, isOpenTo }: Incoming, { username, password }: Connect): Client | undefined {
    const found = password && this.#withPassword(username, password);
    // As long as the hub has no MQTT users, a local client may send any user name. It may still be configured for
    // another broker, for example. Such a client gets the same rights as a local client that sends no name.
    const needsNoUser = isLocal && !this.#isRequired && (username === undefined || !this.#clients.hasMqttUsers);
    if (found === undefined && needsNoUser) return undefined;
    if (found === undefined && username === undefined && password === undefined)
      throw new PacketError(Reason.badUserOrPassword, "it has sent no user name and no password");
    if (found === undefined || (username !== undefined && username.toLowerCase() !== found.name))
      throw new PacketError(Reason.badUserOrPassword, "the user name or the password is wrong");
    if (!isOpenTo(found)) throw new PacketError(Reason.notAuthorized, "web pages need the client's --origin");
    return found;
  }

  /** Finds a user regardless of case. Stored names are in lower case, but devices send names such as `DVES_USER`. */
  #named(username: string | undefined): Client | undefined {
    return username === undefined ? undefined : this.#clients.named(username.toLowerCase());
  }

  #withPassword(username: string | undefined, password: Uint8Array): Client | undefined {
    const named = this.#named(username);
    if (named !== undefined && this.#passwords.isRight(named, password)) return named;
    return this.#clients.withToken(Buffer.from(password).toString());
  }
}
