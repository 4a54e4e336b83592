/**
 * A stream between a worker and its group's leader in the same process.
 *
 * The stream has no flow control, because a leader sends a local worker no more jobs than that worker can run.
 */
import { MeshError } from "@meshwork/base";
import type { Channel } from "@meshwork/replicator";

export class LocalChannel implements Channel {
  #other!: LocalChannel;
  /** The chunks that wait to be read. An undefined entry marks the end of the stream. */
  readonly #inbox: (Buffer | undefined)[] = [];
  #error: Error | undefined;
  #wake = () => {};

  static pair(): readonly [Channel, Channel] {
    const [near, far] = [new LocalChannel(), new LocalChannel()];
    near.#other = far;
    far.#other = near;
    return [near, far];
  }

  write(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    this.#other.#receive(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    return undefined;
  }

  end(): void {
    if (this.#error === undefined) this.#other.#receive(undefined);
  }

  #receive(chunk: Buffer | undefined): void {
    this.#inbox.push(chunk);
    this.#wake();
  }

  destroy(): void {
    this.reset(new MeshError("MESH_E_PEER_LOST", "the stream has closed"));
  }

  /** Fails both ends with the error. The other end can still read what was written before. */
  reset(error: Error): void {
    this.#inbox.length = 0;
    for (const end of [this, this.#other]) {
      end.#error ??= error;
      end.#wake();
    }
  }

  async read(take: (chunk: Buffer) => Promise<void> | undefined): Promise<void> {
    for (;;) {
      while (this.#inbox.length === 0) {
        if (this.#error !== undefined) throw this.#error;
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
      const chunk = this.#inbox.shift();
      if (chunk === undefined) return;
      await take(chunk);
    }
  }
}
