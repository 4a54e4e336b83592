//! Streams. Most writes are queued here for the network thread, because that thread can hold QUIC's lock for many milliseconds during
//! bulk transfers. Incoming data is read ahead. Each stream has a limit for both directions.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use iroh::endpoint::{ReadError, RecvStream, SendStream, VarInt, WriteError};
use tokio::sync::OwnedSemaphorePermit;
use tokio::task::AbortHandle;

use crate::connections::Conn;
use crate::errors::{read_failure, write_failure};
use crate::queue::{GATHERING, Kind};
use crate::{Core, lock, runtime};

/// The library reads this many bytes of a stream ahead of JavaScript. After that, QUIC's flow control stops the peer.
const READ_AHEAD: usize = 256 * 1024;
const CHUNKS: usize = 32;
/// When more bytes of a stream are queued for QUIC, JavaScript waits until only half as many are left.
const WRITE_AHEAD: usize = 256 * 1024;
/// When more bytes of a whole connection are queued, JavaScript waits after each write until QUIC has taken that write.
const CONNECTION_WRITE_AHEAD: usize = 2 * 1024 * 1024;
/// A message of up to this size fits into one packet. JavaScript's thread sends it itself, unless the connection is busy.
const SENT_AT_ONCE: usize = 1_100;
/// Longer chunks are bulk data, and always urgent.
const SEARCHED_BYTES: usize = 1_500;

pub struct Stream {
    pub connection: u32,
    send: Option<Mutex<Sending>>,
    recv: Option<Mutex<Receiving>>,
    conn: Arc<Conn>,
    /// Limits the streams of a peer that JavaScript has not finished with.
    _permit: Option<OwnedSemaphorePermit>,
}

struct Sending {
    stream: SendStream,
    waiting: VecDeque<Bytes>,
    waiting_bytes: usize,
    /// JavaScript waits for `Writable`.
    is_blocked: bool,
    is_finishing: bool,
    /// After a failure, `write` returns this code.
    failure: Option<f64>,
    parked: Option<Waker>,
    task: Option<AbortHandle>,
}

struct Receiving {
    stream: RecvStream,
    ahead: usize,
    /// JavaScript has buffered `READ_AHEAD` bytes, and the program is not reading them.
    is_unread: bool,
    /// If set, only data with these bytes is urgent.
    urgent_mark: Option<[u8; 4]>,
    parked: Option<Waker>,
    task: Option<AbortHandle>,
}

/// `write` returns one of these two values if it succeeds.
pub const WRITTEN: f64 = -2.0;
pub const BLOCKED: f64 = -3.0;

impl Core {
    /// Registers a stream and starts reading it. If the connection has closed meanwhile, returns the stream instead of registering it.
    pub fn add_stream(
        self: &Arc<Self>,
        handle: u32,
        connection: u32,
        send: Option<SendStream>,
        recv: Option<RecvStream>,
        permit: Option<OwnedSemaphorePermit>,
    ) -> Option<Arc<Stream>> {
        let conn = self.connection(connection)?;
        let stream = Arc::new(Stream {
            connection,
            send: send.map(|stream| {
                Mutex::new(Sending {
                    stream,
                    waiting: VecDeque::new(),
                    waiting_bytes: 0,
                    is_blocked: false,
                    is_finishing: false,
                    failure: None,
                    parked: None,
                    task: None,
                })
            }),
            recv: recv.map(|stream| {
                Mutex::new(Receiving {
                    stream,
                    ahead: 0,
                    is_unread: false,
                    urgent_mark: None,
                    parked: None,
                    task: None,
                })
            }),
            conn,
            _permit: permit,
        });
        {
            let mut streams = lock(&self.streams);
            if stream.conn.inner.close_reason().is_some() {
                drop(streams);
                return Some(stream);
            }
            streams.insert(handle, stream.clone());
        }
        if let Some(recv) = &stream.recv {
            let (core, reading) = (self.clone(), stream.clone());
            let task = runtime().spawn(poll_fn(move |cx| core.poll_recv(handle, &reading, READ_AHEAD, cx)));
            lock(recv).task = Some(task.abort_handle());
        }
        None
    }

    /// Queues all received data regardless of the limits, because the stream will not be read again.
    pub fn read_rest(self: &Arc<Self>, handle: u32, stream: &Stream) {
        let _ = self.poll_recv(handle, stream, usize::MAX, &mut Context::from_waker(Waker::noop()));
    }

    /// Delivers the remaining data of a stream whose connection has closed, and aborts its tasks, which would otherwise wait for ever.
    pub fn abandon(self: &Arc<Self>, handle: u32, stream: &Stream) {
        let [writing, reading] = stream.take_tasks();
        if reading.as_ref().is_some_and(|task| !task.is_finished()) {
            self.read_rest(handle, stream);
        }
        for task in [writing, reading].into_iter().flatten() {
            task.abort();
        }
    }

