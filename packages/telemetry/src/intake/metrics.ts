/**
 * Decodes `POST /v1/metrics` in protobuf: an ExportMetricsServiceRequest becomes a list of points (opentelemetry-proto
 * 1.x, metrics/v1/metrics.proto).
 *
 * Sums, gauges and histograms with explicit bounds are read. Exponential histograms and summaries are skipped, and the
 * number of their points is reported. Exemplars are ignored. A metric's name and unit may follow its points on the
 * wire, so they are added to the points only when the whole metric has been read.
 */
import type { BinaryReader } from "@bufbuild/protobuf/wire";
import type { AttributeValue } from "../types.js";
import { checkLimit, DEFAULT_INTAKE_LIMITS, decoding, type IntakeLimits } from "./limits.js";
import * as wire from "./wire.js";

/** One point of one series. Times are in ms since the epoch, with fractions, and 0 if the sender gave none. */
export interface IntakePoint {
  readonly name: string;
  readonly unit: string;
  readonly kind: "gauge" | "sum" | "histogram";
  /** The aggregation temporality as in OTLP: 0 unspecified (gauges), 1 delta, 2 cumulative. */
  readonly temporality: number;
  readonly monotonic: boolean;
  readonly startMs: number;
  readonly timeMs: number;
  readonly attributes: Readonly<Record<string, AttributeValue>>;
  /** The value of a gauge or a sum. Undefined if no value was recorded. */
  readonly value: number | undefined;
  readonly histogram: IntakeHistogram | undefined;
  readonly resource: Readonly<Record<string, AttributeValue>>;
}

export interface IntakeHistogram {
  readonly count: number;
  readonly sum: number | undefined;
  readonly min: number | undefined;
  readonly max: number | undefined;
  /** The upper bounds of the buckets. `bucketCounts` has one more entry than `bounds`, unless both lists are empty. */
  readonly bounds: readonly number[];
  readonly bucketCounts: readonly number[];
}

type OnSkipped = (points: number) => void;

interface Point {
  startMs: number;
  timeMs: number;
  attributes: wire.AttributeRecord;
  value: number | undefined;
  histogram: IntakeHistogram | undefined;
}

interface Data {
  kind: IntakePoint["kind"];
  temporality: number;
  monotonic: boolean;
  points: Point[];
}

/**
 * `onSkipped` is called with the number of points in each metric of an unsupported kind.
 * @throws only IntakeError
 */
export function decodeMetricsRequest(
  bytes: Uint8Array,
  limits: IntakeLimits = DEFAULT_INTAKE_LIMITS,
  onSkipped: OnSkipped = () => {},
): IntakePoint[] {
  return decoding("metrics request", () => {
    const points: IntakePoint[] = [];
    wire.readItems(bytes, limits, (reader, end, resource) => {
      const { name, unit, data } = readMetric(reader, end, limits, onSkipped);
      if (data === undefined) return;
      const { kind, temporality, monotonic } = data;
      checkLimit(points.length + data.points.length, limits.maxPoints, "points");
      for (const point of data.points) points.push({ name, unit, kind, temporality, monotonic, ...point, resource });
    });
    return points;
  });
}

function readMetric(reader: BinaryReader, parentEnd: number, limits: IntakeLimits, onSkipped: OnSkipped) {
  let name = "";
  let unit = "";
  let data: Data | undefined;
  wire.readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | wire.BYTES)) name = reader.string();
    else if (tag === ((3 << 3) | wire.BYTES)) unit = reader.string();
    else if (tag === ((5 << 3) | wire.BYTES)) data = readData(reader, end, "gauge", data, limits);
    else if (tag === ((7 << 3) | wire.BYTES)) data = readData(reader, end, "sum", data, limits);
    else if (tag === ((9 << 3) | wire.BYTES)) data = readData(reader, end, "histogram", data, limits);
    // Fields 10 and 11 hold an exponential histogram and a summary, which are not supported.
    else if (tag === ((10 << 3) | wire.BYTES) || tag === ((11 << 3) | wire.BYTES)) onSkipped(countPoints(reader, end));
    else wire.skipField(reader, tag);
  });
  return { name, unit, data };
}

/**
 * Counts a metric's data points without decoding them. For every kind of metric, the points are in protobuf field 1.
 */
function countPoints(reader: BinaryReader, parentEnd: number): number {
  let count = 0;
  wire.readMessage(reader, parentEnd, (tag) => {
    if (tag === ((1 << 3) | wire.BYTES)) count += 1;
    wire.skipField(reader, tag);
  });
  return count;
}

