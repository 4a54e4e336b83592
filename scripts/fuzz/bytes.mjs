/** Random changes to byte strings. */
const INTERESTING = [0, 1, 2, 0x10, 0x7f, 0x80, 0xff];

/** Makes one to four changes: flipped or replaced bytes, missing or repeated parts, inserted bytes, and wrong lengths. */
export function mutateBytes(random, bytes) {
  let out = Uint8Array.from(bytes);
  for (let times = random.intBetween(1, 4); times > 0; times -= 1) {
    const at = random.intBetween(0, Math.max(0, out.length - 1));
    switch (random.weighted({ flip: 4, set: 3, cut: 2, drop: 2, insert: 2, repeat: 1, huge: 1 })) {
      case "flip":
        if (out.length > 0) out[at] ^= 1 << random.intBetween(0, 7);
        break;
      case "set":
        if (out.length > 0) out[at] = random.pick(INTERESTING);
        break;
      case "cut":
        out = out.slice(0, at);
        break;
      case "drop":
        out = joined(out.subarray(0, at), out.subarray(at + random.length(16)));
        break;
      case "insert":
        out = joined(out.subarray(0, at), random.bytes(random.length(32)), out.subarray(at));
        break;
      case "repeat":
        out = joined(out, out.subarray(0, at));
        break;
      default:
        // Replace one byte with a very large varint. If that byte was a length or a count, the decoder now sees a huge
        // value.
        out = joined(out.subarray(0, at), Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0x0f), out.subarray(at + 1));
    }
  }
  return out;
}

export function joined(...parts) {
  return Uint8Array.from(Buffer.concat(parts));
}
