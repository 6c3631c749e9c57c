//! The memory that git may use for queries, over all sources of this process.
//!
//! Git cannot say in advance what a command needs. A command therefore starts with a small
//! memory limit, and is repeated with the large one if that runs out. A `blame` of a long history pays
//! for both runs, but with the large memory limit every short one would wait behind large work.

use std::path::Path;
use std::process::Command;
use tokio::sync::{AcquireError, Semaphore, SemaphorePermit};

const SHELL: &str = "/bin/sh";

/// A limit on the heap of one process, and the number of processes that may have it at once.
pub(super) struct MemoryLimit {
    mib: u32,
    slots: Semaphore,
}

pub(super) static SMALL: MemoryLimit = MemoryLimit { mib: 32, slots: Semaphore::const_new(4) };
pub(super) static LARGE: MemoryLimit = MemoryLimit { mib: 160, slots: Semaphore::const_new(1) };

/// Mapped packs do not count towards an memory limit, and the stack of each thread does.
pub(super) const SETTINGS: [&str; 4] = [
    "core.packedGitWindowSize=1m",
    "core.packedGitLimit=8m",
    "core.deltaBaseCacheLimit=8m",
    "grep.threads=1",
];

/// A fetch has no memory limit, because a repository that exceeded it could never be queried.
pub(super) const FETCH_SETTINGS: [&str; 7] = [
    "core.bigFileThreshold=16m",
    "core.packedGitWindowSize=8m",
    "core.packedGitLimit=64m",
    "core.deltaBaseCacheLimit=32m",
    "pack.threads=1",
    "pack.windowMemory=32m",
    "pack.deltaCacheSize=16m",
];

impl MemoryLimit {
    /// Waits for a slot, and then for its share of the server's memory.
    pub async fn reserve(&self) -> Result<[SemaphorePermit<'_>; 2], AcquireError> {
        Ok([self.slots.acquire().await?, crate::memory::reserve(self.mib).await?])
    }

    /// A shell that sets the limit and becomes `program`. Rust can set a child's limits only with
    /// unsafe code.
    ///
    /// A message from `ulimit` would pass for git's, so [`warn_unless_limited`] reports its failure
    /// instead.
    pub fn prepare(&self, program: &Path) -> Command {
        let script = format!(r#"ulimit -d {} 2>/dev/null; exec "$0" "$@""#, self.mib * 1_024);
        let mut command = Command::new(SHELL);
        command.arg("-c").arg(script).arg(program);
        command
    }

    /// `reported` is what `ulimit -d` prints. It is lower if the server's own limit is.
    fn is_enforced_by(&self, reported: &str) -> bool {
        reported.trim().parse::<u32>().is_ok_and(|kib| kib <= self.mib * 1_024)
    }

    fn read_limit(&self) -> String {
        let output = self.prepare(Path::new(SHELL)).args(["-c", "ulimit -d"]).output();
        output.map_or_else(
            |error| error.to_string(),
            |output| String::from_utf8_lossy(&output.stdout).trim().to_owned(),
        )
    }
}

/// Only Linux counts all of a process's allocations towards the limit, and macOS does not even
/// accept one so low.
pub(super) fn warn_unless_limited() {
    let limit = SMALL.read_limit();
    if !cfg!(target_os = "linux") || !SMALL.is_enforced_by(&limit) {
        tracing::warn!(
            limit,
            "could not limit git's memory, so a large query can take all of the machine's"
        );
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn the_program_starts_with_the_limit() {
        assert_eq!(SMALL.read_limit(), "32768");
    }

    #[test]
    fn a_limit_that_the_system_rejected_is_noticed() {
        let reports = ["32768", "20000", "unlimited", "1048576", ""];
        let enforced = reports.map(|reported| SMALL.is_enforced_by(reported));
        assert_eq!(enforced, [true, true, false, false, false]);
    }
}
