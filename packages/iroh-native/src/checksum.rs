//! The checksum of Kafka's record batches. The crate uses the processor's instruction where there is one.

use napi_derive::napi;

#[napi(js_name = "crc32c", catch_unwind)]
#[cfg_attr(test, allow(dead_code))]
pub fn checksum(bytes: &[u8]) -> u32 {
    crc32c::crc32c(bytes)
}
