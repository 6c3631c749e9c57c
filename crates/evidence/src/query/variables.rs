//! Grafana's template variables: `$name`, `${name}`, `${name:format}` and `[[name]]`.

use crate::query::scanner::{self, TokenKind};
use crate::query::{MAX_QUERY_CHARS, Query};
use crate::time::{Micros, Window, default_step, duration_text};
use std::ops::Range;

/// The number of points a range query aims for when the input has no step.
pub(crate) const DEFAULT_POINTS: u32 = 250;
/// The scrape interval that Grafana assumes, unless the source declares one or the query sets "Min step".
pub(crate) const DEFAULT_SCRAPE_SECS: u32 = 15;
/// Grafana's rate interval spans at least this many scrapes.
const SCRAPES_PER_RATE: u32 = 4;
/// Bounds the search for a closing bracket.
const MAX_VARIABLE_BYTES: usize = 128;

/// One use of a variable in a query.
pub(crate) struct Variable<'a> {
    pub written: &'a str,
    /// The offset in bytes.
    pub start: usize,
    pub name: &'a str,
    /// What follows the name's colon. It is empty if there is none.
    format: &'a str,
}

impl<'a> Variable<'a> {
    fn read(text: &'a str, start: usize) -> Option<Self> {
        let rest = text.get(start..)?;
        let enclosed = |opener: &str, closer: &str| {
            let inside = rest.strip_prefix(opener)?;
            let near = inside.get(..inside.floor_char_boundary(MAX_VARIABLE_BYTES))?;
            let (content, _) = near.split_once(closer)?;
            Some((content, opener.len() + content.len() + closer.len()))
        };
        let (content, length) = enclosed("${", "}").or(enclosed("[[", "]]")).or_else(|| {
            let name = rest.strip_prefix('$')?.split(|char| !is_name_char(char)).next()?;
            Some((name, name.len() + 1))
        })?;
        let (name, format) = content.split_once(':').unwrap_or((content, ""));
        // A number refers to a capture group, and a dot leads to a property, as in `${__user.login}`.
        let is_name = name.starts_with(|first: char| is_name_char(first) && !first.is_numeric())
            && name.chars().all(|char| is_name_char(char) || char == '.');
        is_name.then_some(Self { written: rest.get(..length)?, start, name, format })
    }

    pub fn span(&self) -> Range<usize> {
        self.start..self.start + self.written.len()
    }
}

fn is_name_char(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}

/// Leaves out an escaped `$`, and the named capture groups that `label_replace` refers to. A text
/// that is too long to be run has no variables.
pub(crate) fn list_variables(text: &str) -> Vec<Variable<'_>> {
    if text.chars().count() > MAX_QUERY_CHARS {
        return Vec::new();
    }
    let mut variables: Vec<_> = (text.match_indices(['$', '[']))
        .filter(|(start, _)| !text.get(..*start).is_some_and(|before| before.ends_with('\\')))
        .filter_map(|(start, _)| Variable::read(text, start))
        .filter(|variable| !text.contains(&format!("<{}>", variable.name)))
        .collect();
    variables.dedup_by(|inner, outer| outer.span().contains(&inner.start));
    variables
}

/// Like [`list_variables`], without those in comments.
pub(crate) fn list_promql_variables(text: &str) -> Vec<Variable<'_>> {
    let mut variables = list_variables(text);
    for comment in scanner::promql(text).filter(|token| token.kind == TokenKind::Comment) {
        variables.retain(|variable| !comment.span().contains(&variable.start));
    }
    variables
}

/// The values of the variables that Grafana derives from a time range.
pub(crate) struct Intervals {
    window: Window,
    pub interval_secs: u32,
    pub rate_secs: u32,
}

impl Intervals {
    pub fn new(window: Window, step_secs: Option<u32>, scrape_secs: u32) -> Self {
        let step_secs = step_secs.unwrap_or_else(|| default_step(window, DEFAULT_POINTS));
        let interval_secs = step_secs.max(scrape_secs);
        let least_rate_secs = scrape_secs.saturating_mul(SCRAPES_PER_RATE);
        let rate_secs = interval_secs.saturating_add(scrape_secs).max(least_rate_secs);
        Self { window, interval_secs, rate_secs }
    }

    pub fn find_value(&self, variable: &Variable<'_>) -> Option<String> {
        match variable.name {
            "__from" => format_time(self.window.start, variable.format),
            "__to" => format_time(self.window.end, variable.format),
            name if matches!(variable.format, "" | "raw") => self.format_duration(name),
            _ => None,
        }
    }

    fn format_duration(&self, name: &str) -> Option<String> {
        let range_secs = u32::try_from(self.window.secs()).unwrap_or(u32::MAX);
        let durations = [
            ("__interval", self.interval_secs),
            ("__rate_interval", self.rate_secs),
            ("__range", range_secs),
        ];
        // An instant query may have been given no range, and any value would then be a guess.
        let mut known = durations.into_iter().filter(|(_, secs)| *secs > 0);
        known.find_map(|(base, secs)| match name.strip_prefix(base)? {
            "" => Some(duration_text(secs)),
            "_s" => Some(secs.to_string()),
            "_ms" => Some((u64::from(secs) * 1_000).to_string()),
            _ => None,
        })
    }
}

fn format_time(at: Micros, format: &str) -> Option<String> {
    match format {
        "" | "raw" => Some((at.0 / 1_000).to_string()),
        "date:seconds" => Some(at.secs().to_string()),
        _ => None,
    }
}

/// Fills in Grafana's intervals and time range, such as `$__rate_interval`, and leaves any other
/// variable of the PromQL as it is. An instant query has no `step_secs`.
pub fn fill_intervals(
    text: &str,
    window: Window,
    step_secs: Option<u32>,
    scrape_secs: Option<u32>,
) -> String {
    let intervals = Intervals::new(window, step_secs, scrape_secs.unwrap_or(DEFAULT_SCRAPE_SECS));
    let mut filled = text.to_owned();
    // Going backwards keeps the offsets of the remaining variables valid.
    for variable in list_promql_variables(text).iter().rev() {
        if let Some(value) = intervals.find_value(variable) {
            filled.replace_range(variable.span(), &value);
        }
    }
    filled
}

/// Whether `sent` is the PromQL `typed` after [`fill_intervals`]. Any value counts for a variable,
/// because a query does not record its scrape interval. Line breaks may have either form.
pub fn is_filled_from(sent: &Query, typed: &str) -> bool {
    let intervals = Intervals::new(sent.window, sent.ask.step_secs(), DEFAULT_SCRAPE_SECS);
    let [text, typed] = [sent.ask.text(), typed].map(|text| text.trim().replace("\r\n", "\n"));
    let (mut rest, mut compared) = (text.as_str(), 0);
    for variable in list_promql_variables(&typed) {
        let Some(value) = intervals.find_value(&variable) else { continue };
        let before = typed.get(compared..variable.start).unwrap_or_default();
        let Some(filled) = rest.strip_prefix(before) else { return false };
        let has_unit = value.ends_with(char::is_alphabetic);
        rest = filled
            .trim_start_matches(|char: char| char.is_numeric() || has_unit && char.is_alphabetic());
        compared = variable.span().end;
    }
    sent.ask.is_promql() && typed.get(compared..) == Some(rest)
}
