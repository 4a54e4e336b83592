use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use super::{Record, drain, pattern};
use crate::queue::{Kind, Queue};
use crate::{BindOptions, Core};

const HANGING_MS: u32 = 300_000;
const HANGING: Duration = Duration::from_millis(HANGING_MS as u64);

/// Stands for a JavaScript thread.
struct Peer {
    core: Arc<Core>,
    woken: Receiver<()>,
    records: VecDeque<Record>,
}

impl Peer {
    /// Returns a peer with an endpoint on loopback, and its event `Bound`.
    fn bind(secret: u8) -> (Self, Record) {
        let (wake, woken) = channel();
        let core = Core::new(Queue::new(move || wake.send(()).unwrap_or_default()));
        let options = BindOptions {
            alpns: vec!["test".into()],
            bind: vec!["127.0.0.1:0".into()],
            relays: false,
            relay_certificates: Vec::new(),
            keep_alive_ms: 1_000,
            idle_timeout_ms: HANGING_MS,
            path_idle_timeout_ms: HANGING_MS,
            max_streams: 4,
            quiet: None,
        };
        core.bind(&[secret; 32], options).unwrap();
        let mut peer = Self { core, woken, records: VecDeque::new() };
        let bound = peer.next(Kind::Bound);
        (peer, bound)
    }

    /// Skips events of other kinds.
    fn next(&mut self, kind: Kind) -> Record {
        loop {
            self.records.extend(drain(&self.core.queue, 1 << 20));
            match self.records.pop_front() {
                Some(record) if record.kind == kind as u32 => return record,
                Some(_) => {}
                None => self.woken.recv_timeout(HANGING).unwrap(),
            }
        }
    }
}

fn dial(alpn: &str) -> (Peer, Peer) {
    let ((client, from), (server, to)) = (Peer::bind(1), Peer::bind(2));
    let (id, address) = str::from_utf8(&to.payload).unwrap().split_once('\n').unwrap();
    let id: iroh::EndpointId = id.parse().unwrap();
    client.core.connect(from.handle, id.as_bytes(), &[address.into()], alpn.into(), HANGING).unwrap();
    (client, server)
}

#[test]
fn short_and_long_writes_arrive_in_order() {
    let (mut client, mut server) = dial("test");
    let connection = client.next(Kind::Connected).aux;
    let stream = client.core.open(connection, false) as u32;
    let (mut sent, mut received) = (Vec::new(), Vec::new());
    for sizes in [[1, 2], [1_100, 1_101], [3_000_000, 5], [7, 70_000]] {
        for data in sizes.map(pattern) {
            client.core.write(stream, &data, || ());
            sent.extend(data);
        }
        while received.len() < sent.len() {
            let record = server.next(Kind::Data);
            server.core.consumed(record.handle, record.payload.len());
            received.extend(record.payload);
        }
    }
    assert!(received == sent);
    client.core.finish(stream);
    server.next(Kind::End);
}

#[test]
fn a_dial_for_an_unknown_protocol_is_refused() {
    let (mut client, _server) = dial("other");
    assert_eq!(client.next(Kind::ConnectFailed).aux, 2);
}

#[test]
fn the_peer_learns_that_the_javascript_thread_has_ended() {
    let (mut client, mut server) = dial("test");
    client.next(Kind::Connected);
    server.next(Kind::Incoming);
    client.core.shut_down();
    assert!(server.next(Kind::ConnectionClosed).payload.ends_with(b"shutdown"));
}
