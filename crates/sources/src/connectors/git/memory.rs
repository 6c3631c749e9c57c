//! The memory that git may use for queries, over all sources of this process.
//!
//! Git cannot say in advance what a command needs. A command therefore starts with a small
//! allowance, and is repeated with the large one if that runs out.

use tokio::sync::{AcquireError, Semaphore, SemaphorePermit};

/// A limit on the heap of one process, and the number of processes that may have it at once.
pub(super) struct Allowance {
    mib: u32,
    slots: Semaphore,
}

pub(super) static SMALL: Allowance = Allowance { mib: 32, slots: Semaphore::const_new(4) };
pub(super) static LARGE: Allowance = Allowance { mib: 160, slots: Semaphore::const_new(1) };

/// Mapped packs do not count towards an allowance, and the stack of each thread does.
pub(super) const SETTINGS: [&str; 4] = [
    "core.packedGitWindowSize=1m",
    "core.packedGitLimit=8m",
    "core.deltaBaseCacheLimit=8m",
    "grep.threads=1",
];

/// A fetch has no allowance, because a repository that exceeded it could never be queried.
pub(super) const FETCH_SETTINGS: [&str; 7] = [
    "core.bigFileThreshold=16m",
    "core.packedGitWindowSize=8m",
    "core.packedGitLimit=64m",
    "core.deltaBaseCacheLimit=32m",
    "pack.threads=1",
    "pack.windowMemory=32m",
    "pack.deltaCacheSize=16m",
];

impl Allowance {
    /// Waits for a slot, and then for its share of the server's memory.
    pub async fn reserve(&self) -> Result<[SemaphorePermit<'_>; 2], AcquireError> {
        Ok([self.slots.acquire().await?, crate::memory::reserve(self.mib).await?])
    }

    /// A shell script that sets the limit and becomes the program in its arguments. `ulimit` fails
    /// if the server's own limit is lower, which then applies.
    pub fn format_script(&self) -> String {
        format!(r#"ulimit -d {} 2>/dev/null; exec "$0" "$@""#, self.mib * 1_024)
    }
}

/// Whether git, zlib or a regular expression library has reported a failed allocation.
pub(super) fn is_exhausted(message: &str) -> bool {
    const STARTS: [&str; 2] = ["fatal: out of memory", "error: out of memory"];
    const PARTS: [&str; 5] = [
        ": out of memory",
        ": cannot allocate memory",
        ": memory exhausted",
        ": no more memory",
        "failed to allocate heap memory",
    ];
    message.to_lowercase().lines().any(|line| {
        // An error about a pattern quotes it.
        let unquoted = line.rsplit('\'').next().unwrap_or(line);
        STARTS.iter().any(|start| line.starts_with(start))
            || PARTS.iter().any(|part| unquoted.contains(part))
    })
}
