/** Says where a sink's Parquet files are, and what they are called. */
import { createHash } from "node:crypto";
import type { Bucket, ListedObject } from "@meshwork/events";
import type { IdRanges } from "./id-set.js";

const OWN_NAME = /^part-(\d{6,})-[\da-f]{12}\.parquet$/;

export type StoredFile = Pick<ListedObject, "name" | "bytes"> & Partial<ListedObject>;

export interface NewFile {
  readonly day: string;
  readonly name: string;
  readonly content: Uint8Array;
}

/** What the folders of one connection share. */
export interface Place {
  readonly bucket: Bucket;
  readonly topic: string;
  readonly signal: AbortSignal;
  /** Reports damage that the sink repairs by itself. */
  readonly warn: (message: string) => void;
  /** Reports a fault of the file at `path`, which lasts while the folder of `day` has all these `files`. */
  readonly blame: (path: string, message: string, day: string, files: readonly StoredFile[]) => void;
  /** Called when the sink has removed duplicates from a folder. */
  readonly onDuplicates: () => void;
  /** Lets the node do other work. Rejects if the connection has closed. */
  readonly pause: () => Promise<void>;
}

export const folderOf = (day: string): string => `day=${day}`;
/** Returns 0 for a file that another program has written. */
export const numberOf = ({ name }: Pick<StoredFile, "name">): number => Number(OWN_NAME.exec(name)?.[1] ?? 0);

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12);
export const digestOfFiles = (files: readonly StoredFile[]): string =>
  digestOf(files.map(({ name, bytes }) => `${name}/${bytes}`).join("/"));

export const fileNameOf = (number: number, ids: IdRanges): string =>
  `part-${String(number).padStart(6, "0")}-${digestOf(JSON.stringify(ids))}.parquet`;
