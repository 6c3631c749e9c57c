//! Stack traces, reduced to class and method names so that all formats compare equal.

use crate::input::text::{contains_any, starts_with_any, truncate};
use serde::{Serialize, Serializer};
use std::collections::BTreeSet;
use std::sync::Arc;

const MAX_FRAME_BYTES: usize = 500;
/// Deeper frames of a runaway recursion are dropped.
const MAX_STACK_BYTES: usize = 256 * 1024;

/// One frame per line, innermost first. Threads with the same stack share it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Stack(pub(super) Arc<str>);

impl Stack {
    pub fn frames(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.0.split_terminator('\n')
    }

    /// The innermost frame outside the JDK and locking helpers, or else the innermost of all.
    pub(crate) fn find_application_frame(&self) -> Option<&str> {
        self.frames().find(|frame| is_application_frame(frame)).or(self.frames().next())
    }

    /// The frames above the application's, which show the library call that a thread is in.
    pub(super) fn library_frames(&self) -> impl Iterator<Item = &str> {
        self.frames().take_while(|frame| is_library_frame(frame))
    }

    /// Identifies a shared stack without comparing its frames.
    pub(super) fn address(&self) -> usize {
        self.0.as_ptr().addr()
    }
}

impl Serialize for Stack {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.frames())
    }
}

/// Whether a thread with this innermost frame has suspended itself.
pub(super) fn is_wait_frame(frame: &str) -> bool {
    is_library_frame(frame)
        && contains_any(frame, &[".park", "Object.wait", "Thread.sleep", "Continuation.yield"])
}

pub(super) fn is_library_frame(frame: &str) -> bool {
    starts_with_any(frame, &["java.", "jdk.", "sun.", "scala.", "kotlin."])
}

pub(in crate::files::readers) fn is_application_frame(frame: &str) -> bool {
    !is_library_frame(frame)
        && !contains_any(frame, &[".inLock", ".inReadLock", ".inWriteLock", ".withLock"])
}

/// Drops the package: `kafka.log.UnifiedLog.append` becomes `UnifiedLog.append`.
pub(crate) fn shorten_frame(frame: &str) -> &str {
    frame.rmatch_indices('.').nth(1).and_then(|(dot, _)| frame.get(dot + 1..)).unwrap_or(frame)
}

/// A stack that is being read. Both texts have one line per frame.
#[derive(Default)]
pub(in crate::files::readers) struct Frames {
    pub names: String,
    /// Such as `B.java:7`. A line is empty for the JDK, and where the dump states none.
    pub sources: String,
}

impl Frames {
    /// Appends a printed frame such as `app//a.B.run(B.java:7)` as `a.B.run`.
    pub fn push(&mut self, printed: &str) {
        let (name, source) = printed.split_once('(').unwrap_or((printed, ""));
        let name = truncate(name.trim_ascii(), MAX_FRAME_BYTES);
        // Generated lambda classes have a different name in each process, and some formats hide them.
        if name.contains("$$Lambda") || self.names.len() > MAX_STACK_BYTES {
            return;
        }
        let name = strip_module(name);
        // So do other hidden classes, whose name ends in an address.
        if name.starts_with("0x") {
            return;
        }
        self.names.push_str(name);
        self.names.push('\n');
        if !is_library_frame(name) && self.sources.len() <= MAX_STACK_BYTES {
            let source = source.split(['(', ')', '\n']).next().filter(|it| it.contains(':'));
            self.sources.push_str(truncate(source.map_or("", strip_module), MAX_FRAME_BYTES));
        }
        self.sources.push('\n');
    }

    pub fn clear(&mut self) {
        self.names.clear();
        self.sources.clear();
    }
}

fn strip_module(text: &str) -> &str {
    let start = memchr::memrchr(b'/', text.as_bytes()).map_or(0, |slash| slash + 1);
    text.get(start..).unwrap_or(text)
}

/// Turns `com.shop.Cart.add` and `Cart.java:7` into `com/shop/Cart.java:7`.
pub(in crate::files::readers) fn locate_frame(frame: &str, source: &str) -> Option<String> {
    let package = frame.strip_suffix(shorten_frame(frame))?.replace('.', "/");
    (!source.is_empty()).then(|| package + source)
}

/// Finds the names of the form `Class.method` in prose.
pub(super) fn find_frame_names(text: &str) -> BTreeSet<&str> {
    let words = text.split(|ch: char| !ch.is_alphanumeric() && !matches!(ch, '.' | '$' | '_'));
    let is_frame = |name: &&str| {
        name.split_once('.').is_some_and(|(class, method)| {
            class.len() > 1
                && class.starts_with(char::is_uppercase)
                && method.starts_with(|ch: char| ch.is_lowercase() || ch == '$')
                && !matches!(method, "java" | "scala" | "kt" | "js")
        })
    };
    words.map(|word| shorten_frame(word.trim_matches('.'))).filter(is_frame).collect()
}
