//! Connections: their streams and datagrams, and how they end.

use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};

use bytes::{Bytes, BytesMut};
use iroh::TransportAddr;
use iroh::endpoint::{Connection, ConnectionError, RecvStream, SendStream, VarInt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::errors::close_reason;
use crate::queue::{DATAGRAM_BYTES, Kind};
use crate::{ConnectionStats, Core, lock, runtime};

/// The receive windows: QUIC buffers this many bytes for one stream, and for all streams of a connection.
pub const STREAM_WINDOW: u32 = 1 << 20;
pub const WINDOW: u32 = 8 << 20;
/// Up to this many unread streams each add `STREAM_WINDOW` to the connection's window. More unread streams can stall the connection.
const UNREAD_STREAMS: u32 = 64;
/// A peer can have this many unidirectional streams, and as many bidirectional streams, that JavaScript has not released.
const STREAMS: usize = 1024;

pub struct Conn {
    pub inner: Connection,
    window: Mutex<Window>,
    /// Bytes of all streams that JavaScript has written, and that QUIC has not taken yet.
    pub unsent: AtomicUsize,
}

struct Window {
    bytes: u32,
    acks_requested: u64,
    unread_streams: u32,
}

type Opened = (Option<SendStream>, Option<RecvStream>);

impl Core {
    /// Reports a new connection to the handle `to`, and starts the tasks that report its streams, its datagrams and its end.
    pub fn adopt(self: &Arc<Self>, kind: Kind, to: u32, handle: u32, connection: Connection) {
        let mut payload = BytesMut::from(connection.remote_id().as_bytes().as_slice());
        payload.extend_from_slice(connection.alpn());
        let window = Mutex::new(Window { bytes: WINDOW, acks_requested: 0, unread_streams: 0 });
        let conn = Arc::new(Conn { inner: connection.clone(), window, unsent: AtomicUsize::new(0) });
        lock(&self.connections).insert(handle, conn.clone());
        conn.set_window(self.window.load(Ordering::Relaxed));
        self.queue.push(kind, to, handle, payload.freeze());
        runtime().spawn(self.clone().accept_bi(handle, connection.clone()));
        runtime().spawn(self.clone().accept_uni(handle, connection.clone()));
        runtime().spawn(self.clone().read_datagrams(handle, connection.clone()));
        runtime().spawn(self.clone().until_closed(handle, connection));
    }

    async fn read_datagrams(self: Arc<Self>, connection: u32, inner: Connection) {
        while let Ok(data) = inner.read_datagram().await {
            self.queue.push_datagram(connection, data);
        }
    }

    async fn until_closed(self: Arc<Self>, connection: u32, inner: Connection) {
        let (by, payload) = close_reason(&inner.closed().await);
        self.take_last_streams(connection, &inner);
        let streams: Vec<_> = lock(&self.streams).extract_if(|_, stream| stream.connection == connection).collect();
        for (handle, stream) in streams {
            self.abandon(handle, &stream);
        }
        self.queue.push(Kind::ConnectionClosed, connection, by, payload);
    }

    async fn accept_bi(self: Arc<Self>, connection: u32, inner: Connection) {
        let limit = Arc::new(Semaphore::new(STREAMS));
        while let Ok(permit) = limit.clone().acquire_owned().await {
            let Ok((send, recv)) = inner.accept_bi().await else { return };
            self.take_stream(connection, Some(send), recv, Some(permit));
        }
    }

    async fn accept_uni(self: Arc<Self>, connection: u32, inner: Connection) {
        let limit = Arc::new(Semaphore::new(STREAMS));
        while let Ok(permit) = limit.clone().acquire_owned().await {
            let Ok(recv) = inner.accept_uni().await else { return };
            self.take_stream(connection, None, recv, Some(permit));
        }
    }

    /// A peer may open a stream, finish it and close the connection at once.
    fn take_last_streams(self: &Arc<Self>, connection: u32, inner: &Connection) {
        let cx = &mut Context::from_waker(Waker::noop());
        while let Poll::Ready(Ok((send, recv))) = pin!(inner.accept_bi()).poll(cx) {
            self.take_stream(connection, Some(send), recv, None);
        }
        while let Poll::Ready(Ok(recv)) = pin!(inner.accept_uni()).poll(cx) {
            self.take_stream(connection, None, recv, None);
        }
    }

    fn take_stream(
        self: &Arc<Self>,
        connection: u32,
        send: Option<SendStream>,
        recv: RecvStream,
        permit: Option<OwnedSemaphorePermit>,
    ) {
        let (handle, kind) = (self.next_handle(), if send.is_some() { Kind::BiStream } else { Kind::UniStream });
        // Register the stream first, because JavaScript may write as soon as it gets the event.
        let unlisted = self.add_stream(handle, connection, send, Some(recv), permit);
        self.queue.push(kind, connection, handle, Bytes::new());
        if let Some(stream) = unlisted {
            self.read_rest(handle, &stream);
        }
    }

    /// Returns the new stream's handle, or 0 if the connection is closed. At the peer's stream limit, the handle is negated, and `Opened` follows later.
    pub fn open(self: &Arc<Self>, connection: u32, bidirectional: bool) -> i32 {
        let Some(conn) = self.connection(connection) else { return 0 };
        let handle = self.next_handle();
        let _guard = runtime().enter();
        let first = pin!(open_stream(&conn.inner, bidirectional)).poll(&mut Context::from_waker(Waker::noop()));
        match first {
            Poll::Ready(Ok((send, recv))) => {
                self.add_stream(handle, connection, send, recv, None);
                handle as i32
            }
            Poll::Ready(Err(_)) => 0,
            Poll::Pending => {
                let core = self.clone();
                runtime().spawn(async move {
                    // If it fails, the connection has ended, and JavaScript learns that anyway.
                    if let Ok((send, recv)) = open_stream(&conn.inner, bidirectional).await {
                        core.add_stream(handle, connection, send, recv, None);
                        core.queue.push(Kind::Opened, handle, 0, Bytes::new());
                    }
                });
                -(handle as i32)
            }
        }
    }

    /// Returns false if the datagram is too large or the buffer full.
    pub fn send_datagram(&self, connection: u32, data: &[u8]) -> bool {
        let Some(conn) = self.connection(connection) else { return false };
        if data.len() > DATAGRAM_BYTES {
            return false;
        }
        // Try only once. `Connection::send_datagram` would instead drop older datagrams, which JavaScript regards as sent.
        let attempt = pin!(conn.inner.send_datagram_wait(Bytes::copy_from_slice(data)));
        matches!(attempt.poll(&mut Context::from_waker(Waker::noop())), Poll::Ready(Ok(())))
    }

    /// One more byte of window makes QUIC send a frame that the peer acknowledges without waking its JavaScript.
    pub fn request_ack(&self, connection: u32) {
        if let Some(conn) = self.connection(connection) {
            conn.change_window(|window| window.acks_requested += 1);
        }
    }

    /// Applies to all connections, also to later ones. A peer keeps the credit that it has, so a window shrinks as its data is read.
    pub fn set_window(&self, bytes: u32) {
        let bytes = bytes.clamp(2 * STREAM_WINDOW, WINDOW);
        self.window.store(bytes, Ordering::Relaxed);
        let connections: Vec<_> = lock(&self.connections).values().cloned().collect();
        for conn in connections {
            conn.set_window(bytes);
        }
    }

    pub fn connection_stats(&self, connection: u32) -> Option<ConnectionStats> {
        let conn = self.connection(connection)?;
        let stats = conn.inner.stats();
        let paths = conn.inner.paths();
        let path = paths.iter().find(|path| path.is_selected()).or_else(|| paths.iter().next());
        Some(ConnectionStats {
            sent_bytes: stats.udp_tx.bytes as f64,
            received_bytes: stats.udp_rx.bytes as f64,
            sent_packets: stats.udp_tx.datagrams as f64,
            received_packets: stats.udp_rx.datagrams as f64,
            path_challenges: stats.frame_rx.path_challenge as f64,
            rtt_ms: path.as_ref().map(|path| path.rtt().as_secs_f64() * 1e3),
            address: path.as_ref().map(|path| match path.remote_addr() {
                TransportAddr::Ip(address) => address.to_string(),
                TransportAddr::Relay(url) => url.to_string(),
                other => other.to_string(),
            }),
            relayed: path.as_ref().is_some_and(|path| path.is_relay()),
        })
    }

    pub fn connection(&self, handle: u32) -> Option<Arc<Conn>> {
        lock(&self.connections).get(&handle).cloned()
    }
}

impl Conn {
    /// Widens the connection's window while a stream is unread, so that its buffered data does not stall the other streams.
    pub fn stream_is_unread(&self, is_unread: bool) {
        self.change_window(|window| {
            if is_unread {
                window.unread_streams += 1;
            } else {
                window.unread_streams -= 1;
            }
        });
    }

    fn set_window(&self, bytes: u32) {
        if lock(&self.window).bytes != bytes {
            self.change_window(|window| window.bytes = bytes);
        }
    }

    fn change_window(&self, change: impl FnOnce(&mut Window)) {
        let mut window = lock(&self.window);
        change(&mut window);
        let unread = window.unread_streams.min(UNREAD_STREAMS) * STREAM_WINDOW;
        if let Ok(size) = VarInt::from_u64(u64::from(window.bytes + unread) + window.acks_requested) {
            self.inner.set_receive_window(size);
        }
    }
}

async fn open_stream(connection: &Connection, bidirectional: bool) -> Result<Opened, ConnectionError> {
    if bidirectional {
        connection.open_bi().await.map(|(send, recv)| (Some(send), Some(recv)))
    } else {
        connection.open_uni().await.map(|send| (Some(send), None))
    }
}
