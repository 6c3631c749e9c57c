//! Recognizes the line with which a program dies, such as `TypeError: x is not a function`.
//!
//! A logger prints the same line below a message that has an error attached. So it is a crash only
//! if the entry above cannot own it, which `split` and `entries` decide.

use crate::input::text::{after, before, starts_with_any};
use evidence::logs::stack_trace::{find_exception, starts_traceback};

/// How command-line programs introduce their last line, besides `Error: `.
const LABELS: &[&str] = &["error: ", "fatal: ", "Fatal: "];
/// What follows `Error: ` in a status report that has no error.
const EMPTY_VALUES: [&str; 8] = ["<nil>", "nil", "null", "none", "<none>", "false", "0", "\"\""];

/// A class with a package does not count, because the JVM and .NET announce a crash in words of
/// their own, and log exceptions at any level.
pub(crate) fn may_report_crash(line: &str) -> bool {
    // Node.js puts an error without frames in brackets.
    let title = line.strip_prefix('[').or_else(|| line.strip_prefix("Uncaught ")).unwrap_or(line);
    if find_exception(title).is_some_and(|class| !class.contains('.'))
        || starts_with_any(line, LABELS)
    {
        let message = after(title, ": ").unwrap_or_default().trim();
        return !EMPTY_VALUES.iter().any(|value| value.eq_ignore_ascii_case(message));
    }
    // Ruby writes `desk.rb:3:in 'book': no lane (RuntimeError)`.
    starts_traceback(line) || line.ends_with(')') && before(line, " ").ends_with(":in")
}

/// Whether a line is the `^` with which Node.js points at the code that threw an uncaught error.
pub(super) fn is_caret(line: &str) -> bool {
    let line = line.trim_ascii();
    !line.is_empty() && line.bytes().all(|byte| byte == b'^')
}
