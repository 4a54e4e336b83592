/**
 * Sends and receives indirect probes, which ask another member whether it can reach a suspected member. The class also
 * transfers the obituaries that are sent directly to one peer. Each probe and each obituary uses its own stream (lane).
 * The membership state machine decides which probes to send and how to answer probes.
 *
 * `MeshPeer` owns the instance, which holds at most 64 outgoing probes and 64 unanswered incoming probes. A probe ends
 * when it is answered, when it times out, or when the peer disconnects. At the limit, an incoming probe can also be
 * dropped to make room for another peer's probe (fair-share.ts).
 */
import { ANSWER_SLACK_MS } from "../detection-times.js";
import type { MembershipEvent } from "../membership/membership-events.js";
import type { Accusation, Obituary } from "../wire/obituary.js";
import type { IndirectReply, ProbeFrame } from "../wire/probe.js";
import { givesWay } from "./fair-share.js";
import { laneKey, type PeerPort, type PeerTimer } from "./peer-port.js";

const MAX_OUTBOUND = 64;
export const MAX_INBOUND = 64;

interface Question {
  readonly accusation: Accusation;
  readonly peer: string;
  readonly lane: number;
  readonly deadline: PeerTimer;
}

export class ProbeLanes {
  readonly #port: PeerPort;
  readonly #tell: (event: MembershipEvent) => void;
  readonly #out = new Map<string, Question>();
  readonly #in = new Map<number, { readonly ask: number; readonly peer: string; readonly lane: number }>();
  #nextAsk = 1;
  #refused = 0;

  constructor(port: PeerPort, tell: (event: MembershipEvent) => void) {
    this.#port = port;
    this.#tell = tell;
  }

  sizes(): Record<string, number> {
    return {
      probeStreamsOut: this.#out.size,
      probeStreamsUnanswered: this.#in.size,
      probeStreamsRefused: this.#refused,
    };
  }

  /** Asks the member `helper` whether it can reach the node that is suspected of being dead. */
  ask(helper: string, accusation: Accusation, budgetMs: number): void {
    if (this.#out.size >= MAX_OUTBOUND) {
      this.#refused++;
      return;
    }
    const lane = this.#port.newLane(helper);
    const key = laneKey(helper, lane);
    const deadlineMs = budgetMs + Math.max(ANSWER_SLACK_MS, budgetMs);
    const deadline = this.#port.timer(deadlineMs, () => this.#end(key, undefined));
    this.#out.set(key, { accusation, peer: helper, lane, deadline });
    this.#send(helper, lane, { kind: "indirect-request", accusation, budgetMs });
  }

  /**
   * Answers an indirect probe, in which a peer asks whether this node can reach a suspected member. `ask` identifies
   * the probe. It comes from the `asked` event that this class emitted when the probe arrived.
   */
  reply(ask: number, reply: IndirectReply): void {
    const asker = this.#in.get(ask);
    if (asker === undefined) return;
    this.#in.delete(ask);
    this.#port.answer(asker.peer, asker.lane, { kind: "probe", frame: { kind: "indirect-reply", reply } });
  }

  /**
   * Sends an obituary directly to a peer. There is no retry, because obituaries also spread by gossip and when two
   * nodes synchronise their directories.
   */
  tell(peer: string, obituary: Obituary): void {
    this.#send(peer, this.#port.newLane(peer), { kind: "obituary", obituary });
  }

  onFrame(from: string, lane: number, frame: ProbeFrame): void {
    switch (frame.kind) {
      case "indirect-request": {
        if (!this.#hasRoom(from)) {
          this.#refused++;
          this.#port.endLane(from, lane);
          return;
        }
        const ask = this.#nextAsk++;
        this.#in.set(ask, { ask, peer: from, lane });
        const { accusation, budgetMs } = frame;
        this.#tell({ kind: "asked", ask, from, accusation, budgetMs });
        break;
      }
      case "indirect-reply":
        this.#end(laneKey(from, lane), frame.reply);
        break;
      case "obituary":
        this.#port.endLane(from, lane);
        this.#tell({ kind: "obituary", obituary: frame.obituary, from });
        break;
    }
  }

  #hasRoom(peer: string): boolean {
    if (this.#in.size < MAX_INBOUND) return true;
    const other = givesWay(this.#in.values(), peer);
    if (other === undefined) return false;
    this.#refused++;
    this.#in.delete(other.ask);
    this.#port.endLane(other.peer, other.lane);
    return true;
  }

  /** Call this if a probe's stream could not be opened, or has ended without an answer. */
  laneLost(peer: string, lane: number): void {
    this.#end(laneKey(peer, lane), undefined);
  }

  /** Call this if the connection to a peer has ended, or could not be made. */
  peerLost(peer: string): void {
    for (const [key, question] of [...this.#out]) if (question.peer === peer) this.#end(key, undefined);
    for (const [ask, asker] of this.#in) if (asker.peer === peer) this.#in.delete(ask);
  }

  stop(): void {
    for (const { deadline, peer, lane } of this.#out.values()) {
      deadline.cancel();
      this.#port.endLane(peer, lane);
    }
    for (const { peer, lane } of this.#in.values()) this.#port.endLane(peer, lane);
    this.#out.clear();
    this.#in.clear();
  }

  #end(key: string, reply: IndirectReply | undefined): void {
    const question = this.#out.get(key);
    if (question === undefined) return;
    this.#out.delete(key);
    question.deadline.cancel();
    this.#port.endLane(question.peer, question.lane);
    const { accusation, peer: helper } = question;
    if (reply !== undefined) this.#tell({ kind: "answered", helper, accusation, reply });
  }

  #send(peer: string, lane: number, frame: ProbeFrame): void {
    this.#port.open(peer, lane, { kind: "probe", frame });
  }
}
