/** Writes events as a Parquet file, and reads back which events a file has. */
import { gunzipSync } from "node:zlib";
import type { ReadEvent } from "@meshwork/events";
import { decodeChecked, withChecksum } from "@meshwork/log";
import { type FileMetaData, parquetMetadata, parquetReadObjects } from "hyparquet";
import { ByteWriter, type ColumnSource, ParquetWriter } from "hyparquet-writer";
import { snappyCompressor } from "hysnappy";
import { columnsOf, columnsOfRows, type Row, SCHEMA } from "./columns.js";
import type { IdRanges } from "./id-set.js";

/** The key of the sink's entry in a file's key-value metadata. */
const FOOTER_KEY = "meshwork";
/** The events of one row group are encoded in one step, which blocks the node's event loop. */
const GROUP_EVENTS = 10_000;

/** Snappy in WebAssembly, which is faster than the writer's own. Its memory grows to hold one page. */
let snappy: ((bytes: Uint8Array) => Uint8Array) | undefined;

export interface Footer {
  /** The topic with its realm, as in `shop/sales`. */
  readonly topic: string;
  /** Saves a sink from reading the earlier files of the folder. Not every file has a summary. */
  readonly summary?: {
    /** A digest of the names and sizes of the earlier files. If those files have changed, the summary is void. */
    readonly earlier: string;
    /** The events of this file and of the earlier files. */
    readonly ids: IdRanges;
  };
}

/** Calls `pause` after each row group, so that the node can do other work. */
export function encodeFile(
  events: readonly ReadEvent[],
  footer: Footer,
  pause: () => Promise<void>,
): Promise<Uint8Array> {
  return encode(events, columnsOf, footer, pause);
}

async function encode<T>(
  rows: readonly T[],
  toColumns: (rows: readonly T[]) => ColumnSource[],
  footer: Footer,
  pause: () => Promise<void>,
): Promise<Uint8Array> {
  const writer = new ByteWriter();
  const kvMetadata = [{ key: FOOTER_KEY, value: withChecksum(footer) }];
  snappy ??= snappyCompressor();
  const file = new ParquetWriter({ writer, schema: SCHEMA, kvMetadata, compressors: { SNAPPY: snappy } });
  for (let at = 0; at < rows.length; at += GROUP_EVENTS) {
    await file.write({ columnData: toColumns(rows.slice(at, at + GROUP_EVENTS)), rowGroupSize: GROUP_EVENTS });
    await pause();
  }
  await file.finish();
  return writer.getBytes();
}

export class ParquetFile {
  /** Undefined if another program has written the file. */
  readonly footer: Footer | undefined;
  readonly #file: ArrayBuffer;
  readonly #metadata: FileMetaData;

  /** Throws if the bytes are not a whole Parquet file. */
  constructor(bytes: Uint8Array) {
    this.#file = new Uint8Array(bytes).buffer;
    this.#metadata = parquetMetadata(this.#file);
    const text = this.#metadata.key_value_metadata?.find(({ key }) => key === FOOTER_KEY)?.value;
    this.footer = text === undefined ? undefined : (decodeChecked(text).content as Footer);
  }

  get rowCount(): number {
    return Number(this.#metadata.num_rows);
  }

  /** Returns a copy of one of the sink's own files, with only the rows whose ids pass the test. */
  async filtered(isKept: (id: string) => boolean, pause: () => Promise<void>): Promise<Uint8Array> {
    // Read the strings as bytes, because decoding them would drop a byte order mark.
    const parsers = { stringFromBytes: (bytes: Uint8Array) => bytes, timestampFromMilliseconds: (ms: bigint) => ms };
    const kept: Row[][] = [];
    for await (const rows of this.#groups({ utf8: false, parsers })) {
      kept.push(rows.filter(({ id }) => isKept(Buffer.from(id as Uint8Array).toString())));
      await pause();
    }
    return encode(kept.flat(), columnsOfRows, { topic: this.footer!.topic }, pause);
  }

  /** Yields the column `id` of each row group. */
  async *ids(): AsyncGenerator<string[]> {
    for await (const rows of this.#groups({ columns: ["id"], compressors: { GZIP: gunzip } })) {
      if (rows.some(({ id }) => typeof id !== "string")) throw new Error("it has no ids of events");
      yield rows.map(({ id }) => id as string);
    }
  }

  async *#groups(options: Omit<Parameters<typeof parquetReadObjects>[0], "file">): AsyncGenerator<Row[]> {
    let rowStart = 0;
    for (const group of this.#metadata.row_groups) {
      const rowEnd = rowStart + Number(group.num_rows);
      yield await parquetReadObjects({ ...options, file: this.#file, metadata: this.#metadata, rowStart, rowEnd });
      rowStart = rowEnd;
    }
  }
}

const gunzip = (bytes: Uint8Array, maxOutputLength: number): Uint8Array => gunzipSync(bytes, { maxOutputLength });
