//! Decides whether a thread that has just sent a message stays awake for the answer. To wake a sleeping processor takes both ends together 50 µs on a
//! virtual machine. A peer nearby answers within that time or little more.
//!
//! The thread stays awake only while four of five answers come within `AWAKE`. Otherwise it backs off exponentially.

use std::time::{Duration, Instant};

/// The thread polls this long, which leaves a sleeping peer time to wake up. With less time, two sleeping nodes would never start polling.
const AWAKE: Duration = Duration::from_micros(250);
/// A late answer counts as much as this many quick ones.
const LATE_WEIGHT: u32 = 4;
/// Each late answer doubles the pause, up to 255 messages. Failed attempts then cost 1 µs per message on average.
const MAX_DOUBLINGS: u32 = 8;

#[derive(Default)]
pub struct BusyPolling {
    until: Option<Instant>,
    /// Grows with late answers, and shrinks with quick ones.
    lateness: u32,
    /// The number of messages to send before the thread tries polling again.
    pause: u32,
}

impl BusyPolling {
    /// Returns whether to stay awake.
    pub fn sent(&mut self, now: Instant) -> bool {
        if self.pause > 0 {
            self.pause -= 1;
            return false;
        }
        self.until = Some(now + AWAKE);
        true
    }

    pub fn received(&mut self, now: Instant) {
        let Some(until) = self.until.take() else { return };
        if now <= until {
            self.lateness = self.lateness.saturating_sub(1);
        } else {
            self.lateness = (self.lateness + LATE_WEIGHT).min(MAX_DOUBLINGS * LATE_WEIGHT);
            self.pause = (1 << (self.lateness / LATE_WEIGHT)) - 1;
        }
    }

    pub fn is_awake(&self, now: Instant) -> bool {
        self.until.is_some_and(|until| now <= until)
    }
}
