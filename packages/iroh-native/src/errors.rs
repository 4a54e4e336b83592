//! Encodes failures for JavaScript: a number for the kind of failure, and sometimes a message or the peer's error code.

use std::error::Error;

use bytes::{BufMut, Bytes, BytesMut};
use iroh::endpoint::{ConnectionError, ReadError, VarInt, WriteError};

/// TLS alert 120, "no application protocol", as a QUIC error (RFC 9001 §4.8).
const NO_APPLICATION_PROTOCOL: u64 = 0x178;
const TLS_ALERTS: std::ops::Range<u64> = 0x100..0x200;

/// Returns why a dial failed: 0 unreachable, 1 timeout, 2 refused-alpn, 3 wrong-id, 4 closed.
pub fn connect_code(error: &(dyn Error + 'static)) -> u32 {
    let mut next = Some(error);
    while let Some(error) = next {
        if let Some(connection) = error.downcast_ref::<ConnectionError>() {
            return match connection {
                ConnectionError::TimedOut => 1,
                ConnectionError::ConnectionClosed(close) if u64::from(close.error_code) == NO_APPLICATION_PROTOCOL => 2,
                ConnectionError::TransportError(error) if TLS_ALERTS.contains(&u64::from(error.code)) => 3,
                ConnectionError::LocallyClosed => 4,
                _ => 0,
            };
        }
        next = error.source();
    }
    0
}

/// Returns why a connection ended: 0 closed locally, 1 closed by the peer (with its code and reason), 2 timeout, 3 lost (with a message).
pub fn close_reason(error: &ConnectionError) -> (u32, Bytes) {
    match error {
        ConnectionError::LocallyClosed => (0, Bytes::new()),
        ConnectionError::ApplicationClosed(close) => {
            let mut payload = BytesMut::from(code_bytes(Some(close.error_code)).as_slice());
            payload.put_slice(&close.reason);
            (1, payload.freeze())
        }
        ConnectionError::TimedOut => (2, Bytes::new()),
        other => (3, chain(other).into()),
    }
}

pub fn read_failure(error: &ReadError) -> Bytes {
    Bytes::copy_from_slice(&code_bytes(if let ReadError::Reset(code) = error { Some(*code) } else { None }))
}

pub fn write_failure(error: &WriteError) -> f64 {
    if let WriteError::Stopped(code) = error { number(*code) } else { -1.0 }
}

/// A stream's code as JavaScript reads it: a 64-bit float, -1 for none.
fn code_bytes(code: Option<VarInt>) -> [u8; 8] {
    code.map_or(-1.0, number).to_le_bytes()
}

fn number(code: VarInt) -> f64 {
    code.into_inner() as f64
}

/// Joins the messages of an error and of all its causes.
pub fn chain(error: &(dyn Error + 'static)) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(error) = next {
        text.push_str(": ");
        text.push_str(&error.to_string());
        next = error.source();
    }
    text
}
