/**
 * Checks the outcome of each call and dial in the backbone scenario. The expected outcome follows from the revocations
 * so far, and from the charters that have reached each node. These conditions must hold:
 *
 * 1. If another mesh is reachable, a caller finds all of that mesh's live members that it is allowed to call.
 * 2. No node admits a guest after receiving the charter that revokes that guest or the guest's mesh.
 * 3. Once a revoking charter has reached one node of a mesh, it reaches that mesh's other nodes within 5 s.
 * 4. A guest that has not been revoked is never refused.
 *
 * The scenario owns the instance.
 */
import { CHARTER_LEAD, decodeCharter } from "@meshwork/protocol";

const SPREAD_MS = 5_000;

interface Arrival {
  readonly serial: number;
  readonly atMs: number;
}

/** Identifies a node by its mesh and its host index. */
export interface Place {
  readonly mesh: string;
  readonly host: number;
}

export class BackboneJudge {
  readonly violations: string[] = [];
  calls = 0;
  /** How often a revoked node dialled a peer and was refused. */
  refused = 0;
  /**
   * How often a revoked node dialled a peer and was admitted, because the new charter had not reached that peer yet.
   */
  admittedBefore = 0;
  readonly #now: () => number;
  /**
   * The version number and the arrival time of the newest charter that each node has received. The outer key is `<mesh
   * of the node> <mesh of the charter>`. The inner key is the index of the node's simulated machine.
   */
  readonly #arrivals = new Map<string, Map<number, Arrival>>();
  /**
   * For each removed node or mesh, the serial number of the charter that removed it. The key is `<mesh of the charter>
   * <removed id>`.
   */
  readonly #removals = new Map<string, number>();
  /** The hosts of revoked nodes. They no longer forward charters to the other nodes of their mesh. */
  readonly #removedHosts = new Set<string>();
  /** When each host last restarted. The host may have missed charters that reached its mesh before that time. */
  readonly #restarts = new Map<string, number>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /**
   * Records that version `serial` of the charter of `mesh` has revoked `id`, which identifies a node or a whole mesh.
   * For a node, `host` is the index of its simulated machine.
   */
  removed(mesh: string, id: string, serial: number, host?: number): void {
    this.#removals.set(`${mesh} ${id}`, serial);
    if (host !== undefined) this.#removedHosts.add(`${mesh}/${host}`);
  }

  restarted({ mesh, host }: Place): void {
    this.#restarts.set(`${mesh}/${host}`, this.#now());
  }

  arrived({ mesh, host }: Place, content: Uint8Array): void {
    if (content[0] !== CHARTER_LEAD) return;
    const charter = decodeCharter(content);
    const key = `${mesh} ${charter.mesh}`;
    const arrivals = this.#arrivals.get(key) ?? new Map<number, Arrival>();
    this.#arrivals.set(key, arrivals);
    if ((arrivals.get(host)?.serial ?? -1) >= charter.serial) return;
    arrivals.set(host, { serial: charter.serial, atMs: this.#now() });
  }

  /**
   * Checks whether the node at `place` was right to admit or refuse a guest. A guest can be revoked in two ways: its
   * own mesh revokes its node id, or the backbone revokes the key of its mesh. `removals` lists these possible
   * revocations, whether or not they have happened. In each entry, `mesh` is the revoking mesh, and `id` is the node id
   * or key.
   */
  dialled(place: Place, guest: string, removals: readonly { mesh: string; id: string }[], isAdmitted: boolean): void {
    const removedBy = removals.filter(({ mesh, id }) => this.#removals.has(`${mesh} ${id}`));
    const where = `${place.mesh}/${place.host}`;
    if (removedBy.length === 0) {
      if (!isAdmitted) this.report(4, `${where} refused ${guest}`);
      return;
    }
    if (!isAdmitted) {
      this.refused++;
      return;
    }
    this.admittedBefore++;
    for (const { mesh, id } of removedBy) {
      const serial = this.#removals.get(`${mesh} ${id}`)!;
      const arrivals = this.#arrivals.get(`${place.mesh} ${mesh}`) ?? new Map<number, Arrival>();
      const knows = (host: number) => (arrivals.get(host)?.serial ?? -1) >= serial;
      if (knows(place.host)) this.report(2, `${where} admitted ${guest}, which the charter of ${mesh} removes`);
      const startMs = this.#restarts.get(where) ?? Number.NEGATIVE_INFINITY;
      const isDue = ([host, { serial: arrived, atMs }]: [number, Arrival]) =>
        !this.#removedHosts.has(`${place.mesh}/${host}`) &&
        arrived >= serial &&
        atMs > startMs &&
        this.#now() - atMs > SPREAD_MS;
      const late = [...arrivals].some(isDue);
      if (late && !knows(place.host)) this.report(3, `the charter of ${mesh} did not reach ${where}`);
    }
  }

  report(rule: number, what: string): void {
    this.violations.push(`${(this.#now() / 1_000).toFixed(1)} s: rule ${rule}: ${what}`);
  }
}
