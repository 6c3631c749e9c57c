//! Recognizes the error that a command printed instead of its result.

use super::log::has_time_and_level;
use crate::input::Sample;
use crate::input::text::{after, contains_any, copy_field, starts_with_any};

/// Longer output has a result besides the error.
const MAX_ERROR_LINES: usize = 12;
/// The starts of errors from kubectl, Docker, curl, rpk, psql and the Java launcher.
const ERROR_STARTS: &[&str] = &[
    "Error from server",
    "Unable to connect to the server",
    "The connection to the server ",
    "error: You must be logged in",
    "error: unable to upgrade connection",
    "Error response from daemon",
    "OCI runtime exec failed",
    "curl: (",
    "unable to request metadata",
    "unable to describe ",
    "psql: error",
    "Error: Could not find or load main class",
];
/// Parts of errors from shells, jstack and jcmd.
const ERROR_PARTS: &[&str] =
    &[": command not found", "AttachNotSupportedException", ": Unable to open socket file"];
/// The packages of Kafka's command-line tools.
const KAFKA_TOOLS: &[&str] = &["kafka.admin.", "kafka.tools."];
/// What those tools and kubectl log while they fail.
const CLIENT_LOG: &[&str] = &[
    "AdminClient",
    "kafka.clients.",
    "kafka.common.errors.",
    "kafka.admin.",
    "kafka.tools.",
    "memcache.go:",
];

/// Returns the cause, unless the text is a log that merely contains such an error.
pub(super) fn find(sample: &Sample<'_>) -> Option<String> {
    let cause = find_kafka_error(sample).or_else(|| find_other_error(sample))?;
    let is_log = sample
        .lines()
        .any(|line| !contains_any(line.text, CLIENT_LOG) && has_time_and_level(&line));
    (!is_log).then(|| copy_field(cause))
}

fn find_other_error<'a>(sample: &'a Sample<'_>) -> Option<&'a str> {
    let is_short = sample.contents().nth(MAX_ERROR_LINES).is_none();
    sample.contents().take_while(|_| is_short).find(|line| {
        starts_with_any(line, ERROR_STARTS)
            || contains_any(line, ERROR_PARTS) && !sample.times.has_time(line)
    })
}

fn find_kafka_error<'a>(sample: &'a Sample<'_>) -> Option<&'a str> {
    let reported = sample.contents().find_map(|line| {
        let cause = after(line.strip_prefix("Error while executing ")?, " command")?;
        Some(cause.trim_start_matches([' ', ':'])).filter(|cause| !cause.is_empty())
    });
    // Without standard output, only the exception and the tool's class remain.
    reported.or_else(|| {
        sample
            .contents()
            .find(|line| line.contains("Command") && contains_any(line, KAFKA_TOOLS))?;
        sample.contents().find_map(|line| Some(line.rsplit_once("Exception: ")?.1))
    })
}
