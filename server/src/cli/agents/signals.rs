//! Turns the signals that would end this process into a request to stop.

use futures::future::select_all;
use std::io;
use std::sync::{Arc, OnceLock};
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Shells report an end by signal N as this plus N.
const EXIT_SIGNAL_BASE: i32 = 128;

/// The first signal that arrived. Later ones are ignored, so that the revocations finish.
pub(super) struct Interruption(Arc<OnceLock<SignalKind>>);

impl Interruption {
    /// Cancels `stop` on Ctrl+C, Ctrl+\ or SIGTERM, and on SIGHUP unless that is ignored.
    pub fn listen(stop: CancellationToken) -> io::Result<Self> {
        let mut kinds = vec![SignalKind::interrupt(), SignalKind::quit(), SignalKind::terminate()];
        // Listening would undo `nohup`.
        if !is_ignored(SignalKind::hangup()) {
            kinds.push(SignalKind::hangup());
        }
        let mut arrivals = Vec::new();
        for kind in kinds {
            let mut listener = signal(kind)?;
            arrivals.push(Box::pin(async move {
                listener.recv().await;
                kind
            }));
        }
        let first = Arc::new(OnceLock::new());
        let interruption = Self(first.clone());
        tokio::spawn(async move {
            let (kind, ..) = select_all(arrivals).await;
            first.get_or_init(|| kind);
            stop.cancel();
        });
        Ok(interruption)
    }

    pub(crate) fn exit_code(&self) -> Option<u8> {
        u8::try_from(EXIT_SIGNAL_BASE + self.0.get()?.as_raw_value()).ok()
    }
}

/// Whether this process ignores the signal. Only Linux tells that without unsafe code, in a mask
/// whose lowest bit is signal 1.
fn is_ignored(kind: SignalKind) -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|digits| u128::from_str_radix(digits.trim(), 16).ok());
    mask.is_some_and(|mask| mask & (1 << (kind.as_raw_value() - 1)) != 0)
}
