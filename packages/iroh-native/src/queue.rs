//! The queue of events for JavaScript. One wake-up of the JavaScript thread delivers all queued events.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize, Ordering};
use std::task::Waker;
use std::time::Duration;

use bytes::{Buf, Bytes};

use crate::lock;

/// The numbers are part of the interface (`packages/transport/src/native/events.ts`).
#[derive(Clone, Copy, PartialEq)]
#[repr(u8)]
pub enum Kind {
    Bound = 1,
    BindFailed = 2,
    EndpointClosed = 3,
    Connected = 4,
    ConnectFailed = 5,
    Incoming = 6,
    ConnectionClosed = 7,
    BiStream = 8,
    UniStream = 9,
    Opened = 10,
    Data = 11,
    End = 12,
    ReadFailed = 13,
    Writable = 14,
    WriteFailed = 15,
    Datagram = 16,
    Done = 17,
    Finished = 18,
}

struct Event {
    kind: Kind,
    handle: u32,
    aux: u32,
    payload: Bytes,
}

const HEADER: usize = 16;
/// At most this many datagrams wait for JavaScript. Further datagrams are dropped, as on a congested network.
const DATAGRAMS: u32 = 1024;
/// The largest datagram. Loopback would allow 65,000 bytes, but a program that works on one machine must also work across a network.
pub const DATAGRAM_BYTES: usize = 1452;
/// When this many bytes wait for JavaScript, reading from streams pauses until JavaScript has taken half of them.
const BYTES: usize = 8 << 20;
/// Data that is not urgent wakes JavaScript after this time, or as soon as `GATHERED_BYTES` are queued.
pub const GATHERING: Duration = Duration::from_millis(25);
const GATHERED_BYTES: usize = 16 * 1024;

pub struct Queue {
    events: Mutex<VecDeque<Event>>,
    bytes: AtomicUsize,
    /// The reading tasks that have paused because the queue is full. Each poll of a task adds at most one entry.
    readers: Mutex<Vec<Waker>>,
    datagrams: AtomicU32,
    poked: AtomicBool,
    is_gathering: AtomicBool,
    closed: AtomicBool,
    wake: Box<dyn Fn() + Send + Sync>,
}

impl Queue {
    pub fn new(wake: impl Fn() + Send + Sync + 'static) -> Self {
        Self {
            events: Mutex::default(),
            bytes: AtomicUsize::new(0),
            readers: Mutex::default(),
            datagrams: AtomicU32::new(0),
            poked: AtomicBool::new(false),
            is_gathering: AtomicBool::new(false),
            closed: AtomicBool::new(false),
            wake: Box::new(wake),
        }
    }

    pub fn push(&self, kind: Kind, handle: u32, aux: u32, payload: impl Into<Bytes>) {
        self.push_all(std::iter::once((kind, handle, aux, payload.into())));
    }

    pub fn push_all(&self, events: impl Iterator<Item = (Kind, u32, u32, Bytes)>) {
        if self.add(events) {
            self.poke();
        }
    }

    /// Like `push_all`, but wakes JavaScript only at `GATHERED_BYTES`. Returns true if the caller must call `end_gathering` after `GATHERING`.
    pub fn gather(&self, events: impl Iterator<Item = (Kind, u32, u32, Bytes)>) -> bool {
        if self.add(events) && self.bytes.load(Ordering::Relaxed) >= GATHERED_BYTES {
            self.poke();
        }
        !self.is_gathering.swap(true, Ordering::AcqRel)
    }

    pub fn end_gathering(&self) {
        self.is_gathering.store(false, Ordering::Release);
        if !lock(&self.events).is_empty() {
            self.poke();
        }
    }

    /// Returns false if the queue is closed.
    fn add(&self, events: impl Iterator<Item = (Kind, u32, u32, Bytes)>) -> bool {
        if self.is_closed() {
            return false;
        }
        lock(&self.events).extend(events.map(|(kind, handle, aux, payload)| {
            self.bytes.fetch_add(payload.len(), Ordering::Relaxed);
            Event { kind, handle, aux, payload }
        }));
        true
    }

