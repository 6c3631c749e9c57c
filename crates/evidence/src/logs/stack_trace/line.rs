//! Says what one line is to a stack trace.

const TRACEBACK_TITLE: &str = "Traceback (most recent call last)";
const GROUP_MARK: &str = "Exception Group ";
/// Lines that join the parts of a trace, and name no exception or frame.
const SEPARATORS: [&str; 3] =
    ["During handling of the above exception", "The above exception was", "--- End of "];
/// Where a frame of Node.js can be, since its function may be any text.
const NODE_PLACES: [&str; 8] =
    ["js:", "jsx:", ".ts:", ".tsx:", "node:", "<anonymous>", " (index ", " (native)"];

/// A variant with text has what follows the line's keyword.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind<'a> {
    /// A frame of the JVM, .NET or Node.js.
    At(&'a str),
    PythonFrame(&'a str),
    /// Stands for frames that are left out, such as `... 3 more`.
    Omission,
    CausedBy(&'a str),
    /// Logback can print the root cause first.
    WrappedBy(&'a str),
    /// .NET lists its exceptions first, and then their frames from the innermost on.
    EndOfInner,
    /// Starts exceptions that are no cause, such as `Suppressed:`.
    Aside,
    /// Reactor puts an exception's own frames after a suppressed one.
    EndOfAside,
    Traceback,
    Goroutine,
    /// Belongs to a trace, but adds nothing to its chain.
    Other,
    Text,
}

impl<'a> Kind<'a> {
    /// Reads only the first line of `text`.
    pub fn of(text: &'a str) -> Self {
        let line = text.trim_start().lines().next().unwrap_or_default().trim_end();
        let strip =
            |keywords: &[&str]| keywords.iter().find_map(|keyword| line.strip_prefix(keyword));
        if let Some(frame) = line.strip_prefix("at ") {
            if is_frame(frame) { Self::At(frame) } else { Self::Text }
        } else if let Some(frame) = line.strip_prefix("File \"") {
            if frame.contains("\", line ") { Self::PythonFrame(frame) } else { Self::Text }
        } else if line.starts_with("... ") {
            let endings = [" more", " omitted", " truncated", " stack trace ..."];
            if endings.iter().any(|end| line.ends_with(end)) { Self::Omission } else { Self::Text }
        } else if strip(&["Suppressed: ", "[errors]: [", "---> (Inner Exception #"]).is_some() {
            Self::Aside
        } else if let Some(title) = strip(&["Caused by: ", "caused by: ", "[cause]: ", "---> "]) {
            Self::CausedBy(title)
        } else if let Some(title) = line.strip_prefix("Wrapped by: ") {
            Self::WrappedBy(title)
        } else if line.starts_with("--- End of inner exception") {
            Self::EndOfInner
        } else if line == "Original Stack Trace:" {
            Self::EndOfAside
        } else if starts_traceback(line) || starts_group_traceback(line) {
            Self::Traceback
        } else if line.starts_with("goroutine ") && line.ends_with("]:") {
            Self::Goroutine
        } else if strip(&SEPARATORS).is_some() || is_foreign_frame(line) {
            Self::Other
        } else {
            Self::Text
        }
    }
}

/// Whether what follows `at` is a frame, and not the rest of a sentence.
fn is_frame(frame: &str) -> bool {
    split_method(frame).is_some() || NODE_PLACES.iter().any(|place| frame.contains(place))
}

/// Splits a frame of the JVM or .NET at the bracket that follows its method without a space.
pub(super) fn split_method(frame: &str) -> Option<(&str, &str)> {
    let (method, rest) = frame.split_once('(')?;
    let is_name = method.starts_with(|first: char| first.is_alphabetic() || "_$<".contains(first));
    if is_name && !method.contains([' ', ':']) { Some((method, rest)) } else { None }
}

/// The frames of PHP, native code and Ruby, whose chains are not read.
fn is_foreign_frame(line: &str) -> bool {
    if let Some(numbered) = line.strip_prefix('#') {
        let place = numbered.trim_start_matches(|digit: char| digit.is_ascii_digit());
        let starts = ["/", "{main}", "[internal", "0x"];
        return place.len() < numbered.len()
            && starts.iter().any(|start| place.trim_start().starts_with(start));
    }
    line.starts_with("from /") && line.contains(":in ") || is_rails_frame(line)
}

/// Whether a line is like `[tag] rack (2.2.8) lib/rack.rb:22:in 'call'`. Tags and gem are optional.
fn is_rails_frame(line: &str) -> bool {
    let frame = line.strip_suffix('\'').and_then(|frame| frame.split_once(":in "));
    let Some((place, method)) = frame else { return false };
    let place =
        place.rsplit_once("] ").filter(|_| line.starts_with('[')).map_or(place, |(_, own)| own);
    let words = place.split_whitespace().count();
    let is_place = words == 1 || words == 3 && place.contains(") ");
    is_place && place.ends_with(|last: char| last.is_ascii_digit()) && !method.contains("': ")
}

/// Whether a line can only be part of a trace, however it is indented.
pub fn is_trace_line(line: &str) -> bool {
    Kind::of(line) != Kind::Text
}

/// Whether a line is the title of a Python traceback.
pub fn starts_traceback(line: &str) -> bool {
    line.starts_with(TRACEBACK_TITLE)
}

fn starts_group_traceback(line: &str) -> bool {
    // Trimming prepares a search, which is too slow for every line of a log.
    line.starts_with(GROUP_MARK) && starts_traceback(line.trim_start_matches(GROUP_MARK))
}

/// The line that names an exception.
#[derive(Clone, Copy, Default)]
pub(super) struct Title<'a> {
    pub class: &'a str,
    pub message: &'a str,
}

impl<'a> Title<'a> {
    /// Reads `Class`, `Class: message`, and `Class [CODE]: message` or `Class (111): message`.
    pub fn parse(text: &'a str) -> Option<Self> {
        let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"._$".contains(byte);
        let (class, rest) = text.split_at_checked(text.bytes().take_while(is_name).count())?;
        // Rejecting frames and sentences here avoids searching for their ends.
        let is_sentence = match rest.as_bytes() {
            [b':', ..] | [b' ', b'[' | b'(', ..] | [] => false,
            [b' ', next, ..] | [next, ..] => next.is_ascii_graphic(),
        };
        if class.is_empty() || is_sentence {
            return None;
        }
        let rest = skip_code(rest.lines().next().unwrap_or_default());
        let message = match rest.trim_end() {
            "" | ":" => "",
            rest => rest.strip_prefix(": ")?,
        };
        let name = class.rsplit('.').next().unwrap_or(class);
        // Python has classes such as `socket.timeout`.
        let is_class =
            name.starts_with(char::is_uppercase) || class.contains('.') && !message.is_empty();
        if is_class { Some(Self { class, message }) } else { None }
    }

    /// Whether the name alone shows that the class is an exception.
    pub fn is_exception(self) -> bool {
        has_exception_suffix(self.class)
            || ["error", "exception", "Exception$"].iter().any(|part| self.class.contains(part))
    }

    /// A word in capitals, such as `ERROR`, is a level or a keyword.
    pub fn is_keyword(self) -> bool {
        !self.class.contains(char::is_lowercase)
    }
}

/// Skips the error code that Node.js and .NET put between the class and its colon.
fn skip_code(rest: &str) -> &str {
    let Some(bracketed) = rest.strip_prefix(" [").or_else(|| rest.strip_prefix(" (")) else {
        return rest;
    };
    match bracketed.split_once([']', ')']) {
        Some((code, after)) if !code.contains(' ') && after.starts_with(':') => after,
        _ => rest,
    }
}

fn has_exception_suffix(class: &str) -> bool {
    ["Exception", "Error", "Throwable"].iter().any(|suffix| class.ends_with(suffix))
}

/// The class that a line starts with, whatever its name. `ERROR: text` gives `ERROR`.
pub fn find_class(line: &str) -> Option<&str> {
    Some(Title::parse(line)?.class)
}

/// Whether a line names an exception, such as `KeyError: 'id'` or `db.errors.Canceled: timeout`.
pub fn is_exception(line: &str) -> bool {
    Title::parse(line).is_some_and(Title::is_exception)
}

/// The class in a line such as `java.io.IOException: closed`, if it ends like that of an exception.
pub fn find_exception(line: &str) -> Option<&str> {
    find_class(line).filter(|class| has_exception_suffix(class))
}

/// What the lines of a log entry so far end with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Progress {
    #[default]
    Outside,
    Frames,
    /// A Python traceback whose exception is still to come.
    Traceback,
    /// A stack of Go, whose functions are not indented.
    Goroutine,
}

impl Progress {
    #[must_use]
    pub fn advance(self, line: &str) -> Self {
        match (self, Kind::of(line)) {
            (_, Kind::Traceback | Kind::PythonFrame(_)) => Self::Traceback,
            (_, Kind::Goroutine) => Self::Goroutine,
            (Self::Traceback, _) if ends_traceback(line) => Self::Frames,
            (Self::Outside, Kind::Text) => Self::Outside,
            (Self::Outside, _) => Self::Frames,
            _ => self,
        }
    }

    /// Whether the line continues the trace, or starts one.
    pub fn expects(self, line: &str) -> bool {
        let is_detail = line.is_empty() || line.starts_with([' ', '\t']);
        is_trace_line(line)
            || match self {
                Self::Outside => false,
                Self::Frames => is_detail,
                Self::Traceback => is_detail || ends_traceback(line),
                Self::Goroutine => {
                    is_detail
                        || find_go_function(line).is_some() && line.ends_with(')')
                        || is_go_source(line)
                        || line.starts_with("created by ")
                }
            }
    }
}

fn ends_traceback(line: &str) -> bool {
    Title::parse(line).is_some_and(|title| !title.is_keyword())
}

/// The function in `main.(*Cart).Total(0x0, 0x3)`. Loggers print it without the arguments.
pub(super) fn find_go_function(line: &str) -> Option<&str> {
    let line = line.trim();
    let function = if line.ends_with(')') { line.rsplit_once('(')?.0 } else { line };
    if function.is_empty() || function.contains(' ') { None } else { Some(function) }
}

/// Whether a line is the place of the function above it, such as `/app/main.go:13 +0x1b`.
pub(super) fn is_go_source(line: &str) -> bool {
    // Few lines pass this test, which is much faster than splitting.
    if !line.contains(".go:") {
        return false;
    }
    let place = line.trim().split(" +0x").next().unwrap_or_default();
    let file = place.trim_end_matches(|digit: char| digit.is_ascii_digit());
    file.len() < place.len() && !file.contains(": ") && file.ends_with(".go:")
}
