//! The event loop of a JavaScript thread: watches a file descriptor with libuv, and calls JavaScript from there.
//!
//! The functions of libuv are looked up at run time, so the library also loads into programs without them.

use std::ffi::{CStr, c_int};
use std::mem::transmute_copy;
use std::os::fd::{AsRawFd, BorrowedFd, OwnedFd};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::ptr::{null, null_mut};

use napi::bindgen_prelude::{Env, Function, Result};
use napi::{JsValue, check_status, sys};

const UV_IDLE: c_int = 6;
const UV_POLL: c_int = 8;
const UV_READABLE: c_int = 1;

/// Each libuv handle begins with a pointer that its owner may use freely.
#[repr(C)]
struct RawHandle {
    callback: *mut Box<dyn Fn()>,
}

type Callback = unsafe extern "C" fn(*mut RawHandle);
type PollCallback = unsafe extern "C" fn(*mut RawHandle, c_int, c_int);

#[derive(Clone, Copy)]
struct Libuv {
    handle_size: unsafe extern "C" fn(c_int) -> usize,
    poll_init: unsafe extern "C" fn(*mut sys::uv_loop_s, *mut RawHandle, c_int) -> c_int,
    poll_start: unsafe extern "C" fn(*mut RawHandle, c_int, PollCallback) -> c_int,
    idle_init: unsafe extern "C" fn(*mut sys::uv_loop_s, *mut RawHandle) -> c_int,
    idle_start: unsafe extern "C" fn(*mut RawHandle, Callback) -> c_int,
    idle_stop: unsafe extern "C" fn(*mut RawHandle) -> c_int,
    unref: unsafe extern "C" fn(*mut RawHandle),
    close: unsafe extern "C" fn(*mut RawHandle, Callback),
}

impl Libuv {
    fn find() -> Option<Self> {
        /// `F` must be the type of this function.
        unsafe fn function<F>(name: &CStr) -> Option<F> {
            let address = unsafe { libc::dlsym(libc::RTLD_DEFAULT, name.as_ptr()) };
            (!address.is_null()).then(|| unsafe { transmute_copy(&address) })
        }
        // SAFETY: The types are those of `uv.h`, which all versions 1.x keep.
        unsafe {
            Some(Self {
                handle_size: function(c"uv_handle_size")?,
                poll_init: function(c"uv_poll_init")?,
                poll_start: function(c"uv_poll_start")?,
                idle_init: function(c"uv_idle_init")?,
                idle_start: function(c"uv_idle_start")?,
                idle_stop: function(c"uv_idle_stop")?,
                unref: function(c"uv_unref")?,
                close: function(c"uv_close")?,
            })
        }
    }
}

/// An `EventLoop` may be used only on its own thread, and only until the environment's cleanup hooks have run.
pub struct EventLoop {
    libuv: Libuv,
    env: sys::napi_env,
    raw: *mut sys::uv_loop_s,
    wake: sys::napi_ref,
}

impl EventLoop {
    /// Returns None if the process has no libuv.
    pub fn of(env: Env, wake: &Function<(), ()>) -> Result<Option<Self>> {
        let Some(libuv) = Libuv::find() else { return Ok(None) };
        let (raw, mut reference) = (env.get_uv_event_loop()?, null_mut());
        // SAFETY: `env` and `wake` are alive during this call. The environment frees the reference when it ends.
        check_status!(unsafe { sys::napi_create_reference(env.raw(), wake.raw(), 1, &mut reference) })?;
        Ok(Some(Self { libuv, env: env.raw(), raw, wake: reference }))
    }

