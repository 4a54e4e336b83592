/**
 * A speaker uses this module to spread new charters, so that revocations take effect across a backbone. The speaker
 * sends the backbone's charter to the mesh that it represents. It sends that mesh's charter to all other meshes of the
 * backbone. In each mesh, one node receives the charter and broadcasts it there.
 *
 * `Speaker` owns this object and calls its method `check` regularly. A charter is sent to at most `TOLD_AT_ONCE` meshes
 * in parallel, with at most `MAX_ATTEMPTS` attempts per mesh.
 */
import { forEachLimited, MeshError } from "@meshwork/base";
import { isRefusalCode } from "@meshwork/protocol";
import { CHARTER_OPERATION } from "../admission/linked-meshes.js";
import type { MeshNode } from "../api/types.js";

const TOLD_AT_ONCE = 8;
const ANSWER_MS = 5_000;
/**
 * How many times a speaker tries to send its own mesh's charter to another mesh that does not answer. That mesh may
 * still receive the charter from another speaker, or from a guest that presents the charter when it connects.
 */
const MAX_ATTEMPTS = 3;
const PAUSE_MS = 10_000;

export class CharterNews {
  readonly #home: MeshNode;
  readonly #second: MeshNode;
  /**
   * A speaker forwards the backbone's charter and its own mesh's charter. These two fields hold the serial number of
   * each charter's last forwarded version.
   */
  #backboneSerial = 0;
  #homeSerial: number;
  /** Meshes that have not seen the newest charter. */
  #untold: readonly string[] = [];
  #attempts = 0;
  #nextAtMs = 0;

  constructor(home: MeshNode, second: MeshNode, homeSerial: number) {
    this.#home = home;
    this.#second = second;
    this.#homeSerial = homeSerial;
  }

  check(nowMs: number): void {
    const ofBackbone = this.#second.admission.charterOf();
    if (ofBackbone !== undefined && ofBackbone.serial > this.#backboneSerial) {
      this.#backboneSerial = ofBackbone.serial;
      this.#home.admission.publish(ofBackbone.bytes);
    }
    const own = this.#home.admission.charterOf();
    if (own === undefined) return;
    if (own.serial > this.#homeSerial) {
      this.#homeSerial = own.serial;
      this.#untold = this.#otherMeshes();
      [this.#attempts, this.#nextAtMs] = [0, nowMs];
    }
    if (this.#untold.length === 0 || nowMs < this.#nextAtMs || this.#attempts === MAX_ATTEMPTS) return;
    this.#attempts++;
    this.#nextAtMs = nowMs + PAUSE_MS;
    void this.#tell(own.serial, own.bytes);
  }

  #otherMeshes(): string[] {
    const types = this.#second.directory.entries({ mesh: this.#second.mesh }).map(({ type }) => type);
    return [...new Set(types)].filter((mesh) => mesh !== this.#home.mesh);
  }

  /** Sends the charter to the meshes that lack it. Stops early if a newer charter appears. */
  async #tell(serial: number, charter: Uint8Array): Promise<void> {
    await forEachLimited(TOLD_AT_ONCE, this.#untold, async (mesh) => {
      if (serial === this.#homeSerial && (await this.#isTold(mesh, charter)) && serial === this.#homeSerial)
        this.#untold = this.#untold.filter((other) => other !== mesh);
    });
  }

  /**
   * Sends the charter to one mesh, and returns whether it arrived. The charter has arrived even if the called node
   * refuses the request. This node also presents the charter when it opens the connection, so the called node has read
   * the charter before it refuses.
   */
  #isTold(mesh: string, charter: Uint8Array): Promise<boolean> {
    return this.#home.request({ mesh }, CHARTER_OPERATION, charter, { timeoutMs: ANSWER_MS }).then(
      () => true,
      (error: unknown) => error instanceof MeshError && isRefusalCode(error.code),
    );
  }
}
