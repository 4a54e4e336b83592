//! Decides when a JavaScript thread runs the network itself: while short messages follow each other quickly. Waking a second thread then takes longer
//! than the work on a packet. With much data, two threads are faster.
//!
//! Owner: `Native`, one for each JavaScript thread. It ends with that thread.

pub mod busy_polling;
mod event_loop;

use std::cell::{Cell, RefCell};
use std::os::fd::BorrowedFd;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::time::Instant;

use napi::bindgen_prelude::{Env, Function, Result};

use crate::network_thread::{LOAN, give_back, has_loan, renew, runtime, take_turn};
use crate::{Borrowing, Core};
use busy_polling::BusyPolling;
use event_loop::{EventLoop, Watch};

/// A streak has this many wake-ups, each within `LOAN` of the one before. A loan costs about four wake-ups, so a short streak would not pay for it.
const STREAK: u32 = 16;
/// A wake-up or a write with more bytes ends a streak.
const SHORT_BYTES: usize = 8 * 1024;

pub struct Borrower {
    me: Weak<Self>,
    core: Arc<Core>,
    event_loop: EventLoop,
    /// Watches tokio's descriptor from the start of a loan until this thread notices that the loan has ended.
    watch: RefCell<Option<Watch>>,
    woken_at: Cell<Instant>,
    streak: Cell<u32>,
    polling: RefCell<BusyPolling>,
    /// JavaScript has written something in this turn, so an answer may follow.
    has_written: Cell<bool>,
    counts: RefCell<Borrowing>,
}

impl Borrower {
    /// Returns None if the process has no libuv.
    pub fn new(env: Env, core: Arc<Core>, wake: &Function<(), ()>) -> Result<Option<Rc<Self>>> {
        let Some(event_loop) = EventLoop::of(env, wake)? else { return Ok(None) };
        let borrower = Rc::new_cyclic(|me| Self {
            me: me.clone(),
            core,
            event_loop,
            watch: RefCell::new(None),
            woken_at: Cell::new(Instant::now()),
            streak: Cell::new(0),
            polling: RefCell::default(),
            has_written: Cell::new(false),
            counts: RefCell::default(),
        });
        // Node.js aborts the process if a worker thread ends while its loop still has an open handle.
        env.add_env_cleanup_hook(borrower.clone(), |borrower| borrower.end())?;
        Ok(Some(borrower))
    }

    pub fn counts(&self) -> Borrowing {
        *self.counts.borrow()
    }

    pub fn after_drain(&self, bytes: usize) {
        if bytes > SHORT_BYTES {
            return self.end();
        }
        if self.watch.borrow().is_some() && has_loan(&self.core, false) {
            return renew();
        }
        self.watch.take();
        let now = Instant::now();
        let is_quick = now - self.woken_at.replace(now) < LOAN;
        self.streak.set(if is_quick { self.streak.get() + 1 } else { 0 });
        let wants_it = self.streak.get() >= STREAK;
        if wants_it {
            self.streak.set(0);
        }
        if has_loan(&self.core, wants_it) {
            self.begin();
        }
    }

    pub fn before_write(&self, bytes: usize) {
        self.has_written.set(true);
        if bytes > SHORT_BYTES {
            self.end();
        }
    }

    fn begin(&self) {
        // SAFETY: The runtime is never stopped, so its descriptor stays open.
        let fd = unsafe { BorrowedFd::borrow_raw(runtime().poll_fd()) };
        match self.event_loop.watch(fd, self.callback(Self::turn), self.callback(Self::while_awake)) {
            Some(watch) => {
                self.watch.replace(Some(watch));
                renew();
            }
            None => self.end(),
        }
    }

    fn callback(&self, method: fn(&Self)) -> Box<dyn Fn()> {
        let me = self.me.clone();
        Box::new(move || me.upgrade().as_deref().map_or((), method))
    }

    /// Runs the network's ready tasks if this thread has the loan.
    pub fn run_tasks(&self) {
        if self.watch.borrow().is_none() {
            return;
        }
        self.counts.borrow_mut().turns += 1.0;
        if !take_turn(&self.core) {
            self.watch.take();
        }
    }

    fn turn(&self) {
        if !self.core.queue.collect(|| self.run_tasks()) {
            return;
        }
        self.polling.borrow_mut().received(Instant::now());
        self.has_written.set(false);
        self.event_loop.wake();
        if self.has_written.get()
            && let Some(watch) = &*self.watch.borrow()
            && self.polling.borrow_mut().sent(Instant::now())
        {
            watch.keep_awake();
        }
    }

    fn while_awake(&self) {
        if self.polling.borrow().is_awake(Instant::now()) {
            self.counts.borrow_mut().polls += 1.0;
            // A peer on the same machine may need this processor to answer.
            std::thread::yield_now();
        } else if let Some(watch) = &*self.watch.borrow() {
            watch.let_sleep();
        }
    }

    fn end(&self) {
        self.streak.set(0);
        self.watch.take();
        give_back(&self.core);
    }
}
