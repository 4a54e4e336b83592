/**
 * What the native library changes in four crates:
 *
 * - iroh queues 64 datagrams for a relay. While the relay refuses connections, nothing takes them out. The full queue then blocks the datagrams for
 *   all other relays, for a minute or for as long as the relay is away. The repair drops what waits for a relay that cannot be reached.
 * - iroh caps the keep-alives of a path at 5 s, and its timeout at 15 s. The change removes both caps, so that an idle leaf sends a fifth of the packets.
 * - iroh repeats its hole punching every minute while a round trip takes over 10 ms, even on a direct path. With the change, any direct path is good
 *   enough, and only new addresses cause another attempt.
 * - After a panic in the task of a connection, noq panics again wherever the connection is used. That ends the process, or the part of iroh that
 *   dials. With the repair, the panic ends only this connection, and everybody who uses it learns that.
 * - noq sends an acknowledgement only when it must, and then often as a packet of its own. With the change, each packet that is sent anyway brings
 *   one along. A request then takes 20 % less time.
 * - noq sends any other acknowledgement after 25 ms, so a node with many peers wakes up once more for each packet. With the change, those of all
 *   connections leave at the same moments, every 16 ms and never later than before.
 * - noq sends at most 1,452 bytes at once, the most that all networks carry. Between two nodes of one machine it now finds out how much more is
 *   possible, up to 65,000 bytes, which nearly doubles the rate of bulk data. It waits until there is so much to send, because the search would
 *   hold back the first messages of each connection.
 * - In noq, only the network thread sends. With the change, the thread of JavaScript sends a short message itself if the connection has nothing else
 *   to do. A request then takes 10 % less time.
 * - tokio runs its tasks only in a call that also waits for them. With the change, another event loop can do the waiting (`network_thread.rs`).
 */