    /// Makes JavaScript call `drain`.
    pub fn poke(&self) {
        if !self.poked.swap(true, Ordering::AcqRel) {
            (self.wake)();
        }
    }

    /// Runs `work` on JavaScript's thread with wake-ups turned off. Returns true if events are queued, and JavaScript must then call `drain`.
    #[cfg_attr(not(target_os = "linux"), allow(dead_code))]
    pub fn collect(&self, work: impl FnOnce()) -> bool {
        let was_poked = self.poked.swap(true, Ordering::AcqRel);
        work();
        // Turn wake-ups on before checking the queue, because another thread may add an event at any time.
        self.poked.store(was_poked, Ordering::SeqCst);
        !lock(&self.events).is_empty()
    }

    pub fn push_datagram(&self, connection: u32, payload: Bytes) {
        if payload.len() > DATAGRAM_BYTES {
            return;
        }
        if self.datagrams.fetch_add(1, Ordering::Relaxed) < DATAGRAMS {
            self.push(Kind::Datagram, connection, 0, payload);
        } else {
            self.datagrams.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Returns whether the queue is full. In that case, `reader` is woken when the queue is half empty.
    pub fn is_full(&self, reader: &Waker) -> bool {
        if self.bytes.load(Ordering::Relaxed) < BYTES {
            return false;
        }
        let mut readers = lock(&self.readers);
        // Check again under the lock, because `drain` may have just woken the paused readers.
        let is_full = self.bytes.load(Ordering::Relaxed) > BYTES / 2;
        if is_full {
            readers.push(reader.clone());
        }
        is_full
    }

    /// Discards all queued and future events, because the JavaScript thread has ended.
    pub fn close(&self) {
        self.closed.store(true, Ordering::Release);
        lock(&self.events).clear();
        lock(&self.readers).clear();
    }

    pub fn is_closed(&self) -> bool {
        self.closed.load(Ordering::Acquire)
    }

    /// Writes events into `buffer` and returns the length; 0 if none waits. A record has four numbers of 32 bits (kind, handle, aux,
    /// length of the payload) and the payload, padded to 4 bytes. Successive data of one stream become one record.
    pub fn drain(&self, buffer: &mut [u8]) -> usize {
        self.poked.store(false, Ordering::Release);
        let mut events = lock(&self.events);
        let (mut at, mut taken) = (0, 0);
        while let Some(front) = events.front() {
            let room = buffer.len().saturating_sub(at + HEADER) & !3;
            let fits = room >= front.payload.len() || (front.kind == Kind::Data && room >= 4096);
            if at + HEADER > buffer.len() || !fits {
                break;
            }
            let (kind, handle, aux, start) = (front.kind, front.handle, front.aux, at + HEADER);
            let mut end = start;
            while let Some(front) = events.front_mut() {
                if end > start && (front.kind != Kind::Data || front.handle != handle) {
                    break;
                }
                let take = front.payload.len().min(start + room - end);
                buffer[end..end + take].copy_from_slice(&front.payload[..take]);
                end += take;
                if take < front.payload.len() {
                    front.payload.advance(take);
                    break;
                }
                events.pop_front();
                if kind != Kind::Data {
                    break;
                }
            }
            let header = [kind as u32, handle, aux, (end - start) as u32];
            for (field, value) in buffer[at..start].chunks_exact_mut(4).zip(header) {
                field.copy_from_slice(&value.to_le_bytes());
            }
            at = (end + 3) & !3;
            taken += end - start;
            if kind == Kind::Datagram {
                self.datagrams.fetch_sub(1, Ordering::Relaxed);
            }
        }
        drop(events);
        let before = self.bytes.fetch_sub(taken, Ordering::Relaxed);
        if before > BYTES / 2 && before - taken <= BYTES / 2 {
            for reader in std::mem::take(&mut *lock(&self.readers)) {
                reader.wake();
            }
        }
        at
    }
}
