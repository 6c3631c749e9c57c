//! Reads the stack traces of the JVM, .NET, Node.js, Python and Go.
//!
//! 1. `line` says what one line is. That is enough to tell where a trace ends.
//! 2. `chain` puts the exceptions in one order, from the outermost to the root cause. Suppressed
//!    exceptions, and the members of a group of several, are no causes.
//! 3. `owner` tells the application's frames from those of libraries.
//!
//! The frame that is reported is the root cause's innermost one in the application. If it has none,
//! the exception that wraps it is asked, and so on. A library's frame is no substitute.
//!
//! ```
//! let trace = "java.lang.IllegalStateException: no total
//!     at com.shop.Cart.total(Cart.java:9)
//! Caused by: java.lang.NumberFormatException: 12x
//!     at java.lang.Integer.parseInt(Integer.java:668)
//!     at com.shop.Price.parse(Price.java:5)
//!     ... 1 more";
//! let cause = evidence::logs::stack_trace::find_root_cause(trace).unwrap();
//! assert_eq!(
//!     cause.to_string(),
//!     "java.lang.NumberFormatException at com.shop.Price.parse (Price.java:5): 12x"
//! );
//! ```

mod call;
mod chain;
mod fold;
mod line;
pub(crate) mod location;
mod owner;

pub use fold::{Section, fold_library_frames};
pub use line::{
    Progress, find_class, find_exception, is_exception, is_trace_line, starts_traceback,
};

use chain::Chain;
use owner::{Owner, Owners};
use std::fmt;

/// The exception that began a chain, and where the application met it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RootCause<'a> {
    /// The class, or Go's `panic`. Empty if the trace has only frames.
    pub exception: &'a str,
    /// The first line of the exception's message.
    pub message: &'a str,
    /// The class of the outermost exception. Empty if that is the root cause itself.
    pub wrapper: &'a str,
    /// The application's function, or the file of one without a name. It has no line number or
    /// folder, since releases change those. Empty if no frame is known to be the application's.
    pub frame: &'a str,
    /// The line of the trace that has the frame's file.
    source: &'a str,
}

/// `None` if the text names neither an exception nor a frame of the application.
pub fn find_root_cause(text: &str) -> Option<RootCause<'_>> {
    let chain = Chain::read(text);
    let (root, wrappers) = chain.exceptions.split_last()?;
    let owners = Owners::new(&chain);
    let mut calls = chain.exceptions.iter().rev().flat_map(|exception| &exception.calls);
    let call = calls.find(|call| !call.is_relay && owners.judge(call) == Owner::Application);
    if root.title.class.is_empty() && call.is_none() {
        return None;
    }
    Some(RootCause {
        exception: root.title.class,
        message: root.title.message,
        wrapper: wrappers.first().map_or("", |outermost| outermost.title.class),
        frame: call.map_or("", call::Call::name),
        source: call.map_or("", |call| call.source),
    })
}

/// The message comes last, so that shortening the text keeps the exception and the frame.
impl fmt::Display for RootCause<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut place = self.frame.to_owned();
        if let Some(source) = location::find_frame(self.source) {
            let file = source.path.rsplit('/').next().unwrap_or_default();
            place = if file == self.frame {
                format!("{file}:{}", source.line)
            } else {
                format!("{place} ({file}:{})", source.line)
            };
        }
        formatter.write_str(&describe(self.exception, &place))?;
        if !self.message.is_empty() {
            write!(formatter, ": {}", self.message)?;
        }
        Ok(())
    }
}

/// Joins an exception and its frame, either of which may be empty.
pub fn describe(exception: &str, frame: &str) -> String {
    if exception.is_empty() || frame.is_empty() {
        return [exception, frame].concat();
    }
    format!("{exception} at {frame}")
}

/// Like [`describe`], without packages: `IOException at Cart.total`.
pub fn describe_briefly(exception: &str, frame: &str) -> String {
    let class = exception.rsplit('.').next().unwrap_or(exception);
    let start = frame.rmatch_indices('.').nth(1).map_or(0, |(dot, _)| dot + 1);
    describe(class, frame.get(start..).unwrap_or(frame))
}
