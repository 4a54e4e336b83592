/**
 * Waits until a starting node is ready. Fails if the node reports an error, exits or takes longer than `timeoutMs`. The
 * launcher creates one instance for each start of a node.
 */
import type { ChildMessage } from "./child-protocol.js";
import { SupervisorError } from "./errors.js";
import type { NodeSpec, ReadyInfo } from "./types.js";

export class BootWait {
  readonly ready: Promise<ReadyInfo>;
  #resolve!: (info: ReadyInfo) => void;
  #reject!: (error: SupervisorError) => void;
  readonly #timer: NodeJS.Timeout;
  readonly #spec: NodeSpec;
  readonly #onStep: (step: string) => void;
  #lastStep: string | undefined;

  constructor(options: { spec: NodeSpec; timeoutMs: number; onStep: (step: string) => void }) {
    this.ready = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    // The creator of this object may not await `ready` at once. Without this `catch`, a node that fails to start in the
    // meantime would crash the launcher with an unhandled rejection.
    this.ready.catch(() => {});
    this.#spec = options.spec;
    this.#onStep = options.onStep;
    this.#timer = setTimeout(() => {
      const where = this.#lastStep === undefined ? "before its first boot step" : `last boot step: ${this.#lastStep}`;
      this.fail(new SupervisorError("MESH_E_BOOT_TIMEOUT", `not ready after ${options.timeoutMs} ms, ${where}`));
    }, options.timeoutMs);
  }

  onMessage(message: ChildMessage, pid: number | undefined): void {
    if (message.kind === "step") {
      this.#lastStep = message.step;
      this.#onStep(message.step);
    } else if (message.kind === "ready") {
      const { kind: _, slot: __, ...info } = message;
      if (info.mesh !== this.#spec.mesh || info.type !== this.#spec.type || info.pid !== pid) {
        this.fail(
          new SupervisorError(
            "MESH_E_SPAWN_FAILED",
            `the node reports the wrong name or process: ${info.name}, process ${info.pid}`,
          ),
        );
        return;
      }
      clearTimeout(this.#timer);
      this.#resolve(info);
    } else if (message.kind === "failed") {
      const where = this.#lastStep === undefined ? "" : ` (in ${this.#lastStep})`;
      const detail = `${message.code}: ${message.message}${where}`;
      this.fail(new SupervisorError("MESH_E_SPAWN_FAILED", detail, { child: message }));
    }
  }

  /** Has no effect if the boot has already ended. */
  fail(error: SupervisorError): void {
    clearTimeout(this.#timer);
    this.#reject(error);
  }
}