    /// Moves received data into the queue, until it is `limit` bytes ahead of JavaScript.
    fn poll_recv(self: &Arc<Self>, handle: u32, stream: &Stream, limit: usize, cx: &mut Context<'_>) -> Poll<()> {
        let Some(recv) = &stream.recv else { return Poll::Ready(()) };
        let mut receiving = lock(recv);
        loop {
            if receiving.ahead >= limit {
                receiving.parked = Some(cx.waker().clone());
                return Poll::Pending;
            }
            if limit != usize::MAX && self.queue.is_full(cx.waker()) {
                return Poll::Pending;
            }
            let mut chunks: [Bytes; CHUNKS] = std::array::from_fn(|_| Bytes::new());
            let outcome: Poll<Result<Option<usize>, ReadError>> =
                pin!(receiving.stream.read_many_chunks(&mut chunks)).poll(cx);
            match outcome {
                Poll::Pending => return Poll::Pending,
                Poll::Ready(Ok(Some(count))) => {
                    receiving.ahead += chunks.iter().take(count).map(Bytes::len).sum::<usize>();
                    let is_urgent = chunks.iter().take(count).any(|chunk| receiving.is_urgent(chunk));
                    let events = chunks.into_iter().take(count).map(|chunk| (Kind::Data, handle, 0, chunk));
                    if is_urgent {
                        self.queue.push_all(events);
                    } else if self.queue.gather(events) {
                        let core = self.clone();
                        runtime().spawn(async move {
                            tokio::time::sleep(GATHERING).await;
                            core.queue.end_gathering();
                        });
                    }
                }
                Poll::Ready(Ok(None)) => {
                    self.queue.push(Kind::End, handle, 0, Bytes::new());
                    return Poll::Ready(());
                }
                Poll::Ready(Err(error)) => {
                    self.queue.push(Kind::ReadFailed, handle, 0, read_failure(&error));
                    return Poll::Ready(());
                }
            }
        }
    }

    /// Returns `WRITTEN`, or `BLOCKED` if the caller must wait for `Writable` or `WriteFailed`. A failure returns the peer's stop code, or -1.
    /// `on_queued` is called, without any lock, if bytes wait for the task of the stream.
    pub fn write(self: &Arc<Self>, handle: u32, data: &[u8], on_queued: impl FnOnce()) -> f64 {
        let Some(stream) = self.stream(handle) else { return -1.0 };
        let Some(send) = &stream.send else { return -1.0 };
        let mut sending = lock(send);
        if let Some(code) = sending.failure {
            return code;
        }
        let mut sent = 0;
        if data.len() <= SENT_AT_ONCE && sending.parked.is_some() {
            // Sending may reopen the socket, which needs tokio's context.
            let _context = runtime().enter();
            sent = sending.stream.send_now(data);
        }
        if sent == data.len() {
            return WRITTEN;
        }
        sending.waiting.push_back(Bytes::copy_from_slice(&data[sent..]));
        sending.waiting_bytes += data.len() - sent;
        stream.conn.unsent.fetch_add(data.len() - sent, Ordering::Relaxed);
        sending.is_blocked = !sending.is_within(&stream.conn, WRITE_AHEAD);
        let answer = if sending.is_blocked { BLOCKED } else { WRITTEN };
        self.go_on(handle, &stream, sending);
        on_queued();
        answer
    }

    /// Ends the stream after its queued data. The event `Finished` or `WriteFailed` reports the result.
    pub fn finish(self: &Arc<Self>, handle: u32) {
        if let Some(stream) = self.stream(handle)
            && let Some(send) = &stream.send
        {
            let mut sending = lock(send);
            sending.is_finishing = true;
            self.go_on(handle, &stream, sending);
        }
    }

    fn go_on(self: &Arc<Self>, handle: u32, stream: &Arc<Stream>, mut sending: MutexGuard<'_, Sending>) {
        if let Some(waker) = sending.parked.take() {
            drop(sending);
            waker.wake();
        } else if sending.task.is_none() {
            let (core, stream) = (self.clone(), stream.clone());
            let task = runtime().spawn(poll_fn(move |cx| core.poll_send(handle, &stream, cx)));
            sending.task = Some(task.abort_handle());
        }
    }

