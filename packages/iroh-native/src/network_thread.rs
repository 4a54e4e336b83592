//! The thread that runs QUIC for the whole process. It can lend this work to a JavaScript thread, which saves a wake-up for each message.
//!
//! 1. One thread at a time runs the tasks: the network thread, or the borrower while it holds the lock of the loan.
//! 2. A loan that nobody renews within `LOAN` ends. A busy or blocked program therefore delays packets and timers by twice that time at most.
//! 3. A loan ends when there is more to do than fits into a short turn, such as the bulk data of another JavaScript thread.
#![cfg_attr(not(target_os = "linux"), allow(dead_code))]

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, TryLockError};
use std::thread::{self, Thread};
use std::time::{Duration, Instant};

use tokio::runtime::{Builder, Runtime};
use tokio::sync::Notify;

use crate::{Core, lock};

/// A loan lasts this long unless it is renewed. That is far below the 25 ms for which QUIC may delay an acknowledgement.
pub const LOAN: Duration = Duration::from_millis(2);
const SHORT_TURN: Duration = Duration::from_micros(500);

enum Loan {
    None,
    Asked(Arc<Core>),
    Granted(Arc<Core>),
}

static CURRENT: Mutex<Loan> = Mutex::new(Loan::None);
static IS_RENEWED: AtomicBool = AtomicBool::new(false);
static ASKED: Notify = Notify::const_new();
static THREAD: OnceLock<Thread> = OnceLock::new();

/// All threads that load this library share this runtime. It never stops.
pub fn runtime() -> &'static Runtime {
    static RUNTIME: OnceLock<Runtime> = OnceLock::new();
    RUNTIME.get_or_init(|| {
        let runtime = Builder::new_current_thread().enable_all().build().expect("the runtime starts");
        let thread = thread::Builder::new().name("meshwork-quic".into()).spawn(run).expect("the network thread starts");
        THREAD.get_or_init(|| thread.thread().clone());
        runtime
    })
}

fn run() {
    loop {
        runtime().block_on(ASKED.notified());
        // Run the ready tasks first, because they would not wake the borrower's event loop.
        let is_idle = runtime().run_ready();
        if grant(is_idle) {
            wait_for_return();
        }
    }
}

fn grant(is_idle: bool) -> bool {
    let mut loan = lock(&CURRENT);
    match std::mem::replace(&mut *loan, Loan::None) {
        Loan::Asked(core) if is_idle => {
            *loan = Loan::Granted(core.clone());
            IS_RENEWED.store(false, Ordering::Relaxed);
            drop(loan);
            core.queue.poke();
            true
        }
        _ => false,
    }
}

fn wait_for_return() {
    thread::park_timeout(LOAN);
    while IS_RENEWED.swap(false, Ordering::Relaxed) {
        thread::park_timeout(LOAN);
    }
    let mut loan = lock(&CURRENT);
    if let Loan::Granted(core) = &*loan {
        // Tell the borrower that its loan has ended. Otherwise each packet would still wake its event loop.
        core.queue.poke();
        *loan = Loan::None;
    }
}

/// Returns whether `core` has the loan. With `wants_it`, also asks for a free loan, and `core` is woken when the loan is granted.
pub fn has_loan(core: &Arc<Core>, wants_it: bool) -> bool {
    let mut loan = match CURRENT.try_lock() {
        Ok(loan) => loan,
        Err(TryLockError::Poisoned(poisoned)) => poisoned.into_inner(),
        // Another borrower is running the tasks right now.
        Err(TryLockError::WouldBlock) => return false,
    };
    if wants_it && matches!(*loan, Loan::None) {
        *loan = Loan::Asked(core.clone());
        ASKED.notify_one();
    }
    matches!(&*loan, Loan::Granted(to) if Arc::ptr_eq(to, core))
}

/// Extends the loan. Only the thread that has the loan may call this.
pub fn renew() {
    IS_RENEWED.store(true, Ordering::Relaxed);
}

/// Runs the tasks that are ready. Returns false if `core` does not have the loan any more.
pub fn take_turn(core: &Core) -> bool {
    let loan = lock(&CURRENT);
    let start = Instant::now();
    let has_loan = matches!(&*loan, Loan::Granted(to) if std::ptr::eq(&**to, core));
    let goes_on = has_loan && runtime().run_ready() && start.elapsed() < SHORT_TURN;
    drop(loan);
    if !goes_on {
        give_back(core);
    }
    goes_on
}

/// Ends the loan of `core`, or withdraws its request for a loan.
pub fn give_back(core: &Core) {
    let mut loan = lock(&CURRENT);
    if matches!(&*loan, Loan::Asked(to) | Loan::Granted(to) if std::ptr::eq(&**to, core)) {
        *loan = Loan::None;
        IS_RENEWED.store(false, Ordering::Relaxed);
        THREAD.get().map(Thread::unpark);
    }
}
