//! Words a log pattern as a sentence of its service's row.
//!
//! An error is named by its root exception, since the message around it is often a framework's:
//! `New error SocketTimeoutException: Read timed out, in Prices.load`. Only the message is ever cut.
//! Without an exception, one of the pattern's lines is quoted. Its secrets are already masked.

use crate::changes::find::trend::has_ended_early;
use evidence::logs::stack_trace::describe_briefly;
use evidence::time::Window;
use file_readers::input::text::shorten_quotation;
use file_readers::logs::header::Header;
use file_readers::logs::patterns::strip_code;
use log_explorer::RECORD_MARK;
use service_types::changes::{PatternLead, Sentence};
use service_types::explore::{Change, PatternRow, Severity};

const GAP: &str = "[…]";
/// Fewer words would not say what the line is about.
const MIN_SHARED_WORDS: usize = 3;

pub fn describe(lead: &PatternLead, scanned: Window) -> Sentence {
    let pattern = &lead.pattern;
    let noun = match pattern.severity {
        Severity::Error => "error",
        Severity::Warn => "warning",
        Severity::Info | Severity::Other => "log line",
    };
    let count = pattern.current.format_count();
    let lines = format!("{count} line{}", if pattern.current.count == 1 { "" } else { "s" });
    let with_history = |lines: &str| match pattern.describe_history() {
        Some(history) => format!("{lines}, {history}"),
        None => lines.to_owned(),
    };
    let before = pattern.baseline.format_count();
    let compared = format!("{lines} (baseline: {before})");
    let (start, detail) = match (pattern.change, pattern.current.last) {
        (Some(Change::Gone), _) => {
            ("No longer logs".to_owned(), format!("{before} in the baseline"))
        }
        (Some(Change::PossiblyGone), _) => ("May no longer log".to_owned(), compared),
        (Some(Change::Shrunk), Some(last)) if has_ended_early(pattern) => {
            ("No longer logs".to_owned(), format!("last at {}", scanned.format_time(last)))
        }
        (Some(Change::Shrunk), _) => (format!("Less frequent {noun}"), compared),
        (Some(Change::PossiblyNew), _) => (format!("Possibly new {noun}"), lines),
        _ if pattern.has_returned() => (format!("Returning {noun}"), with_history(&lines)),
        _ if pattern.baseline.count == 0 => (format!("New {noun}"), with_history(&lines)),
        _ => (format!("Spike in {noun}s:"), compared),
    };
    let name = name_pattern(pattern);
    let place = if pattern.frame.is_empty() {
        String::new()
    } else {
        format!(", in {}", name_frame(&pattern.frame))
    };
    let mut sentence = Sentence {
        text: match pattern.example.lines().nth(1).filter(|line| line.starts_with(RECORD_MARK)) {
            Some(record) => format!(
                "{} {}: {name}{place}",
                start.trim_end_matches(':'),
                shorten_quotation(record)
            ),
            None => format!("{start} {name}{place}"),
        },
        emphasis: name,
        detail,
        ..Sentence::default()
    };
    sentence.key.clone_from(&lead.key);
    sentence.citation = Some(lead.evidence.to_string());
    sentence
}

/// The root exception with its own message, or else with the line's.
pub(in crate::changes) fn name_pattern(
    PatternRow { exception, example, template, .. }: &PatternRow,
) -> String {
    if exception.is_empty() {
        // The code that sets the pattern apart may be in a field of the line.
        let code = template.strip_prefix(strip_code(template)).unwrap_or_default();
        return format!("“{}”{code}", shorten_message(&strip_header(example, template), template));
    }
    let title = format!("{exception}: ");
    let message = match example.lines().rev().find_map(|line| line.rsplit_once(&title)) {
        Some((_, own)) => own.to_owned(),
        None => strip_header(example.lines().next().unwrap_or_default(), template),
    };
    let message = shorten_quotation(message.trim().trim_end_matches('.'));
    // JavaScript's plain class would only repeat the word before it.
    if exception == "Error" {
        return format!("“{message}”");
    }
    format!("{}: {message}", describe_briefly(exception, ""))
}

/// The message on one line, without the time and level before it. A line that begins as its template
/// does has no header, even if it holds a time, as a statement may.
fn strip_header(line: &str, template: &str) -> String {
    let has_header = line.split_whitespace().next() != template.split_whitespace().next();
    let start = if has_header { Header::parse(line).length } else { 0 };
    line.get(start..).unwrap_or(line).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A long message first loses the words that vary among the pattern's lines, which say the least.
fn shorten_message(message: &str, template: &str) -> String {
    let shortened = shorten_quotation(message);
    let is_shared = |word: &&str| template.split_whitespace().any(|other| other == *word);
    if shortened == message || message.split(' ').filter(is_shared).count() < MIN_SHARED_WORDS {
        return shortened;
    }
    let shared =
        join_words(message.split(' ').map(|word| if is_shared(&word) { word } else { GAP }));
    join_words(shorten_quotation(&shared).split(' '))
}

/// Gaps that touch become one.
fn join_words<'a>(words: impl Iterator<Item = &'a str>) -> String {
    let mut words: Vec<&str> = words.collect();
    words.dedup_by(|one, other| *one == GAP && *other == GAP);
    words.join(" ")
}

