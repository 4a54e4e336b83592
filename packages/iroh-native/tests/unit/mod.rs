//! Tests of the library without Node.js. `node scripts/test-crates.mjs` runs them.

mod block_cache;
#[cfg(target_os = "linux")]
mod busy_polling;
mod connections;
mod patches;
mod queue;

use crate::queue::Queue;

#[derive(Debug)]
struct Record {
    kind: u32,
    handle: u32,
    aux: u32,
    payload: Vec<u8>,
}

/// Drains the queue once into a buffer of `size` bytes, and parses the buffer as JavaScript does.
fn drain(queue: &Queue, size: usize) -> Vec<Record> {
    let mut buffer = vec![0; size];
    let length = queue.drain(&mut buffer);
    let (mut rest, mut records) = (&buffer[..length], Vec::new());
    while !rest.is_empty() {
        let [kind, handle, aux, bytes] =
            [0, 4, 8, 12].map(|at| u32::from_le_bytes(rest[at..at + 4].try_into().unwrap()));
        let end = 16 + bytes as usize;
        records.push(Record { kind, handle, aux, payload: rest[16..end].to_vec() });
        rest = &rest[end.next_multiple_of(4)..];
    }
    records
}

fn pattern(length: usize) -> Vec<u8> {
    (0..length).map(|index| (index % 251) as u8).collect()
}
