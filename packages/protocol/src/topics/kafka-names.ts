/**
 * Maps Kafka's topic names to the names of the mesh. Kafka allows 249 characters, capitals and any first character. All
 * nodes must compute the same name, and logs are stored under it, so this mapping must never change.
 *
 * | Kafka | mesh | rule |
 * |---|---|---|
 * | `sales` | `sales` | A valid name stays, unless it begins with `mesh.`. |
 * | `shop.public.Items` | `shop.public.items--CHECKBITS` | A suffix records the capitals, so the name can be restored. |
 * | `_schemas` | `k_schemas--CHECKBITS` | A `k` precedes a beginning that the mesh does not allow. |
 * | a longer name | `BEGINNING--HASH` | The name cannot be restored. |
 *
 * A mapped name keeps its beginning, so patterns such as `shop.public.*` match it. Its suffix keeps it from ending like
 * the name of a companion topic.
 */
import { isOperationName, isReservedOperation } from "../names.js";

const KAFKA_NAME = /^(?!\.\.?$)[\w.-]{1,249}$/;
const LEAD = "k";
/** These digits of the hash tell a mapped name from an ordinary name such as `orders--archive`. */
const CHECK_DIGITS = 4;
const HASH_DIGITS = 12;
/** With its suffix, a shortened name has 52 characters, which leaves room for the prefix `mesh.groups.`. */
const BEGINNING_CHARS = 38;
const WITH_BITS = new RegExp(`^(.+)--[a-z0-9]{${CHECK_DIGITS}}([a-z0-9]+)$`);

export const isKafkaName = (text: string): boolean => KAFKA_NAME.test(text);

/** Returns the name of the topic that stores the records of a Kafka topic. `name` must be valid in Kafka. */
export function meshNameOf(name: string): string {
  if (isOperationName(name) && !isReservedOperation(name)) return name;
  const [beginning, hash] = [meshBeginningOf(name), hashOf(name)];
  // The lowest bit says whether the lead was added. Each further bit says whether a letter is a capital.
  const letters = [...name.replace(/[^a-z]/gi, "")];
  const capitals = letters.reduceRight((bits, letter) => 2n * bits + (letter < "a" ? 1n : 0n), 0n);
  const bits = 2n * capitals + (beginning.length > name.length ? 1n : 0n);
  const whole = `${beginning}--${hash.slice(-CHECK_DIGITS)}${bits.toString(36)}`;
  return isOperationName(whole) ? whole : `${beginning.slice(0, BEGINNING_CHARS)}--${hash}`;
}

/** Returns how the mesh's names begin for the Kafka names that begin with `text`. */
function meshBeginningOf(text: string): string {
  const lower = text.toLowerCase();
  return /^[a-z0-9]/.test(lower) && !isReservedOperation(lower) ? lower : LEAD + lower;
}

/** Reverses `meshNameOf`. Returns `topic` itself if it is an ordinary name, or a name that was shortened. */
export function kafkaNameOf(topic: string): string {
  const [, beginning, digits] = WITH_BITS.exec(topic) ?? [];
  if (beginning === undefined || digits === undefined) return topic;
  let bits = [...digits].reduce((sum, digit) => 36n * sum + BigInt(Number.parseInt(digit, 36)), 0n);
  const name = beginning.slice(Number(bits & 1n)).replace(/[a-z]/g, (letter) => {
    bits >>= 1n;
    return bits & 1n ? letter.toUpperCase() : letter;
  });
  return isKafkaName(name) && meshNameOf(name) === topic ? name : topic;
}

/** Commands ignore letter case, so an operator marks a name as Kafka's, as in `kafka:shop.public.Items`. */
export const KAFKA_MARK = "kafka:";

/**
 * Converts a topic or a pattern such as `Shop.*` that an operator has typed, if it has the mark or is valid only in
 * Kafka. Any other text is returned unchanged.
 */
export function typedTopicOf(text: string): string {
  const [isMarked, isPattern] = [text.startsWith(KAFKA_MARK), text.endsWith("*")];
  const name = text.slice(isMarked ? KAFKA_MARK.length : 0, isPattern ? -1 : undefined);
  if (!isKafkaName(name) || (isOperationName(name) && !isMarked)) return text;
  return isPattern ? `${meshBeginningOf(name)}*` : meshNameOf(name);
}

/** FNV-1a with 64 bits. A forged collision gains nothing, because rights are checked for the mesh's name. */
function hashOf(name: string): string {
  let hash = 0xcbf29ce484222325n;
  for (let at = 0; at < name.length; at++)
    hash = BigInt.asUintN(64, (hash ^ BigInt(name.charCodeAt(at))) * 0x100000001b3n);
  return hash.toString(36).padStart(HASH_DIGITS, "0").slice(-HASH_DIGITS);
}