    /// Passes the queued writes to QUIC.
    fn poll_send(&self, handle: u32, stream: &Stream, cx: &mut Context<'_>) -> Poll<()> {
        let Some(send) = &stream.send else { return Poll::Ready(()) };
        let sending = &mut *lock(send);
        while !sending.waiting.is_empty() {
            let mut rest = sending.waiting.make_contiguous();
            let count = rest.len();
            let outcome: Poll<Result<usize, WriteError>> = pin!(sending.stream.write_many_chunks(&mut rest)).poll(cx);
            let written = count - rest.len();
            match outcome {
                Poll::Pending => return Poll::Pending,
                Poll::Ready(Ok(bytes)) => {
                    sending.waiting.drain(..written);
                    sending.waiting_bytes -= bytes;
                    stream.conn.unsent.fetch_sub(bytes, Ordering::Relaxed);
                }
                Poll::Ready(Err(error)) => {
                    let code = write_failure(&error);
                    sending.failure = Some(code);
                    sending.discard(&stream.conn);
                    self.queue.push(Kind::WriteFailed, handle, 0, Bytes::copy_from_slice(&code.to_le_bytes()));
                    return Poll::Ready(());
                }
            }
            if sending.is_blocked && sending.is_within(&stream.conn, WRITE_AHEAD / 2) {
                sending.is_blocked = false;
                self.queue.push(Kind::Writable, handle, 0, Bytes::new());
            }
        }
        if sending.is_finishing {
            let _ = sending.stream.finish();
            // Otherwise JavaScript could close the connection before QUIC's own task sends.
            sending.stream.flush();
            self.queue.push(Kind::Finished, handle, 0, Bytes::new());
            return Poll::Ready(());
        }
        sending.parked = Some(cx.waker().clone());
        Poll::Pending
    }

    pub fn reset(&self, handle: u32, code: VarInt) {
        if let Some(stream) = self.stream(handle)
            && let Some(send) = &stream.send
        {
            let mut sending = lock(send);
            let _ = sending.stream.reset(code);
            sending.discard(&stream.conn);
            if let Some(task) = sending.task.take() {
                task.abort();
            }
        }
    }

    pub fn stop(&self, handle: u32, code: VarInt) {
        if let Some(stream) = self.stream(handle)
            && let Some(recv) = &stream.recv
        {
            let mut receiving = lock(recv);
            receiving.set_unread(&stream.conn, false);
            let _ = receiving.stream.stop(code);
            if let Some(task) = receiving.task.take() {
                task.abort();
            }
        }
    }

    pub fn consumed(&self, handle: u32, count: usize) {
        if let Some(stream) = self.stream(handle)
            && let Some(recv) = &stream.recv
        {
            let mut receiving = lock(recv);
            receiving.set_unread(&stream.conn, false);
            receiving.ahead = receiving.ahead.saturating_sub(count);
            if let Some(waker) = receiving.parked.take() {
                waker.wake();
            }
        }
    }

    /// Records that the stream's read-ahead buffer is full and that the program is not reading it.
    pub fn unread(&self, handle: u32) {
        if let Some(stream) = self.stream(handle)
            && let Some(recv) = &stream.recv
        {
            lock(recv).set_unread(&stream.conn, true);
        }
    }

    pub fn wake_only_for(&self, handle: u32, mark: Option<[u8; 4]>) {
        if let Some(stream) = self.stream(handle)
            && let Some(recv) = &stream.recv
        {
            lock(recv).urgent_mark = mark;
        }
        if mark.is_none() {
            // Deliver the data whose wake-up was delayed.
            self.queue.poke();
        }
    }

    fn stream(&self, handle: u32) -> Option<Arc<Stream>> {
        lock(&self.streams).get(&handle).cloned()
    }
}

impl Stream {
    /// Returns the writing task and the reading task.
    fn take_tasks(&self) -> [Option<AbortHandle>; 2] {
        [
            self.send.as_ref().and_then(|send| lock(send).task.take()),
            self.recv.as_ref().and_then(|recv| lock(recv).task.take()),
        ]
    }
}

impl Drop for Stream {
    fn drop(&mut self) {
        if let Some(recv) = &self.recv {
            lock(recv).set_unread(&self.conn, false);
        }
        if let Some(send) = &self.send {
            lock(send).discard(&self.conn);
        }
    }
}

impl Sending {
    /// Returns whether at most `bytes` are queued. While the connection is over its own limit, the stream's queue must be empty.
    fn is_within(&self, conn: &Conn, bytes: usize) -> bool {
        let is_crowded = conn.unsent.load(Ordering::Relaxed) > CONNECTION_WRITE_AHEAD;
        self.waiting_bytes <= if is_crowded { 0 } else { bytes }
    }

    fn discard(&mut self, conn: &Conn) {
        self.waiting.clear();
        conn.unsent.fetch_sub(std::mem::take(&mut self.waiting_bytes), Ordering::Relaxed);
    }
}

impl Receiving {
    /// A chunk that is shorter than the mark counts as urgent, because it may be the end of a mark that spans two packets.
    fn is_urgent(&self, chunk: &[u8]) -> bool {
        let Some(mark) = self.urgent_mark else { return true };
        !(mark.len()..=SEARCHED_BYTES).contains(&chunk.len()) || chunk.windows(mark.len()).any(|bytes| bytes == mark)
    }

    fn set_unread(&mut self, conn: &Conn, is_unread: bool) {
        if self.is_unread != is_unread {
            self.is_unread = is_unread;
            conn.stream_is_unread(is_unread);
        }
    }
}
