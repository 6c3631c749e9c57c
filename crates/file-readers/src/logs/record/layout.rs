//! Decides once how the lines of a file are read.
//!
//! One line often leaves doubt. In `08:12:01 E disk full`, the `E` is a level only if the other lines
//! have such a letter too, and a line without a time continues an entry only in a file whose entries
//! have times. So a [`survey`] counts what the lines look like before any of them is read, and
//! [`Splitter`](super::Splitter) warns of those that contradict the result.

mod survey;

pub(super) use survey::Order;

use super::delimited::Columns;
use super::indented::{Assembler, Step, measure_indentation};
use crate::input::text::before;
use crate::input::{Input, Prefix, is_docker_log};
use crate::logs::header::{Header, Notation};
use crate::logs::level::Level;
use evidence::logs::entries::LogTimeParser;
use std::io;
use survey::Survey;

/// A file is read once, so the lines that decide must be held in memory. This is about 50,000.
const SURVEY_BYTES: usize = 8 * 1024 * 1024;
/// A command and the object around a list may precede the first indented record.
const MAX_LINES_ABOVE_RECORD: usize = 10;

#[derive(Clone, Debug)]
pub struct Layout {
    pub(super) form: Form,
    /// Set if the log was saved as a table.
    pub(super) columns: Option<Columns>,
    /// How the headers write their levels, if nearly all do so in one way.
    notation: Option<Notation>,
    pub(super) is_newest_first: bool,
    /// The names that stern has put before each line.
    prefix_words: usize,
    /// Whether that prefix starts with a level such as `info` instead of a name.
    pub(super) has_level_prefix: bool,
    /// What to call the file if its form is [`Form::Text`].
    text_description: &'static str,
    /// What the survey found to be ambiguous.
    pub(super) warnings: Vec<String>,
}

/// What starts an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    /// A line with a time.
    Text,
    /// Any line that is not indented or part of a stack trace.
    Untimed,
    Json,
    /// An opening brace with this indentation.
    IndentedJson(usize),
    /// A line that Loki's tools have printed or saved.
    Loki,
}

impl Layout {
    /// Surveys the unread text, and sets `input` to read prefixes and dates accordingly. A later call
    /// returns the same layout.
    pub fn decide(input: &mut Input<'_>) -> io::Result<Self> {
        if let Some(layout) = input.layout.as_deref().and_then(|kept| kept.downcast_ref::<Self>()) {
            return Ok(layout.clone());
        }
        let layout = Self::survey(input)?;
        layout.keep_in(input);
        Ok(layout)
    }

    /// Makes this the layout that [`decide`](Self::decide) returns for `input`.
    pub(crate) fn keep_in(&self, input: &mut Input<'_>) {
        input.layout = Some(Box::new(self.clone()));
    }

    fn survey(input: &mut Input<'_>) -> io::Result<Self> {
        let text = input.look_ahead(SURVEY_BYTES)?;
        input.reconsider_dates(&text);
        input.prefix = Prefix::detect_in_log(&text);
        let mut survey = Survey::default();
        input.visit_text(&text, |line| survey.add(line));
        let form = match find_record_indentation(&text, input.times.parser) {
            Some(indentation) => Form::IndentedJson(indentation),
            None => survey.choose_form(),
        };
        if form == Form::Untimed && !survey.confirms_prefix() {
            input.prefix = Prefix::default();
        }
        let mut warnings: Vec<_> =
            input.times.parser.describe_ambiguous_date().into_iter().collect();
        if input.options.zone.is_none() {
            warnings.extend(survey.clocks.describe_gap());
        }
        Ok(Self {
            form,
            columns: Columns::find(&text, input.times.parser),
            notation: survey.notations.choose(),
            is_newest_first: survey.order.is_newest_first(),
            prefix_words: input.prefix.count_words(),
            has_level_prefix: input.prefix.count_words() > 0 && survey.has_leading_levels(),
            text_description: describe_text(&text, &survey),
            warnings,
        })
    }

    pub(crate) fn has_headers(&self) -> bool {
        self.form != Form::Untimed
    }

    pub fn has_records(&self) -> bool {
        !matches!(self.form, Form::Text | Form::Untimed)
    }

    /// The level in a header that [`Level::find`] leaves open, if the file writes its levels so.
    pub(super) fn find_usual_level(&self, line: &str) -> Option<Level> {
        if self.has_level_prefix {
            return Level::parse(before(line, " "));
        }
        let usual = self.notation?;
        let header = Header::parse(line);
        if header.notation == Some(usual) { header.level } else { None }
    }

    /// Such as `JSON lines, newest first`.
    pub fn describe(&self) -> String {
        let mut description = String::from(match self.form {
            _ if self.columns.is_some() => "a table in which each row is an entry",
            Form::Text => self.text_description,
            Form::Untimed => "text in which each line is an entry",
            Form::Json => "JSON lines",
            Form::IndentedJson(_) => "indented JSON records",
            Form::Loki => "entries from Loki",
        });
        if self.has_level_prefix {
            description += ", with a level before each line";
        } else if self.prefix_words > 0 {
            description += ", with the name of a pod before each line";
        }
        if self.notation == Some(Notation::Letter) {
            description += ", with letters as levels";
        }
        if self.is_newest_first {
            description += ", newest first";
        }
        description
    }
}

/// Docker's lines are converted to text, and some headers have no time.
fn describe_text(text: &str, survey: &Survey) -> &'static str {
    if is_docker_log(text) {
        "Docker's JSON lines"
    } else if survey.has_untimed_headers() {
        "text in which a header starts each entry"
    } else {
        "text in which a line with a time starts each entry"
    }
}

/// The indentation of the records, if the text starts with one that spans lines.
pub(crate) fn find_record_indentation(text: &str, parser: LogTimeParser) -> Option<usize> {
    let mut rest = text;
    for line in text.split_inclusive('\n').take(MAX_LINES_ABOVE_RECORD) {
        let indentation = measure_indentation(line);
        if line.trim() == "{" && starts_with_record(rest, indentation, parser) {
            return Some(indentation);
        }
        // An object below an entry is data that the entry quotes.
        if parser.parse(line).is_some() || !parser.parse_json(line).is_empty() {
            return None;
        }
        rest = rest.get(line.len()..)?;
    }
    None
}

fn starts_with_record(text: &str, indentation: usize, parser: LogTimeParser) -> bool {
    let mut assembler = Assembler::new(indentation);
    let first = text.lines().find_map(|line| match assembler.read(0, line) {
        Step::Complete(record) => Some(record.text),
        Step::Taken | Step::Other => None,
    });
    first.is_some_and(|first| {
        parser.parse_json(&first).iter().any(|record| !record.message().is_empty())
    })
}
