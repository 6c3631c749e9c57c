//! Raises the limit on open files, since every live page holds a connection.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Used when there is no hard limit, because some systems refuse an unlimited soft limit.
const FALLBACK: u64 = 65_536;

/// Raises the soft limit, which is often 1,024, to the hard limit.
pub(super) fn raise() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = maximum.unwrap_or(FALLBACK);
    if let Some(limit) = current.filter(|&limit| limit < wanted)
        && let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum })
    {
        tracing::warn!(%error, limit, "could not raise the limit on open files");
    }
}