/// The frame's name without its package. A JVM lambda such as `lambda$load$0` is shown as its
/// method, `load`.
fn name_frame(frame: &str) -> String {
    let brief = describe_briefly("", frame);
    match brief.split_once("lambda$") {
        Some((class, lambda)) => format!("{class}{}", lambda.split('$').next().unwrap_or(lambda)),
        None => brief,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::find::trend::{clear_cut_trend, has_stopped};
    use evidence::time::Micros;
    use ledger::id::EvidenceId;
    use service_types::changes::Windows;
    use service_types::explore::Tally;

    fn describe(lead: &PatternLead) -> Sentence {
        super::describe(lead, Window::default())
    }

    fn lead(pattern: PatternRow) -> PatternLead {
        PatternLead { key: String::new(), evidence: EvidenceId(1), pattern }
    }

    fn tally(count: u64, first: i64, last: i64) -> Tally {
        let [first, last] = [first, last].map(|secs| Some(Micros::from_secs(secs)));
        Tally { count, is_estimate: false, first, last }
    }

    #[test]
    fn an_error_is_named_by_its_root_exception_and_frame() {
        let template = "Servlet threw an exception ".repeat(20);
        let sentence = describe(&lead(PatternRow {
            example: format!("{template}\njava.net.SocketTimeoutException: Read timed out"),
            template,
            severity: Severity::Error,
            exception: "java.net.SocketTimeoutException".to_owned(),
            frame: "com.example.Prices.lambda$load$0".to_owned(),
            current: tally(35, 0, 9),
            change: Some(Change::New),
            ..PatternRow::default()
        }));
        assert_eq!(
            sentence.text,
            "New error SocketTimeoutException: Read timed out, in Prices.load"
        );
        assert_eq!(sentence.detail, "35 lines, earlier days not searched");
    }

    #[test]
    fn only_a_steady_line_stops() {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 300) };
        let windows = Windows { baseline: window(0), incident: window(600) };
        let ended = |baseline| {
            lead(PatternRow {
                template: "Sent <*> for <*>".to_owned(),
                example: "2026-09-10 13:10:00,120 INFO Sent 4 for db-2".to_owned(),
                baseline,
                current: tally(4, 600, 603),
                trend: vec![4, 0, 0, 0],
                change: Some(Change::Shrunk),
                ..PatternRow::default()
            })
        };
        let steady = ended(tally(400, 1, 299));
        assert!(has_stopped(&steady, windows));
        assert_eq!(describe(&steady).text, "No longer logs “Sent 4 for db-2”");
        assert_eq!(describe(&steady).detail, "last at 00:10:03");
        assert!(!has_stopped(&ended(tally(400, 10, 30)), windows));
    }

    #[test]
    fn a_line_that_ends_with_all_others_has_not_stopped() {
        let describe_with_end = |data_end_secs| {
            let mut pattern = PatternRow {
                example: "Sent".to_owned(),
                baseline: tally(400, 1, 299),
                current: tally(30, 600, 700),
                trend: vec![20, 10, 0, 0],
                change: Some(Change::Shrunk),
                ..PatternRow::default()
            };
            let [start, data_end] = [600, data_end_secs].map(Micros::from_secs);
            clear_cut_trend(&mut pattern, start, Some(data_end));
            describe(&lead(pattern)).text
        };
        assert_eq!(describe_with_end(701), "Less frequent log line “Sent”");
        assert_eq!(describe_with_end(899), "No longer logs “Sent”");
    }

    #[test]
    fn a_plain_message_is_quoted_with_its_start_and_its_end() {
        let sentence = describe(&lead(PatternRow {
            example: format!("Call failed: {} pool is empty", "é".repeat(199)),
            severity: Severity::Warn,
            baseline: tally(2, 0, 9),
            change: Some(Change::Grown),
            ..PatternRow::default()
        }));
        assert_eq!(sentence.text, "Spike in warnings: “Call failed: […] pool is empty”");
    }

    #[test]
    fn a_long_line_keeps_the_words_that_its_pattern_shares() {
        let path = "/rooms".repeat(30);
        let name = name_pattern(&PatternRow {
            template: "Served <*> 429 PUT <*>".to_owned(),
            example: format!("Served web-1 0/0/5 429 PUT {path} HTTP/1.1"),
            ..PatternRow::default()
        });
        assert_eq!(name, "“Served […] 429 PUT […]”");
    }

    #[test]
    fn a_message_is_cut_only_if_it_is_long_and_resumes_at_a_clause() {
        let quote = |example: &str| {
            name_pattern(&PatternRow { example: example.to_owned(), ..PatternRow::default() })
        };
        let reason = "the certificate of the peer has expired";
        let short = format!("Upload failed: {} in 3): {reason}", "x".repeat(60));
        assert_eq!(quote(&short), format!("“{short}”"));
        let long = format!("Upload failed: {} in 3): {reason}", "x".repeat(160));
        assert_eq!(quote(&long), format!("“Upload failed: […] {reason}”"));
        let dense = format!("Completed request:{}", "x".repeat(200));
        assert_eq!(quote(&dense), format!("“Completed request:{} […]”", "x".repeat(82)));
    }
}
