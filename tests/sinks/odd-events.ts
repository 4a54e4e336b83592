/** Events whose keys, headers or bodies a target might change, misread or refuse. */
import type { AppendOptions } from "meshwork";

const JSON_BODY = Buffer.from('{"item": "tea"}');
const ALL_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

const KEYS = [
  ...["10-11-12", "007", "1e3", "true", "null", " ", " padded ", "a/b//c", "a.b.*.>", "../../up", "100%", "%41", "a+b"],
  ...[
    "zürich/東京/🍵",
    "line\r\nbreak: 1",
    "tab\t",
    "nul\0",
    "del\x7f",
    "\ufeffmark",
    "\u2028",
    `'";--\\`,
    "k".repeat(1_024),
  ],
];

const HEADERS: Record<string, string>[] = [
  { Till: "upper", till: "lower" },
  { empty: "", padded: "  a  ", "with space": "1", "with:colon": "2", "naïve/名": "é€🍵" },
  { "line\r\nbreak": "a\r\nb: c", nul: "\0", escaped: "%0A \\n \\u0041" },
  { "content-length": "1", host: "other", authorization: "none", "webhook-id": "1", "mesh-key": "other" },
  { "Nats-Msg-Id": "1", "Nats-Expected-Stream": "OTHER", "Nats-Rollup": "all", Status: "503" },
  JSON.parse('{"__proto__":"own","constructor":"own"}'),
  { long: "h".repeat(8_192) },
  Object.fromEntries(Array.from({ length: 62 }, (_, at) => [`h${at}`, String(at)])),
];

const BODIES = [
  ...["", " ", "null", "12345678901234567890.10", '{"cut', "\ufeffmark", "\ufffd", "two\nlines\r\n", '"\\u0000"'].map(
    (text) => Buffer.from(text),
  ),
  Buffer.from('{"item": "café"}', "latin1"),
  Buffer.from([8, 0x96, 1]),
  ALL_BYTES,
];

export const ODD_EVENTS: readonly (readonly [body: Uint8Array, options: AppendOptions])[] = [
  ...KEYS.map((key) => [JSON_BODY, { key }] as const),
  ...HEADERS.map((headers) => [JSON_BODY, { headers }] as const),
  ...BODIES.map((body) => [body, {}] as const),
  [JSON_BODY, { expiresMs: 30 * 86_400_000 }],
];
