//! Finds what a log entry says went wrong, for its row and its pattern.
//!
//! That is usually the first line of the message. The message and the fields themselves never
//! change, since they are searched, cited and exported.
//!
//! ```
//! use evidence::logs::headline::summarize;
//!
//! let fields = [("rpc.error".to_owned(), "disk full".to_owned())];
//! assert_eq!(summarize("finished call", &fields).unwrap(), "finished call — disk full");
//! ```

/// Stands between a message and what a field adds to it.
pub const DETAIL_MARK: &str = "—";
/// How the names of error fields end in zap, slog, logrus, zerolog, pino, ECS and OpenTelemetry.
const ERROR_FIELDS: [&str; 8] = [
    "error",
    "err",
    "Error",
    "error.message",
    "err.message",
    "exception.message",
    "error_message",
    "errorMessage",
];
const STATEMENT_FIELDS: [&str; 4] = ["sql", "statement", "query", "query.text"];
/// What loggers write for a call that had no error, or as a mere flag.
const EMPTY_ERRORS: [&str; 8] =
    ["true", "false", "null", "nil", "<nil>", "None", "none", "undefined"];
/// An entry of the slow log of MySQL or MariaDB has comments with its figures, and then the statement.
const SLOW_QUERY_STARTS: [&str; 3] = ["# Time: ", "# User@Host: ", "# Query_time: "];

/// An error or a statement that is in a field of its own.
#[derive(Clone, Copy, Debug)]
pub struct Detail<'a> {
    pub field: &'a str,
    pub text: &'a str,
}

/// The text of an entry's row. Returns `None` if the message starts with what matters.
pub fn summarize(message: &str, fields: &[(String, String)]) -> Option<String> {
    let subject = find_subject(message);
    match find_detail(message, fields) {
        Some(detail) => Some(join(subject, detail.text)),
        None => (!message.trim_start().starts_with(subject)).then(|| subject.to_owned()),
    }
}

pub fn join(subject: &str, detail: &str) -> String {
    if subject.is_empty() { detail.to_owned() } else { format!("{subject} {DETAIL_MARK} {detail}") }
}

/// The statement of a slow query, or else the first line that has more than a request's ID.
pub fn find_subject(message: &str) -> &str {
    let message = message.trim_start();
    let Some((first, _)) = message.split_once('\n') else { return message };
    // PostgreSQL starts a slow statement on the line of its duration.
    if first.starts_with("duration: ") {
        return message;
    }
    find_statement(message)
        .or_else(|| message.lines().find(|line| has_words(line)))
        .unwrap_or(first)
}

/// A tag in brackets is no word, and neither is a hexadecimal ID.
fn has_words(line: &str) -> bool {
    let is_id = |word: &str| {
        word.contains(|letter: char| letter.is_ascii_digit())
            && word.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-')
    };
    line.split_whitespace()
        .any(|word| !(word.starts_with('[') && word.ends_with(']') || is_id(word)))
}

/// Whether the text starts like an entry of the slow log of MySQL or MariaDB.
pub fn is_slow_query(text: &str) -> bool {
    text.starts_with('#') && SLOW_QUERY_STARTS.iter().any(|start| text.starts_with(start))
}

/// Whether the server has written this line above the statement of a slow query.
pub fn precedes_statement(line: &str) -> bool {
    line.starts_with('#') && !line.starts_with("# administrator command")
        || line.starts_with("use ")
        || line.starts_with("SET ") && line.contains("timestamp=")
}

/// All lines of the statement. A server that restarts writes its banner below them.
fn find_statement(message: &str) -> Option<&str> {
    if !is_slow_query(message) {
        return None;
    }
    let mut rest = message;
    loop {
        let (line, below) = rest.split_once('\n').unwrap_or((rest, ""));
        if !precedes_statement(line) {
            return rest.split_inclusive(";\n").next().map(str::trim);
        }
        rest = below;
    }
}

/// The entry's error, or the statement that it calls slow, unless the message already has it.
pub fn find_detail<'a>(message: &str, fields: &'a [(String, String)]) -> Option<Detail<'a>> {
    let find = |names: &[&str]| {
        fields.iter().find(|(name, value)| {
            ends_with_name(name, names)
                && value.contains(char::is_alphabetic)
                && !EMPTY_ERRORS.contains(&value.as_str())
        })
    };
    let detail = if let Some((field, error)) = find(&ERROR_FIELDS) {
        Detail { field, text: strip_grpc_status(error.trim().lines().next()?) }
    } else {
        let (field, statement) = find(&STATEMENT_FIELDS)?;
        let is_slow = ["slow", "Slow", "SLOW"].iter().any(|word| message.contains(word));
        is_slow.then_some(Detail { field, text: statement.trim() })?
    };
    let subject = find_subject(message);
    // A pair in the message may differ from its value by escapes.
    let key = detail.field.rsplit('.').next()?;
    let has_pair = subject.split("=\"").any(|start| start.ends_with(key) && start != subject);
    (!has_pair && !subject.contains(detail.text)).then_some(detail)
}

/// gRPC for Go writes `rpc error: code = Internal desc = TEXT`, which would fill half of a row.
fn strip_grpc_status(error: &str) -> &str {
    let status = error.strip_prefix("rpc error: code = ");
    status.and_then(|status| status.split_once(" desc = ")).map_or(error, |(_, text)| text)
}

/// Whether [`find_detail`] may read the field.
pub fn is_detail_field(field: &str) -> bool {
    ends_with_name(field, &ERROR_FIELDS) || ends_with_name(field, &STATEMENT_FIELDS)
}

/// Whether the last parts of a dotted name are one of `names`.
pub fn ends_with_name(field: &str, names: &[&str]) -> bool {
    let mut starts = names.iter().filter_map(|name| field.strip_suffix(name));
    starts.any(|start| start.is_empty() || start.ends_with('.'))
}
