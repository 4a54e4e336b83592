/**
 * Gives the same values and errors as a `TextDecoder` and `JSON.parse`, but faster if the shapes of the bodies repeat.
 *
 * Generated code loses time on a body at which it gives up, and on a body that consists mostly of long strings or long
 * numbers. The parser therefore counts the code's gains and losses as a credit, and tries the code only while that credit
 * is not negative. The unit is the time that the code gains on one ordinary byte.
 */
import { MAX_SHAPED_BYTES, ShapeLearner } from "./learner.js";
import { generateParser } from "./parser-code.js";
import { JsonScanner } from "./scanner.js";

/** Earlier gains pay for at most this much loss. */
const MAX_CREDIT = 16_384;
/** A vain attempt costs this much, even if it ends at the first byte. */
const ATTEMPT_COST = 16;
const decoder = new TextDecoder();

export class JsonParser {
  readonly learner = new ShapeLearner((shape) => {
    this.#scanner ??= new JsonScanner();
    return generateParser(shape, this.#scanner);
  });
  #scanner: JsonScanner | undefined;
  #credit = 0;

  parse(body: Uint8Array): unknown {
    const value = this.#tryCode(body) ?? JSON.parse(decoder.decode(body));
    this.learner.observe(body);
    return value;
  }

  #tryCode(body: Uint8Array): unknown {
    const { code } = this.learner;
    if (code === undefined || body.length > MAX_SHAPED_BYTES) return undefined;
    // Each body repays a little, so the code gets another attempt after a loss.
    if (++this.#credit < 0) return undefined;
    const scanner = this.#scanner!;
    scanner.load(body);
    try {
      const value = code();
      if (value !== undefined && scanner.at === body.length) {
        this.#credit = Math.min(MAX_CREDIT, this.#credit + body.length - scanner.cost);
        return value;
      }
    } catch {
      // A string has an invalid escape. `JSON.parse` will report it with its position in the whole body.
    }
    this.#credit -= ATTEMPT_COST + scanner.at + scanner.cost;
    return undefined;
  }
}