const DRIVER = "struct ConnectionDriver(ConnectionRef);";
/** For each crate the lines to replace. `$&` is the old line. */
export const REPAIRS = {
  tokio: [
    {
      file: "src/runtime/runtime.rs",
      line: "impl Runtime {",
      repaired: `$&
    /// Runs the tasks that are ready, without waiting. Returns false if some are left, or if another thread runs them.
    pub fn run_ready(&self) -> bool {
        let _enter = self.enter();
        match &self.scheduler {
            Scheduler::CurrentThread(scheduler) => scheduler.run_ready(&self.handle.inner),
            #[cfg(feature = "rt-multi-thread")]
            Scheduler::MultiThread(_) => false,
        }
    }

    /// Becomes readable when a socket or another thread has work for \`run_ready\`. Timers do not show here.
    #[cfg(all(target_os = "linux", feature = "net"))]
    pub fn poll_fd(&self) -> std::os::fd::RawFd {
        self.handle.inner.driver().io().poll_fd()
    }
`,
    },
    {
      file: "src/runtime/io/driver.rs",
      line: "impl Handle {",
      repaired: `$&
    #[cfg(all(target_os = "linux", feature = "net"))]
    pub(crate) fn poll_fd(&self) -> std::os::fd::RawFd {
        std::os::fd::AsRawFd::as_raw_fd(&self.registry)
    }
`,
    },
    {
      file: "src/runtime/scheduler/current_thread/mod.rs",
      line: "impl CurrentThread {",
      repaired: `$&
    pub(crate) fn run_ready(&self, handle: &scheduler::Handle) -> bool {
        crate::runtime::context::enter_runtime(handle, false, |_| {
            let handle = handle.as_current_thread();
            let Some(guard) = self.take_core(handle) else { return false };
            guard.enter(|core, context| {
                let mut core = context.park_yield(core, handle);
                for _ in 0..handle.shared.config.event_interval {
                    core.tick();
                    core = match core.next_task(handle) {
                        Some(task) => context.run_task(handle.shared.owned.assert_owner(task), core),
                        None if context.defer.is_empty() => return (core, true),
                        None => context.park_yield(core, handle),
                    };
                }
                // Tasks that have yielded would be forgotten with this context.
                (context.park_yield(core, handle), false)
            })
        })
    }
`,
    },
  ],
  iroh: [
    {
      file: "src/endpoint/quic.rs",
      line: "if timeout > PATH_MAX_IDLE_TIMEOUT {",
      repaired: "if false {",
    },
    {
      file: "src/endpoint/quic.rs",
      line: "if interval > HEARTBEAT_INTERVAL {",
      repaired: "if false {",
    },
    {
      file: "src/socket/remote_map/remote_state.rs",
      line: "const GOOD_ENOUGH_LATENCY: Duration = Duration::from_millis(10);",
      repaired: "const GOOD_ENOUGH_LATENCY: Duration = Duration::MAX;",
    },
    {
      file: "src/socket.rs",
      line: "endpoint_config.grease_quic_bit(false);",
      repaired: `$&
        endpoint_config.max_udp_payload_size(65_000).expect("a valid size");`,
    },
    {
      file: "src/socket/transports/relay/actor.rs",
      // The last branch of the loop that waits between two attempts to connect.
      line: "_ = &mut sleep => return true,",
      repaired: "Some(_) = self.relay_datagrams_send.recv() => {}\n                $&",
    },
  ],
  "noq-proto": [
    {
      file: "src/connection/mtud.rs",
      line: "impl MtuDiscovery {",
      repaired: `$&
    /// The path stays on this machine, and has much to carry.
    pub(crate) fn on_loopback(&mut self) {
        if let Some(state) = &mut self.state
            && state.config.upper_bound < 65_000
            && !matches!(state.phase, Phase::Searching(_))
        {
            state.config.upper_bound = 65_000;
            state.phase = Phase::Initial;
        }
    }
`,
    },
    {
      file: "src/connection/mod.rs",
      line: "let probe_size = self\n",
      repaired: `let path = self.path_data_mut(path_id);
        if path.congestion.window() >= 256 * 1024 && path.network_path.remote().ip().to_canonical().is_loopback() {
            path.mtud.on_loopback();
        }
        $&`,
    },
    {
      file: "src/connection/mod.rs",
      line: "let mut transmit = TransmitBuf::new(buf, max_datagrams, pmtu);",
      repaired: `let max_datagrams = max_datagrams.min(NonZeroUsize::new(65_000 / pmtu).unwrap_or(NonZeroUsize::MIN));
        $&`,
    },
    {
      file: "src/connection/mod.rs",
      line: "now + self.ack_frequency.max_ack_delay,",
      repaired: `{
                        static ORIGIN: std::sync::OnceLock<Instant> = std::sync::OnceLock::new();
                        let latest = now + self.ack_frequency.max_ack_delay;
                        let past_step = (latest - *ORIGIN.get_or_init(|| now)).as_nanos() % 16_000_000;
                        now.max(latest - Duration::from_nanos(past_step as u64))
                    },`,
    },
    {
      file: "src/connection/spaces.rs",
      line: "const LAZY_ACK_THRESHOLD: u64 = 10;",
      repaired: `self.immediate_ack_required |= self.ack_eliciting_since_last_ack_sent > 0;
        $&`,
    },
  ],
  noq: [
    {
      file: "src/endpoint.rs",
      line: "let recv_buf = vec![0; datagram_capacity * BATCH_SIZE];",
      repaired: `let datagram_capacity = datagram_capacity.min(96 * 1024);
        $&`,
    },
    {
      file: "src/mutex.rs",
      line: "inner: std::sync::Mutex::new(value),\n            }\n        }",
      repaired: `$&

        pub(crate) fn try_lock(&self) -> Option<MutexGuard<'_, T>> {
            self.inner.try_lock().ok().map(|guard| MutexGuard { guard })
        }`,
    },
    {
      file: "src/send_stream.rs",
      line: "impl SendStream {",
      repaired: `$&
    /// Writes and sends from this thread. Returns how much of it was written: nothing if the connection is busy.
    pub fn send_now(&mut self, bytes: &[u8]) -> usize {
        if self.is_0rtt {
            return 0;
        }
        self.conn.send_now(|conn| conn.send_stream(self.stream).write(bytes).unwrap_or(0))
    }

    /// Sends what this connection has written, as far as the peer allows.
    pub fn flush(&self) {
        self.conn.flush();
    }
`,
    },
    {
      file: "src/connection.rs",
      line: "impl ConnectionInner {",
      repaired: `$&
    pub(crate) fn send_now(&self, write: impl FnOnce(&mut proto::Connection) -> usize) -> usize {
        let Some(mut guard) = self.state.try_lock() else { return 0 };
        let state = &mut *guard;
        // Of many messages at once, the driver puts several into a packet.
        let now = state.runtime.now();
        let is_burst = state.sent_now_at.is_some_and(|at| now - at < Duration::from_micros(50));
        if is_burst || state.driver.is_none() {
            return 0;
        }
        self.caught(state, write)
    }

    pub(crate) fn flush(&self) {
        self.caught(&mut self.state.lock("flush"), |_| 1);
    }

    /// The caller is not ready for a panic. As in the driver, it ends only the connection.
    fn caught(&self, state: &mut State, write: impl FnOnce(&mut proto::Connection) -> usize) -> usize {
        if state.error.is_some() {
            return 0;
        }
        let sent = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| state.send_now(write)));
        sent.unwrap_or_else(|_| {
            state.terminate(ConnectionError::Reset, &self.shared);
            state.wake();
            0
        })
    }
`,
    },
    {
      file: "src/connection.rs",
      line: "fn drive_transmit(&mut self, cx: &mut Context<'_>) -> io::Result<bool> {",
      repaired: `fn send_now(&mut self, write: impl FnOnce(&mut proto::Connection) -> usize) -> usize {
        let written = write(&mut self.inner);
        if written == 0 {
            return 0;
        }
        let now = self.runtime.now();
        let before = self.sent_now_at.replace(now);
        self.is_streak = before.is_some_and(|at| now - at < Duration::from_millis(10));
        let is_done = matches!(self.drive_transmit(&mut Context::from_waker(Waker::noop())), Ok(false));
        let timeout = self.inner.poll_timeout();
        let is_armed = timeout.is_none_or(|at| self.timer_deadline.is_some_and(|armed| armed <= at));
        if !is_done || !is_armed || self.buffered_transmit.is_some() {
            self.wake();
        }
        written
    }

    $&`,
    },
    {
      file: "src/connection.rs",
      line: "    timer_deadline: Option<Instant>,",
      repaired: `$&
    sent_now_at: Option<Instant>,
    /// Packets follow each other quickly. The timer then stays as it is if it would fire too early, so that the next packet need not wake the driver.
    is_streak: bool,`,
    },
    {
      file: "src/connection.rs",
      line: "            timer_deadline: None,",
      repaired: `$&
            sent_now_at: None,
            is_streak: false,`,
    },
    {
      file: "src/connection.rs",
      line: "        match &mut self.timer {",
      repaired: `        let deadline = match self.timer_deadline {
            Some(armed) if self.is_streak => armed.min(deadline),
            _ => deadline,
        };
$&`,
    },
    {
      file: "src/mutex.rs",
      line: "guard: self.inner.lock().unwrap(),",
      repaired: "guard: self.inner.lock().unwrap_or_else(std::sync::PoisonError::into_inner),",
    },
    {
      file: "src/connection.rs",
      line: DRIVER,
      repaired: `$&

impl Drop for ConnectionDriver {
    fn drop(&mut self) {
        let conn = &mut *self.0.lock_without_waking("ConnectionDriver::drop");
        if conn.error.is_none() {
            conn.terminate(ConnectionError::Reset, &self.0.shared);
        }
    }
}`,
    },
  ],
};
