//! Outside of Linux, only the network thread runs the network.

use std::rc::Rc;
use std::sync::Arc;

use napi::bindgen_prelude::{Env, Function, Result};

use crate::{Borrowing, Core};

pub enum Borrower {}

impl Borrower {
    pub fn new(_: Env, _: Arc<Core>, _: &Function<(), ()>) -> Result<Option<Rc<Self>>> {
        Ok(None)
    }

    pub fn counts(&self) -> Borrowing {
        match *self {}
    }

    pub fn after_drain(&self, _: usize) {}

    pub fn before_write(&self, _: usize) {}

    pub fn run_tasks(&self) {}
}
