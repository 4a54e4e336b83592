/**
 * The same three records, as the Java client of Kafka 4.4.0 writes them with each compression (`MemoryRecords`). The
 * producer has the id 9,000,000,000,001 and the epoch 2, and the first sequence number is 40.
 */
import type { Compression } from "../wire/batch.js";

export const JAVA_BATCHES: Readonly<Record<Compression, Buffer>> = {
  none: Buffer.from(
    "AAAAAAAAAAAAAABm/////wI/mYLrAAAAAAACAAABi8/laAB//////////wAACC95zZABAAIAAAAoAAAAAzYAAAAMYmVybGluEHRlYSB0ZWEgBA" +
      "JhAjECYQEOAM8PAgEAACAA/t/UgYad////AQQC/wEA",
    "base64",
  ),
  gzip: Buffer.from(
    "AAAAAAAAAAAAAACW/////wKAZ4sBAAEAAAACAAABi8/laAB//////////wAACC95zZABAAIAAAAoAAAAAx+LCAAAAAAAAP/tw7EJgDAURdH3Py" +
      "lFV8gKjhTBQhALsQ1o4xb2bmNj7ybGQbwHzpklVV0/j8O05qVPkSRJkiRJkiRJkiTJvw+evPVkta7GTYp6n3vbj1KKBS+mDwljwGlvHwAA",
    "base64",
  ),
  snappy: Buffer.from(
    "AAAAAAAAAAAAAAHz/////wJqsdZMAAIAAAACAAABi8/laAB//////////wAACC95zZABAAIAAAAoAAAAA4JTTkFQUFkAAAAAAQAAAAEAAAGu7z" +
      "5EqH0AAAAMYmVybGlugH10ZWEg/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA" +
      "/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/g" +
      "QA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA" +
      "/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/g" +
      "QA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA/gQA7gQAgAQCYQIxAmEBDgDPDwIBAAAg" +
      "AP7f1IGGnf///wEEAv8BAA==",
    "base64",
  ),
  lz4: Buffer.from(
    "AAAAAAAAAAAAAACZ/////wKBTTzGAAMAAAACAAABi8/laAB//////////wAACC95zZABAAIAAAAoAAAAAwQiTRhgQIJZAAAA/wOofQAAAAxiZX" +
      "JsaW6AfXRlYSAEAP////////////////////////////////////////9I8BIEAmECMQJhAQ4Azw8CAQAAIAD+39SBhp3///8BBAL/AQAAAAAA",
    "base64",
  ),
  zstd: Buffer.from(
    "AAAAAAAAAAAAAAB5/////wKCbIBHAAQAAAACAAABi8/laAB//////////wAACC95zZABAAIAAAAoAAAAAyi1L/0AWOQBADQDqH0AAAAMYmVybG" +
      "lugH10ZWEgBAJhAjECYQEOAM8PAgEAACAA/t/UgYad////AQQC/wEAAQBy/t6FAQEAAA==",
    "base64",
  ),
};
