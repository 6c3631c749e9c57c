//! Reads and writes what stands in the parentheses of a figure: its subject, lines and options.

use super::{Figure, LabelledTime, MarkName};
use crate::id::AnyId;
use evidence::time::{Micros, parse_timestamp};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// This many lines fill about three printed pages.
const MAX_LINES: usize = 200;
const NO_MARKS: &str = "none";

impl Figure {
    /// Returns `None` unless `destination` starts with the ID of an item.
    pub(super) fn read_destination(destination: &str) -> Option<Self> {
        let (cited, options) = destination.split_once('?').unwrap_or((destination, ""));
        let (subject, lines) = cited.split_once(':').unwrap_or((cited, ""));
        let mut figure = Self::new(subject.parse().ok()?);
        let mut outcome = parse_lines(lines).map(|lines| figure.lines = lines);
        for option in options.split('&').filter(|option| !option.is_empty()) {
            outcome = outcome.and(figure.read_option(option));
        }
        Some(Self { problem: outcome.err(), ..figure })
    }

    fn read_option(&mut self, option: &str) -> Result<(), String> {
        let (name, value) = option.split_once('=').unwrap_or((option, ""));
        let value = percent_decode_str(value).decode_utf8_lossy();
        match name {
            "of" if self.evidence.is_none() => {
                let refuse = |_| format!("\"{value}\" is not the ID of evidence");
                self.evidence = Some(value.parse().map_err(refuse)?);
            }
            "from" if self.from.is_none() => self.from = Some(parse_time(&value)?),
            "to" if self.to.is_none() => self.to = Some(parse_time(&value)?),
            "of" | "from" | "to" => return Err(format!("the option \"{name}\" is given twice")),
            "hide" => self.hidden_series.push(value.into_owned()),
            "marks" => {
                let marks = self.marks.get_or_insert_default();
                for name in value.split(',').filter(|name| *name != NO_MARKS) {
                    marks.push(name.parse()?);
                }
            }
            "mark" => {
                let (at, label) = value.split_once(',').unwrap_or((&value, ""));
                self.added_marks.push(LabelledTime::new(parse_time(at)?, label.trim().to_owned()));
            }
            // The sentence itself stands with the caption, and is read later.
            "sentence" if value == "own" => self.sentence = Some(String::new()),
            "style" if value == "key" => self.is_key_chart = true,
            _ => {
                return Err(format!(
                    "\"{option}\" is not an option; use from, to, hide, marks, mark, of, sentence=own or style=key"
                ));
            }
        }
        Ok(())
    }

    pub(super) fn write_destination(&self) -> String {
        let write_marks = |marks: &Vec<MarkName>| match marks.as_slice() {
            [] => format!("marks={NO_MARKS}"),
            _ => {
                format!(
                    "marks={}",
                    marks.iter().map(MarkName::to_string).collect::<Vec<_>>().join(",")
                )
            }
        };
        let write_mark =
            |mark: &LabelledTime| format!("mark={},{}", mark.at.rfc3339(), encode(&mark.label));
        let mut options: Vec<_> = self.evidence.map(|id| format!("of={id}")).into_iter().collect();
        options.extend(self.is_key_chart.then(|| "style=key".to_owned()));
        options.extend(self.sentence.as_ref().map(|_| "sentence=own".to_owned()));
        options.extend(self.from.map(|at| format!("from={}", at.rfc3339())));
        options.extend(self.to.map(|at| format!("to={}", at.rfc3339())));
        options.extend(self.hidden_series.iter().map(|name| format!("hide={}", encode(name))));
        options.extend(self.marks.as_ref().map(write_marks));
        options.extend(self.added_marks.iter().map(write_mark));

        let mut destination = self.subject.to_string();
        for (separator, part) in [(':', format_lines(&self.lines)), ('?', options.join("&"))] {
            if !part.is_empty() {
                destination.push(separator);
                destination.push_str(&part);
            }
        }
        destination
    }
}

impl fmt::Display for MarkName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Trigger => "trigger",
            Self::Impact => "impact",
            Self::Alert => "alert",
            Self::Fix => "fix",
            Self::Item(id) => return id.fmt(formatter),
        })
    }
}

impl FromStr for MarkName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(id @ (AnyId::MomentId(_) | AnyId::ActionId(_))) = text.parse() {
            return Ok(Self::Item(id));
        }
        Self::KEY_TIMES.into_iter().find(|name| name.to_string() == text).ok_or_else(|| {
            format!(
                "\"{text}\" is not a mark; use trigger, impact, alert, fix, none, or the ID of a \
                 timeline entry or an action"
            )
        })
    }
}

/// Reads ranges such as `4-9, 12`, or says why it cannot.
pub fn parse_lines(text: &str) -> Result<Vec<u32>, String> {
    let mut lines = BTreeSet::new();
    for range in text.split(',').map(str::trim).filter(|range| !range.is_empty()) {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        match [first, last].map(|number| number.trim().parse::<u32>()) {
            [Ok(first @ 1..), Ok(last)] if first <= last => {
                lines.extend((first..=last).take(MAX_LINES + 1));
            }
            _ => return Err(format!("\"{range}\" is not a line range; write 12-40 or 12")),
        }
        if lines.len() > MAX_LINES {
            return Err(format!("at most {MAX_LINES} lines can be shown"));
        }
    }
    Ok(lines.into_iter().collect::<Vec<_>>())
}

/// Writes ascending lines as ranges, such as `4-9,12`.
pub fn format_lines(lines: &[u32]) -> String {
    let format = |run: &[u32]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u32::to_string).collect(),
    };
    let runs = lines.chunk_by(|line, next| line.checked_add(1) == Some(*next));
    runs.map(format).collect::<Vec<_>>().join(",")
}

/// A relative time such as `now-1h` is refused, because the figure would change as time passes.
fn parse_time(text: &str) -> Result<Micros, String> {
    let is_absolute = text.starts_with(|letter: char| letter.is_ascii_digit());
    let at = parse_timestamp(text, Micros(0)).ok().filter(|_| is_absolute);
    at.ok_or_else(|| format!("\"{text}\" is not a time; write it like 2026-09-10T13:30:00Z"))
}

/// Encodes only what could end an option or start other Markdown, so that names stay readable.
fn encode(text: &str) -> String {
    let encode_letter = |letter: char| {
        let plain = letter.to_string();
        if letter.is_alphanumeric() || "-_.,:/=+@".contains(letter) {
            return plain;
        }
        utf8_percent_encode(&plain, NON_ALPHANUMERIC).to_string()
    };
    text.chars().map(encode_letter).collect()
}
