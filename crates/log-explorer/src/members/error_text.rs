//! Finds what a log line says went wrong, where its message does not.
//!
//! For example, the message `finished call` has the field `rpc.error` with `disk full`.

use evidence::logs::headline::find_detail;
use evidence::logs::stack_trace::find_root_cause;
use evidence::telemetry::{FieldRole, Roles};
use file_readers::input::text::after;
use file_readers::logs::record;
use service_types::explore::LogLine;

/// The words with which a Kafka client begins to name a record that it cannot read.
pub const RECORD_MARK: &str = "for partition ";

#[derive(Clone, Debug)]
pub(super) struct ErrorText {
    /// The source's field that has the text.
    pub field: String,
    pub text: String,
    /// Whether it is the message of the root exception of a stack trace.
    pub is_exception: bool,
}

impl ErrorText {
    pub(crate) fn of_exception(line: &LogLine, roles: &Roles) -> Option<Self> {
        let trace = record::find(line, roles, FieldRole::StackTrace);
        let cause = find_root_cause(trace.map_or(&line.message, |(_, trace)| trace))?;
        let field = trace.map(|(name, _)| name).or_else(|| record::find_message_field(line, roles));
        Some(Self { is_exception: true, ..Self::new(line, field?, cause.message)? })
    }

    /// For a line without a stack trace.
    pub fn of_fields(line: &LogLine) -> Option<Self> {
        let detail = find_detail(&line.message, &line.fields)?;
        Self::new(line, detail.field, detail.text)
    }

    fn new(line: &LogLine, field: &str, text: &str) -> Option<Self> {
        let field = record::find_carrier(line, field).map_or(field, |(carrier, _)| carrier);
        let text = text.trim();
        (!text.is_empty()).then(|| Self {
            field: field.to_owned(),
            text: text.to_owned(),
            is_exception: false,
        })
    }

    /// Its runs of plain words, which stay the same while IDs, addresses and numbers vary.
    pub fn list_phrases(&self) -> Vec<String> {
        let mut phrases = Vec::new();
        let mut words: Vec<&str> = Vec::new();
        for token in self.text.split_whitespace() {
            let word = token.trim_end_matches([':', ';', ',', '.']);
            let is_plain = !word.is_empty() && word.chars().all(char::is_alphabetic);
            if is_plain {
                words.push(word);
            }
            if !is_plain || word.len() < token.len() {
                phrases.push(std::mem::take(&mut words).join(" "));
            }
        }
        phrases.push(words.join(" "));
        phrases.retain(|phrase| !phrase.is_empty());
        phrases
    }
}

/// Such as `for partition mail-3 at offset 7`. An outer exception has these words, and the root lacks them.
pub(super) fn find_record(line: &LogLine, roles: &Roles) -> Option<String> {
    let trace = record::find(line, roles, FieldRole::StackTrace);
    let rest = after(trace.map_or(&line.message, |(_, trace)| trace), RECORD_MARK)?;
    let (partition, rest) = rest.split_once(' ')?;
    let mut numbers =
        rest.strip_prefix("at offset ")?.split(|letter: char| !letter.is_ascii_digit());
    let offset: u64 = numbers.next()?.parse().ok()?;
    Some(format!("{RECORD_MARK}{partition} at offset {offset}"))
}
