/** Creates a session without a hub, for tests. */

import { Shares } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { USUAL_LIMITS } from "../limits.js";
import { Session, type SessionClient, type SessionOptions } from "../sessions/session.js";
import { TestClock } from "./test-clock.js";

export function testSession(
  options: Partial<SessionOptions> = {},
  publish: SessionClient["publish"] = () => true,
): Session {
  const ofShare = { isTight: false, turn: async () => {}, onQueued: () => {} };
  const client = { ...ofShare, hasRoom: true, heardAtMs: 0, publish, onFault: () => {}, fail: () => {} };
  const usual = { clientId: "/lamp", expirySeconds: 60, will: undefined, receiveMaximum: 10, record: undefined };
  const session = new Session({
    ...usual,
    client,
    clock: new TestClock(),
    share: new Shares().own,
    limits: USUAL_LIMITS,
    feed: { position: new Position(), ownN: 0 },
    ...options,
  });
  session.outbox.start();
  return session;
}
