/**
 * Decides for which shape a writer or a parser has generated code. It takes samples of the JSON that passes, and reviews
 * the shape whenever it has enough of them. Each review starts afresh, so values that no longer occur hold no room.
 *
 * A learner holds the code of one shape, and at most `SAMPLES` samples of `MAX_SHAPED_BYTES` each.
 */
import { fits, NO_SHAPE, type Shape, shapeOf, sizeOf } from "./shape.js";

export const MAX_SHAPED_BYTES = 4_096;
const SAMPLES = 128;
/**
 * The mean number of values between two samples. V8 needs about a tenth of a second to optimise new code, so a short
 * job gets no code. The gap grows with each review, so that even misleading values cause little work.
 */
const [FIRST_GAP, GAP_GROWTH, MAX_GAP] = [512, 2, 2_048];
/** A new shape must fit this many more of the test samples than the current shape does. */
const MIN_GAIN = 6;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
const decoder = new TextDecoder();

export class ShapeLearner<Code> {
  /** Undefined until a shape has repeated, and for ever in a process that forbids generated code. */
  code: Code | undefined;
  readonly #generate: (shape: Shape) => Code;
  readonly #samples: string[] = [];
  #shape = NO_SHAPE;
  #gap = FIRST_GAP;
  #untilSample = FIRST_GAP;

  constructor(generate: (shape: Shape) => Code) {
    this.#generate = generate;
  }

  /** The number of fields and arrays for which there is code. */
  get size(): number {
    return sizeOf(this.#shape);
  }

  /** Call this with each valid JSON that was written or parsed. */
  observe(json: Uint8Array): void {
    if (json.length <= MAX_SHAPED_BYTES && --this.#untilSample === 0) this.#sample(json);
  }

  #sample(json: Uint8Array): void {
    const count = this.#samples.push(decoder.decode(json));
    // The gaps vary, because equal gaps could always meet the same one of several kinds that take turns.
    this.#untilSample = Math.ceil(this.#gap * (0.5 + ((count * GOLDEN_RATIO) % 1)));
    if (count < SAMPLES) return;
    this.#gap = Math.min(MAX_GAP, this.#gap * GAP_GROWTH);
    try {
      this.#review(this.#samples.splice(0).map((sample) => JSON.parse(sample)));
    } catch {
      // The process forbids generated code. Node.js throws an EvalError then, and sandboxes throw other errors.
    }
  }

  #review(values: readonly unknown[]): void {
    // Learn from one half and test on the other half, which shows whether the shape will also fit future values.
    const trial = shapeOf(values.filter((_, at) => at % 2 === 0));
    const scoreOf = (shape: Shape): number => values.filter((value, at) => at % 2 === 1 && fits(shape, value)).length;
    if (scoreOf(trial) < scoreOf(this.#shape) + MIN_GAIN) return;
    const ofAll = shapeOf(values);
    const shape = scoreOf(ofAll) >= scoreOf(trial) ? ofAll : trial;
    this.code = this.#generate(shape);
    this.#shape = shape;
  }
}
