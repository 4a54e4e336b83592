/**
 * Simulates calls between meshes from the caller's point of view. A call takes no virtual time. Instead it inspects all
 * nodes at one instant, and adds up how long a real caller would wait for dead or unreachable nodes.
 */
import type { Random } from "@meshwork/protocol/testing";
import type { GuestHello } from "./guest-gate.js";
import { type HomeMesh, SPEAKERS } from "./home-mesh.js";
import type { BackboneJudge } from "./judge.js";
import { type Speakers, speakersOf } from "./speakers.js";

/**
 * A simulated caller tries several nodes in turn to reach another mesh. It waits this long for each node that does not
 * answer.
 */
const NEXT_AFTER_MS = 1_500;

export interface CallsOptions {
  readonly homes: readonly HomeMesh[];
  readonly speakers: Speakers;
  readonly backbone: string;
  readonly judge: BackboneJudge;
  readonly random: Random;
  /** Whether the network connects two meshes at present. */
  readonly reaches: (mesh: number, other: number) => boolean;
}

export interface Found {
  /** The members of the called mesh that the calling node reached. */
  readonly members: ReadonlySet<number>;
  /** How long the calling node waited for unresponsive nodes before it reached the first member of the called mesh. */
  readonly waitedMs: number;
}

export class Calls {
  readonly #options: CallsOptions;

  constructor(options: CallsOptions) {
    this.#options = options;
  }

  /**
   * Makes the node `host` of the mesh `from` look up the members of the mesh `to`, and dial each member that it finds.
   */
  find(from: number, host: number, to: number): Found {
    const { homes, random, judge } = this.#options;
    const [home, target] = [homes[from]!, homes[to]!];
    const members = new Set<number>();
    let waitedMs = 0;
    judge.calls++;
    for (const contact of random.sample(speakersOf(from), SPEAKERS)) {
      const speakers = this.#askBackbone(contact, home, host, to);
      if (speakers === undefined) waitedMs += NEXT_AFTER_MS;
      for (const speaker of random.sample(speakers ?? [], SPEAKERS)) {
        if (!this.#dial(from, host, to, speaker)) {
          waitedMs += NEXT_AFTER_MS;
          continue;
        }
        for (const member of random.sample(target.offeredBy(speaker), target.hosts().length)) {
          if (this.#dial(from, host, to, member)) members.add(member);
          else if (members.size === 0) waitedMs += NEXT_AFTER_MS;
        }
        if (members.size > 0) return { members, waitedMs };
      }
    }
    return { members, waitedMs };
  }

  /**
   * Makes a revoked node, or a node of a revoked mesh, dial all members of another mesh. The node knows their addresses
   * from earlier calls.
   */
  intrude(from: number, host: number, to: number): void {
    for (const member of this.#options.homes[to]!.live()) this.#dial(from, host, to, member);
  }

  /**
   * Asks the speaker `contact` for the speakers of `mesh`. Returns undefined if `contact` is dead. Otherwise the
   * calling node first learns the backbone's charter from `contact`, as it would in a real handshake.
   */
  #askBackbone(contact: number, home: HomeMesh, host: number, mesh: number): number[] | undefined {
    const { speakers } = this.#options;
    if (speakers.cluster.nodes[contact] === undefined) return undefined;
    home.learn(host, speakers.charterOf(contact));
    return speakers.ask(contact, home.helloOf(host), mesh) ?? [];
  }

  /**
   * Simulates a dial between nodes of two meshes. Returns true if the peer is reachable and both nodes admit each
   * other.
   */
  #dial(from: number, host: number, to: number, peer: number): boolean {
    const { homes, reaches, judge, backbone } = this.#options;
    const [home, target] = [homes[from]!, homes[to]!];
    if (target.cluster.nodes[peer] === undefined || !reaches(from, to)) return false;
    const check = (at: HomeMesh, node: number, of: HomeMesh, guest: GuestHello) => {
      const isAdmitted = at.admits(node, guest);
      const removals = [
        { mesh: of.name, id: guest.id },
        { mesh: backbone, id: of.authority.root },
      ];
      judge.dialled({ mesh: at.name, host: node }, nameOf(guest), removals, isAdmitted);
      return isAdmitted;
    };
    if (!check(target, peer, home, home.helloOf(host))) return false;
    return check(home, host, target, target.helloOf(peer));
  }
}

function nameOf({ mesh, id }: GuestHello): string {
  return `${mesh} ${id.slice(0, 6)}`;
}
