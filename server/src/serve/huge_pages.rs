//! Keeps the server's heap out of transparent huge pages.
//!
//! The kernel fills a huge page of 2 MiB as soon as the allocator touches one byte of it. The memory
//! of a long-running server would therefore grow although its data does not.

/// Turns huge pages off for this process and the programs that it starts. Only Linux has them.
pub(super) fn disable() {
    #[cfg(target_os = "linux")]
    if let Err(error) = rustix::thread::disable_transparent_huge_pages(true) {
        tracing::warn!(%error, "could not turn off huge pages, so the server may use more memory");
    }
}
