//! Streams. Most of what JavaScript writes waits here for the network thread: QUIC's own lock may be taken for many milliseconds while that
//! thread sends much. Incoming data is read ahead. Both have a limit for each stream.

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

/// Bytes of one stream that JavaScript has not taken yet. Beyond it, QUIC's flow control holds the peer.
const READ_AHEAD: usize = 256 * 1024;
const CHUNKS: usize = 32;
/// Bytes of one stream that QUIC has not taken yet. Beyond it, JavaScript waits until half of them are gone.
const WRITE_AHEAD: usize = 256 * 1024;
/// The same for all streams of a connection. Beyond it, JavaScript waits after each write until QUIC has taken all of it.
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
    /// What `write` returns after a failure.
    failure: Option<f64>,
    parked: Option<Waker>,
    task: Option<AbortHandle>,
}

struct Receiving {
    stream: RecvStream,
    ahead: usize,
    /// JavaScript holds `READ_AHEAD` bytes, and nobody reads them.
    is_unread: bool,
    /// If set, only data with these bytes is urgent.
    urgent_mark: Option<[u8; 4]>,
    parked: Option<Waker>,
    task: Option<AbortHandle>,
}

/// The answers of `write`.
pub const WRITTEN: f64 = -2.0;
pub const BLOCKED: f64 = -3.0;

impl Core {
    /// Returns the stream if its connection has ended meanwhile, and took all listed streams with it.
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

    /// Hands over all that has arrived, because nobody will ask for more.
    pub fn read_rest(self: &Arc<Self>, handle: u32, stream: &Stream) {
        let _ = self.poll_recv(handle, stream, usize::MAX, &mut Context::from_waker(Waker::noop()));
    }

    /// The connection has ended. The tasks of its streams would wait for ever.
    pub fn abandon(self: &Arc<Self>, handle: u32, stream: &Stream) {
        let [writing, reading] = stream.take_tasks();
        if reading.as_ref().is_some_and(|task| !task.is_finished()) {
            self.read_rest(handle, stream);
        }
        for task in [writing, reading].into_iter().flatten() {
            task.abort();
        }
    }

    /// Takes all that has arrived, up to `limit` bytes ahead of JavaScript, with one wake-up for it.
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

    /// `WRITTEN`; `BLOCKED`: wait for `Writable` or `WriteFailed`; otherwise the code with which the peer stopped the stream, or -1.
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
            // To open a socket again, it needs the network thread's context.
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

    /// `Finished` or `WriteFailed` follows.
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

    /// Hands over to QUIC what waits.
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

    /// JavaScript holds all that may be read ahead of the stream, and nobody takes it.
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
            // For what has been gathered.
            self.queue.poke();
        }
    }

    fn stream(&self, handle: u32) -> Option<Arc<Stream>> {
        lock(&self.streams).get(&handle).cloned()
    }
}

impl Stream {
    /// The writing and the reading one.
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
    /// Whether no more than `bytes` wait. If the connection has too much that waits, nothing may.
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
    /// A chunk that is shorter than the mark may be its end, if the mark lies across two packets.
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
