use std::time::{Duration, Instant};

use crate::borrower::busy_polling::BusyPolling;

/// Returns for how many of 10,000 answers the thread polls.
fn polls(polling: &mut BusyPolling, answer_micros: u64) -> usize {
    let (now, mut count) = (Instant::now(), 0);
    for _ in 0..10_000 {
        count += usize::from(polling.sent(now));
        polling.received(now + Duration::from_micros(answer_micros));
    }
    count
}

#[test]
fn backs_off_while_answers_are_late_and_then_recovers() {
    let polling = &mut BusyPolling::default();
    assert_eq!(polls(polling, 100), 10_000);
    assert!(polls(polling, 1_000) < 50);
    assert!(polls(polling, 100) >= 10_000 - 255);
}
