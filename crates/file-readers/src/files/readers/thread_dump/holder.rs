//! What the holder of a lock is doing.

use super::borrowers::find_borrow_frame;
use super::stack::{is_application_frame, is_wait_frame};
use super::{ContendedLock, shorten_frame};
use crate::input::text::contains_any;

/// Parts of frames, and the work that they stand for. The first match wins.
const WORK: &[(&[&str], &str)] = &[
    (&["Inflater.", "ecompress", "ncompress"], "decompressing data"),
    (&["Deflater.", "Compressor.", ".compress", "_compress", "rawCompress"], "compressing data"),
    (&["FileDescriptor.sync", ".force0", "Impl.force", "Buffer.force"], "flushing a file to disk"),
    (
        &[
            "SocketImpl",
            "SocketChannel",
            "SocketInputStream",
            "SocketOutputStream",
            "sun.nio.ch.Net.",
        ],
        "using a network connection",
    ),
    (&["InetAddress"], "looking up a host name"),
    (
        &["FileChannel", "FileInputStream", "FileOutputStream", "RandomAccessFile", "sun.nio.fs."],
        "using a file",
    ),
    (&["java.util.regex."], "matching a regular expression"),
    (&["Thread.sleep"], "sleeping"),
    (&["Lock.lock", "Lock.tryLock"], "waiting for another lock"),
];

impl ContendedLock {
    /// Completes "the holder is". `None` if that would only repeat `owner_frame`.
    pub(super) fn describe_holder(&self) -> Option<String> {
        let frames = || self.owner_stack.iter().map(String::as_str);
        let top = frames().next()?;
        if let Some(frame) = find_borrow_frame(frames()) {
            return Some(format!("waiting for a pool in {}", shorten_frame(frame)));
        }
        let caller = frames().find(|frame| is_application_frame(frame)).unwrap_or(top);
        // Only the innermost call counts, with the JDK frames that lead to it.
        let inner = || frames().take_while(|frame| !is_application_frame(frame)).chain([top]);
        let work = WORK.iter().find(|(parts, _)| inner().any(|frame| contains_any(frame, parts)));
        let work = work.map(|(_, work)| *work).or(is_wait_frame(top).then_some("waiting"));
        let place = shorten_frame(caller);
        match work {
            Some(work) => Some(format!("{work} in {place}")),
            None => (Some(caller) != self.owner_frame.as_deref()).then(|| format!("in {place}")),
        }
    }
}
