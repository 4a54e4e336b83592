use std::sync::mpsc::channel;
use std::task::Waker;

use super::{drain, pattern};
use crate::queue::{Kind, Queue};

#[test]
fn wakes_once_and_joins_successive_data_of_a_stream() {
    let (wake, woken) = channel();
    let queue = Queue::new(move || wake.send(()).unwrap());
    for (stream, text) in [(1, "a"), (1, "bc"), (2, "d"), (1, "e")] {
        queue.push(Kind::Data, stream, 0, text);
    }
    assert_eq!(woken.try_iter().count(), 1);
    let records: Vec<_> = drain(&queue, 1024).into_iter().map(|record| (record.handle, record.payload)).collect();
    assert_eq!(records, [(1, b"abc".to_vec()), (2, b"d".to_vec()), (1, b"e".to_vec())]);
    queue.push(Kind::End, 1, 0, "");
    assert_eq!(woken.try_iter().count(), 1);
}

#[test]
fn splits_data_that_exceeds_the_buffer() {
    let queue = Queue::new(|| ());
    queue.push(Kind::Data, 1, 0, pattern(20_001));
    let data: Vec<_> = (0..3).flat_map(|_| drain(&queue, 8191)).flat_map(|record| record.payload).collect();
    assert!(data == pattern(20_001));
}

#[test]
fn drops_datagrams_only_while_too_many_wait() {
    let queue = Queue::new(|| ());
    for _ in 0..2 {
        (0..2000).for_each(|_| queue.push_datagram(1, "a".into()));
        assert_eq!(drain(&queue, 1 << 20).len(), 1024);
    }
}

#[test]
fn is_full_until_javascript_takes_data() {
    let queue = Queue::new(|| ());
    queue.push(Kind::Data, 1, 0, vec![0; 8 << 20]);
    assert!(queue.is_full(Waker::noop()));
    drain(&queue, 5 << 20);
    assert!(!queue.is_full(Waker::noop()));
}
