//! One frame of a trace.

use super::line::split_method;
use super::location::find_frame;
use std::ops::Range;

/// The methods with which a filter or an interceptor hands a request on.
const HANDOVERS: [&str; 2] = [".doFilter", ".proceed"];
/// What Node.js and Python call a function without a name.
const UNNAMED: [&str; 3] = ["<anonymous>", "<module>", "<lambda>"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Runtime {
    /// The JVM and .NET, whose methods are named with their package.
    Managed,
    Node,
    Python,
    Go,
}

pub(super) struct Call<'a> {
    pub runtime: Runtime,
    /// Empty if Node.js prints none.
    pub function: &'a str,
    /// The text that has the file and line.
    pub source: &'a str,
    /// The bytes of the frame's lines within the trace.
    pub span: Range<usize>,
    /// Whether the frame only handed a request on, and so says nothing about the failure.
    pub is_relay: bool,
}

impl<'a> Call<'a> {
    pub fn new(runtime: Runtime, function: &'a str, source: &'a str, span: Range<usize>) -> Self {
        Self { runtime, function, source, span, is_relay: false }
    }

    /// Reads what follows `at`. `callee` is the frame above it.
    pub(crate) fn parse_at(frame: &'a str, span: Range<usize>, callee: Option<&Self>) -> Self {
        let Some((method, _)) = split_method(frame) else {
            let named = frame.trim_start_matches("async ").trim_start_matches("new ");
            let function = named.split_once(" (").map_or("", |(function, _)| function);
            // An alias follows the name, as in `Object.save [as handler]`.
            let function = function.split(' ').next().unwrap_or(function);
            return Self::new(Runtime::Node, function, frame, span);
        };
        // A class loader and a module come first, as in `app//` and `java.base/`. A generated class
        // may end in `/0x` and its address.
        let method = method.split("/0x").next().unwrap_or(method);
        let function = method.rsplit('/').next().unwrap_or(method);
        let is_relay = callee.is_some_and(|callee| {
            HANDOVERS.iter().any(|handover| callee.function.ends_with(handover))
        });
        Self { is_relay, ..Self::new(Runtime::Managed, function, frame, span) }
    }

    /// Reads what follows `File "`.
    pub(crate) fn parse_python(frame: &'a str, span: Range<usize>) -> Self {
        let function = frame.rsplit_once(", in ").map_or("", |(_, function)| function);
        Self::new(Runtime::Python, function, frame, span)
    }

    /// A part of the frame that is the same in every release and process.
    pub fn name(&self) -> &'a str {
        if self.function.is_empty() || UNNAMED.iter().any(|mark| self.function.contains(mark)) {
            let place = find_frame(self.source).and_then(|frame| self.source.get(frame.span));
            let file = place.and_then(|place| place.rsplit(['/', '\\']).next()).unwrap_or_default();
            return file.split([':', '"']).next().unwrap_or(file);
        }
        // Go starts with the import path. The JVM's generated classes continue after `$$`.
        let function = self.function.rsplit('/').next().unwrap_or(self.function);
        function.split("$$").next().unwrap_or(function)
    }
}
