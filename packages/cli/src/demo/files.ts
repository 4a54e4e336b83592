/**
 * Implements the demo's file transfers. Every node accepts files over byte streams, and compute nodes send reports to
 * brokers.
 */
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { MeshNode, StreamHandler } from "@meshwork/node";
import { FILE_OPERATION } from "../inbox/inbox.js";
import type { Operation } from "./traffic.js";

const CHUNK_BYTES = 64 * 1024;
/**
 * A demo node sends each report file in this many chunks, with pauses between them. The transfer takes about 8 s, so
 * that a user has time to watch it.
 */
const CHUNKS = 32;
const PAUSE_MS = 250;

/**
 * Receives files from other nodes. The report files that demo nodes send each other are read and discarded. Files that
 * users send go to `inbox`, and are refused if there is no inbox.
 */
export function takeFiles(node: MeshNode, inbox: StreamHandler = refuseFile): () => void {
  return node.handleStream(FILE_OPERATION, async (stream, incoming) => {
    // A stream that announces its size is a user's file from `mesh cp`. The reports that the demo's nodes send do not
    // announce a size.
    if (incoming.body.length > 0 && incoming.json<{ bytes?: unknown }>()?.bytes !== undefined)
      return inbox(stream, incoming);
    const hash = createHash("sha256");
    let bytes = 0;
    for await (const chunk of stream) {
      bytes += (chunk as Buffer).length;
      hash.update(chunk as Buffer);
    }
    stream.end(`${bytes} bytes received, sha256 ${hash.digest("hex")}`);
  });
}

function refuseFile(): never {
  throw new MeshError("MESH_E_REFUSED", "this node keeps no files; start it with `mesh node --inbox DIR`");
}

export function sendReports(node: MeshNode): Operation {
  return async (signal) => {
    const { mesh } = node;
    if (node.directory.entries({ mesh, type: "broker" }).length === 0) return false;
    const stream = await node.openStream({ mesh, type: "broker" }, FILE_OPERATION, {
      body: { name: "report" },
      signal,
    });
    const [answer] = await Promise.all([text(stream), pipeline(Readable.from(report(signal)), stream, { signal })]);
    return answer !== "";
  };
}

async function* report(signal: AbortSignal): AsyncGenerator<Buffer> {
  for (let chunk = 0; chunk < CHUNKS; chunk++) {
    yield Buffer.alloc(CHUNK_BYTES, chunk);
    await sleep(PAUSE_MS, undefined, { signal, ref: false });
  }
}