/**
 * Reads a metric's `data`, a protobuf oneof that holds a gauge, a sum or a histogram. If the field occurs again,
 * protobuf requires that data of the same kind is merged, and that data of another kind replaces the earlier data.
 */
function readData(
  reader: BinaryReader,
  parentEnd: number,
  kind: IntakePoint["kind"],
  before: Data | undefined,
  limits: IntakeLimits,
): Data {
  const data: Data = before?.kind === kind ? before : { kind, temporality: 0, monotonic: false, points: [] };
  wire.readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | wire.BYTES)) {
      checkLimit(data.points.length + 1, limits.maxPoints, "points");
      data.points.push(kind === "histogram" ? readHistogram(reader, end, limits) : readNumber(reader, end, limits));
    } else if (tag === ((2 << 3) | wire.VARINT) && kind !== "gauge") data.temporality = reader.int32();
    else if (tag === ((3 << 3) | wire.VARINT) && kind === "sum") data.monotonic = reader.bool();
    else wire.skipField(reader, tag);
  });
  return data;
}

function readNumber(reader: BinaryReader, parentEnd: number, limits: IntakeLimits): Point {
  const point: Point = { startMs: 0, timeMs: 0, attributes: {}, value: undefined, histogram: undefined };
  let attributeCount = 0;
  wire.readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((2 << 3) | wire.FIXED64)) point.startMs = wire.readTimeMs(reader);
    else if (tag === ((3 << 3) | wire.FIXED64)) point.timeMs = wire.readTimeMs(reader);
    else if (tag === ((4 << 3) | wire.FIXED64)) point.value = reader.double();
    else if (tag === ((6 << 3) | wire.FIXED64)) point.value = Number(wire.integerValue(reader.sfixed64()));
    else if (tag === ((7 << 3) | wire.BYTES)) {
      checkLimit(++attributeCount, limits.maxAttributes, "attributes");
      wire.readAttribute(reader, end, point.attributes, limits);
    } else wire.skipField(reader, tag);
  });
  return point;
}

function readHistogram(reader: BinaryReader, parentEnd: number, limits: IntakeLimits): Point {
  const point: Point = { startMs: 0, timeMs: 0, attributes: {}, value: undefined, histogram: undefined };
  const bounds: number[] = [];
  const bucketCounts: number[] = [];
  let count = 0;
  let sum: number | undefined;
  let min: number | undefined;
  let max: number | undefined;
  let attributeCount = 0;
  wire.readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((2 << 3) | wire.FIXED64)) point.startMs = wire.readTimeMs(reader);
    else if (tag === ((3 << 3) | wire.FIXED64)) point.timeMs = wire.readTimeMs(reader);
    else if (tag === ((4 << 3) | wire.FIXED64)) count = wire.readFixed64(reader);
    else if (tag === ((5 << 3) | wire.FIXED64)) sum = reader.double();
    else if (tag === ((6 << 3) | wire.BYTES) || tag === ((6 << 3) | wire.FIXED64))
      readRepeated(reader, end, tag, bucketCounts, wire.readFixed64, limits);
    else if (tag === ((7 << 3) | wire.BYTES) || tag === ((7 << 3) | wire.FIXED64))
      readRepeated(reader, end, tag, bounds, (from) => from.double(), limits);
    else if (tag === ((9 << 3) | wire.BYTES)) {
      checkLimit(++attributeCount, limits.maxAttributes, "attributes");
      wire.readAttribute(reader, end, point.attributes, limits);
    } else if (tag === ((11 << 3) | wire.FIXED64)) min = reader.double();
    else if (tag === ((12 << 3) | wire.FIXED64)) max = reader.double();
    else wire.skipField(reader, tag);
  });
  point.histogram = { count, sum, min, max, bounds, bucketCounts };
  return point;
}

/** Reads repeated 8-byte numbers, either packed or as single fields. */
function readRepeated(
  reader: BinaryReader,
  parentEnd: number,
  tag: number,
  into: number[],
  read: (reader: BinaryReader) => number,
  limits: IntakeLimits,
): void {
  const packed = (tag & 7) === wire.BYTES;
  const end = packed ? wire.messageEnd(reader, parentEnd) : reader.pos + 8;
  while (reader.pos < end) {
    checkLimit(into.length + 1, limits.maxBuckets, "buckets");
    into.push(read(reader));
  }
  wire.checkEnd(reader, end);
}