    /// Calls `on_readable` whenever `fd` is readable, and `on_awake` in each turn while the loop is kept awake. The watch does not keep
    /// the process alive. Returns None if the system refuses it.
    pub fn watch(&self, fd: BorrowedFd<'_>, on_readable: Box<dyn Fn()>, on_awake: Box<dyn Fn()>) -> Option<Watch> {
        // Duplicate the descriptor, because a loop accepts each descriptor only once, and a program can contain meshwork twice.
        let fd = fd.try_clone_to_owned().ok()?;
        let libuv = self.libuv;
        // SAFETY: Each function gets a handle of its own kind, on the thread of the loop.
        unsafe {
            let idle = Handle::new(libuv, UV_IDLE, on_awake, |raw| (libuv.idle_init)(self.raw, raw))?;
            let poll =
                Handle::new(libuv, UV_POLL, on_readable, |raw| (libuv.poll_init)(self.raw, raw, fd.as_raw_fd()))?;
            ((libuv.poll_start)(poll.raw, UV_READABLE, on_poll) == 0).then_some(Watch { idle, _poll: poll, _fd: fd })
        }
    }

    /// Calls JavaScript, and runs the promises that it resolves. Only the loop itself may call this, while no JavaScript runs.
    pub fn wake(&self) {
        let (env, mut scope, mut wake, mut error) = (self.env, null_mut(), null_mut(), null_mut());
        // SAFETY: This is the thread of `env`, and all values stay within the scope.
        unsafe {
            sys::napi_open_handle_scope(env, &mut scope);
            sys::napi_get_reference_value(env, self.wake, &mut wake);
            let status = sys::napi_make_callback(env, null_mut(), wake, wake, 0, null(), null_mut());
            if status == sys::Status::napi_pending_exception
                && sys::napi_get_and_clear_last_exception(env, &mut error) == sys::Status::napi_ok
            {
                sys::napi_fatal_exception(env, error);
            }
            sys::napi_close_handle_scope(env, scope);
        }
    }
}

/// A watch may be dropped within its own callbacks. Fields are dropped in order, so the descriptor outlives its handle.
pub struct Watch {
    idle: Handle,
    _poll: Handle,
    _fd: OwnedFd,
}

impl Watch {
    /// The loop goes on with all its other work, but does not sleep when there is none.
    pub fn keep_awake(&self) {
        // SAFETY: The handle is open.
        unsafe { (self.idle.libuv.idle_start)(self.idle.raw, on_event) };
    }

    pub fn let_sleep(&self) {
        // SAFETY: The handle is open.
        unsafe { (self.idle.libuv.idle_stop)(self.idle.raw) };
    }
}

struct Handle {
    libuv: Libuv,
    raw: *mut RawHandle,
}

impl Handle {
    /// `init` must be libuv's function for this kind of handle.
    unsafe fn new(
        libuv: Libuv,
        kind: c_int,
        callback: Box<dyn Fn()>,
        init: impl FnOnce(*mut RawHandle) -> c_int,
    ) -> Option<Self> {
        // SAFETY: The handle has the size that libuv asks for. Once libuv knows it, only `on_closed` frees it.
        unsafe {
            let raw = libc::calloc(1, (libuv.handle_size)(kind)).cast::<RawHandle>();
            if raw.is_null() || init(raw) != 0 {
                libc::free(raw.cast());
                return None;
            }
            (*raw).callback = Box::into_raw(Box::new(callback));
            (libuv.unref)(raw);
            Some(Self { libuv, raw })
        }
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        // SAFETY: The handle is open. libuv stops it at once, and lets go of it in a later phase of the loop.
        unsafe { (self.libuv.close)(self.raw, on_closed) }
    }
}

unsafe extern "C" fn on_event(raw: *mut RawHandle) {
    // SAFETY: `Handle::new` has set the field.
    let callback = unsafe { &*(*raw).callback };
    // A panic that reached libuv would abort the process. A loan that is not renewed returns to the network thread.
    let _ = catch_unwind(AssertUnwindSafe(callback));
}

unsafe extern "C" fn on_poll(raw: *mut RawHandle, _status: c_int, _events: c_int) {
    unsafe { on_event(raw) }
}

unsafe extern "C" fn on_closed(raw: *mut RawHandle) {
    // SAFETY: `Handle::new` has allocated the callback and the handle, and libuv is done with them.
    unsafe {
        drop(Box::from_raw((*raw).callback));
        libc::free(raw.cast());
    }
}
