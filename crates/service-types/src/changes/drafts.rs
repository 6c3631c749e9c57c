//! The findings that the page offers for its leads. The check of numbers knows the same sentences.

use super::{Event, EventKind, FieldLead, MetricShift, PatternLead, Signal};
use evidence::display::{format_share, shorten};
use evidence::logs::stack_trace;
use evidence::time::Micros;

const MAX_NAME_CHARS: usize = 200;

/// Names and label values are quoted as code, in which nothing is markup or a citation.
pub fn quote_name(text: &str) -> String {
    format!("`{}`", text.replace('`', "'").replace(['\n', '\r'], " "))
}

/// Writes a sentence that contains telemetry as Markdown. Only the words that could be read as
/// markup, a citation, a mention or a link are quoted.
pub fn quote_text(text: &str) -> String {
    let mut words: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let core = word.trim_end_matches([',', '.', ':', ';']);
        let (_, punctuation) = word.split_at(core.len());
        // At the start of a line, `-` or `1.` would open a list.
        let opens_list = words.is_empty() && is_list_marker(word);
        words.push(if opens_list {
            quote_name(word)
        } else if is_plain(core) {
            word.to_owned()
        } else {
            quote_name(core) + punctuation
        });
    }
    words.join(" ")
}

fn is_list_marker(word: &str) -> bool {
    let rest = word.trim_start_matches(|letter: char| letter.is_ascii_digit());
    if rest.len() < word.len() { matches!(rest, "." | ")") } else { rest.starts_with(['-', '+']) }
}

fn is_plain(word: &str) -> bool {
    // Before a digit, as in `<1%` or `~1,200`, these belong to a figure.
    let figure = word.trim_start_matches(['<', '~']);
    let is_figure =
        word.len() - figure.len() == 1 && figure.starts_with(|first: char| first.is_ascii_digit());
    let letters: Vec<char> = if is_figure { figure } else { word }.chars().collect();
    let has_id = letters.windows(3).any(|run| {
        matches!(run, [letter, '-', digit] if letter.is_ascii_uppercase() && digit.is_ascii_digit())
    });
    let has_markup = letters.iter().any(|letter| "\\`*_[]<>#|~&@".contains(*letter));
    !has_id && !has_markup && !word.contains("://")
}

impl Signal {
    /// Its sentence as Markdown, without a full stop.
    pub fn draft_clause(&self) -> String {
        if self.text.is_empty() { self.shift.draft_clause() } else { quote_text(&self.describe()) }
    }
}

impl MetricShift {
    /// Formats one of its times, with the date unless its data ends on that day.
    pub fn format_time(&self, at: Micros) -> String {
        at.clock_on(self.points.last().map_or(at, |(last, _)| *last))
    }

    /// Without a full stop, because a finding may join several.
    pub fn draft_clause(&self) -> String {
        let Self { before_text: before, after_text: after, .. } = self;
        let what = match (self.before, self.after) {
            (None, _) => format!("appeared with {after}"),
            (_, None) => format!("vanished after {before}"),
            _ if before == after => format!("stayed at {after}"),
            (old, new) if new < old => format!("fell from {before} to {after}"),
            _ => format!("rose from {before} to {after}"),
        };
        let when = self.began.map(|at| format!(", starting at {} UTC", self.format_time(at)));
        let subject = quote_text(&format!("{} of {}", self.title, self.scope));
        format!("{subject} {what}{}", when.unwrap_or_default())
    }
}

impl Event {
    /// What was replaced and by what, if the event has both.
    pub fn find_versions(&self) -> Option<(&str, &str)> {
        let Self { before, after, .. } = self;
        (before != after && !before.is_empty()).then_some((before.as_str(), after.as_str()))
    }

    /// Without a full stop, because a finding may join several.
    pub fn draft_clause(&self) -> String {
        let versions = match self.find_versions() {
            Some((old, new)) if self.kind == EventKind::Deploy && self.title.contains(new) => {
                format!(", replacing {}", quote_text(old))
            }
            Some((old, new)) => format!(", from {} to {}", quote_text(old), quote_text(new)),
            None => String::new(),
        };
        let preposition = if self.uncertainty_secs > 0 { "by" } else { "at" };
        // Closes a clause of the title, such as ", on api-2 only".
        let comma = if self.title.contains(", ") { "," } else { "" };
        let title = quote_text(&self.title);
        format!("{title}{comma} {preposition} {} UTC{versions}", self.at.short())
    }
}

impl PatternLead {
    /// The exception and its frame come first, where a long message cannot cut them off.
    pub fn name(&self) -> String {
        let pattern = &self.pattern;
        let cause = stack_trace::describe_briefly(&pattern.exception, &pattern.frame);
        let separator = if cause.is_empty() { "" } else { ": " };
        shorten(&format!("{cause}{separator}{}", pattern.template), MAX_NAME_CHARS)
    }

    pub fn draft_finding(&self) -> String {
        let services = quote_text(&self.pattern.services.join(", "));
        let origin = if services.is_empty() { services } else { format!(" from {services}") };
        format!(
            "{}{origin} has {} lines in the incident and {} in the baseline.",
            quote_name(&self.name()),
            self.pattern.current.format_count(),
            self.pattern.baseline.format_count(),
        )
    }
}

impl FieldLead {
    pub fn name(&self) -> String {
        shorten(&self.difference.value.filter.label(), MAX_NAME_CHARS)
    }

    pub fn draft_finding(&self) -> String {
        let value = &self.difference.value;
        format!(
            "{} is in {} of {} and {} of {}.",
            quote_name(&self.name()),
            format_share(value.selection_share),
            quote_name(&self.selection_label),
            format_share(value.others_share),
            quote_name(&self.others_label),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::{PatternLead, quote_text};
    use crate::explore::PatternRow;
    use ledger::id::EvidenceId;

    #[test]
    fn only_words_that_would_not_stay_text_are_quoted() {
        for (text, expected) in [
            ("<1% of calls to db-2 fail, up from 0%", "<1% of calls to db-2 fail, up from 0%"),
            (
                "Calls to E-4, @ada and\nhttp://a.example",
                "Calls to `E-4`, `@ada` and `http://a.example`",
            ),
            ("GET /a/** <b>`x` ![a](b)", "GET `/a/**` `<b>'x'` `![a](b)`"),
            ("1. item", "`1.` item"),
        ] {
            assert_eq!(quote_text(text), expected);
        }
    }

    #[test]
    fn a_long_message_does_not_cut_off_the_exception() {
        let pattern = PatternRow {
            template: "request failed ".repeat(30),
            exception: "java.sql.SQLTimeoutException".to_owned(),
            frame: "com.shop.Prices.load".to_owned(),
            ..PatternRow::default()
        };
        let lead = PatternLead { key: String::new(), evidence: EvidenceId(1), pattern };
        assert!(lead.name().starts_with("SQLTimeoutException at Prices.load: request failed"));
    }
}
