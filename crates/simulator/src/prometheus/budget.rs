//! What one request may spend.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::error::{Error, Result};

/// The default of Prometheus's `--query.max-samples`.
const MAX_SAMPLES: usize = 50_000_000;
/// Enough for a response of two million samples, which is far more than a chart can show.
const MAX_BYTES: usize = 128 << 20;

pub struct Budget {
    samples: Cell<usize>,
    bytes: Cell<usize>,
    is_stopped: Arc<AtomicBool>,
}

/// Ends the work of a request that nobody waits for any longer.
pub struct StopOnDrop(Arc<AtomicBool>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Budget {
    pub fn new() -> (Self, StopOnDrop) {
        let is_stopped = Arc::<AtomicBool>::default();
        let stop = StopOnDrop(is_stopped.clone());
        (Self { samples: Cell::new(0), bytes: Cell::new(0), is_stopped }, stop)
    }

    pub(crate) fn check_deadline(&self) -> Result<()> {
        if self.is_stopped.load(Ordering::Relaxed) { Err(Error::Timeout) } else { Ok(()) }
    }

    /// Counts samples that are read or computed.
    pub fn spend(&self, samples: usize) -> Result<()> {
        add(&self.samples, samples, MAX_SAMPLES)?;
        self.check_deadline()
    }

    /// Counts memory that outlives one step of a query.
    pub fn hold(&self, bytes: usize) -> Result<()> {
        add(&self.bytes, bytes, MAX_BYTES)?;
        self.check_deadline()
    }

    /// Lets `append` add to a list, and holds the memory by which the list grows.
    pub fn grow<Item>(
        &self,
        list: &mut Vec<Item>,
        append: impl FnOnce(&mut Vec<Item>),
    ) -> Result<()> {
        let before = list.capacity();
        append(list);
        self.hold(list.capacity().saturating_sub(before) * size_of::<Item>())
    }

    /// Gives back the memory of a list that was filled through [`grow`](Self::grow).
    pub fn free<Item>(&self, list: Vec<Item>) {
        self.bytes.set(self.bytes.get().saturating_sub(list.capacity() * size_of::<Item>()));
    }
}

fn add(total: &Cell<usize>, amount: usize, limit: usize) -> Result<()> {
    total.set(total.get().saturating_add(amount));
    if total.get() > limit { Err(Error::TooManySamples) } else { Ok(()) }
}
