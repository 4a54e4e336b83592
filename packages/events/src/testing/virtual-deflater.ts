/** Simulates the threads in which a node compresses frames. Each frame takes 1 to 4 ms, so frames overtake each other. */
import { deflateRawSync, type ZlibOptions } from "node:zlib";
import type { Deflater } from "@meshwork/replicator";
import type { VirtualProcess } from "./virtual-process.js";

/** The limits are far lower than those of a real node, so that the small events of a simulation reach both. */
const MIN_BYTES = 512;
const MAX_WAITING_BYTES = 8 * 1024;

export class VirtualDeflater implements Deflater {
  waitingBytes = 0;
  readonly #life: VirtualProcess;

  constructor(life: VirtualProcess) {
    this.#life = life;
  }

  accepts(bytes: number): boolean {
    return bytes >= MIN_BYTES && this.waitingBytes < MAX_WAITING_BYTES;
  }

  async deflate(plain: Uint8Array, options: ZlibOptions): Promise<Buffer> {
    this.waitingBytes += plain.length;
    await this.#life.sleep(1 + (plain.length % 4));
    this.waitingBytes -= plain.length;
    return deflateRawSync(plain, options);
  }
}
