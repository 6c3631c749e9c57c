//! Parses a stored [record](super::record) into the lines that [`evidence::query::code`] describes.

mod files;
mod history;

use super::links::Site;
use super::problem::{Cause, explain};
use super::record::{self, Stored};
use evidence::display::{format_count, format_grouped};
use evidence::query::code::field;
use evidence::reading::{Data, Headline, Line, Outcome, Reading, Remark, Total};

/// A page shows all of them at once.
const MAX_LINES: usize = 5_000;
const MAX_LINE_CHARS: usize = 2_000;
const MAX_NAMED_FILES: usize = 5;
const SHALLOW_HISTORY: &str =
    "the repository is shallow, so its oldest commit stands for all earlier changes";

pub(super) fn parse(body: &[u8]) -> Reading {
    let text = String::from_utf8_lossy(body);
    let stored = Stored::split(&text);
    if let Some(code) = stored.find(record::ERROR) {
        return explain(code, stored.output);
    }
    let commits: Vec<(&str, &str)> =
        stored.list(record::COMMIT).filter_map(|commit| commit.split_once(' ')).collect();
    let mut listing = Listing {
        site: stored.find(record::SITE).and_then(Site::parse),
        commit: commits.last().map_or("", |(hash, _)| hash).to_owned(),
        ..Listing::default()
    };
    let number = |name| stored.find(name)?.parse::<u32>().ok();
    let (output, path) = (stored.output, stored.find(record::PATH).unwrap_or_default());
    let too_large = describe_large_files(&stored);
    let form = stored.find(record::FORM);
    let is_empty_range =
        form == Some("log") && output.is_empty() && stored.find(record::WINDOW).is_some();
    let headline = match form {
        Some("log") if is_empty_range => Headline::new("no commits in the time range", ""),
        Some("log") => history::read_log(output, number(record::LIMIT), &mut listing),
        // "No differences" would be wrong.
        Some("diff") if output.is_empty() && too_large.is_some() => {
            return explain(Cause::Memory.code(), &too_large.unwrap_or_default());
        }
        Some("diff") => history::read_diff(output, &mut listing),
        Some("file") => {
            files::read_file(output, path, number(record::FIRST_LINE).unwrap_or(1), &mut listing)
        }
        Some("blame") => files::read_blame(output, path, &mut listing),
        Some("grep") => files::read_matches(output, &mut listing),
        Some("folder") => files::read_folder(output, &mut listing),
        _ => return Reading::failed("unreadable", "the response is not git's output", "", ""),
    };
    let mut reading = listing.finish(headline);
    reading.remarks.extend(describe_scope(&stored, &commits).map(Remark::info));
    if is_empty_range {
        let advice = "Widen the time range, or use log HEAD for the latest commits.";
        reading.remarks.push(Remark::info(advice));
    }
    reading.missing.extend(stored.find(record::STALE).map(|code| {
        let cause = explain(code, "").headline.text;
        format!("{cause}, so tags and branches are as of the last fetch")
    }));
    reading.missing.extend(stored.find(record::SHALLOW).map(|_| SHALLOW_HISTORY.to_owned()));
    reading.missing.extend(too_large);
    reading
}

fn describe_large_files(stored: &Stored<'_>) -> Option<String> {
    let verb = if stored.find(record::FORM) == Some("grep") { "search" } else { "compare" };
    let mut paths = stored.list(record::TOO_LARGE);
    let mut named: Vec<String> = paths.by_ref().take(MAX_NAMED_FILES).map(String::from).collect();
    let more = paths.count();
    named.extend((more > 0).then(|| format!("and {more} more")));
    (!named.is_empty()).then(|| format!("too large to {verb}: {}", named.join(", ")))
}

/// One name per line.
pub(super) fn parse_names(body: &[u8]) -> Reading {
    let text = String::from_utf8_lossy(body);
    let stored = Stored::split(&text);
    if let Some(code) = stored.find(record::ERROR) {
        return explain(code, stored.output);
    }
    let names = stored.output.lines().map(unquote).collect();
    Reading::succeeded(Outcome::Value, Headline::default(), Data::Names { names })
}

/// Says what was read, where the query does not.
fn describe_scope(stored: &Stored<'_>, commits: &[(&str, &str)]) -> Option<String> {
    let named = commits.iter().filter(|(hash, name)| !hash.starts_with(name));
    let mut parts: Vec<String> = named.map(|(hash, name)| format!("{name} is {hash}")).collect();
    let moved = stored.find(record::REQUESTED_PATH).and(stored.find(record::PATH));
    parts.extend(moved.map(|path| format!("the path was matched to {path}")));
    parts.extend(stored.find(record::RIVAL_PATH).map(|path| format!("{path} has the same ending")));
    (!parts.is_empty()).then(|| parts.join("; "))
}

#[derive(Default)]
struct Listing {
    site: Option<Site>,
    /// The origin of the next line.
    commit: String,
    path: String,
    /// The link for the next line.
    url: Option<String>,
    lines: Vec<Line>,
    /// Includes the lines beyond the limit.
    total: u32,
    truncated: Vec<String>,
    has_long_line: bool,
}

impl Listing {
    fn start_file(&mut self, path: String) {
        self.url = self.site.as_ref().map(|site| site.link_file(&self.commit, &path));
        self.path = path;
    }

    /// Returns the line, unless it is beyond the limit.
    fn push(&mut self, text: &str) -> Option<&mut Line> {
        self.total = self.total.saturating_add(1);
        if self.lines.len() == MAX_LINES {
            return None;
        }
        let end = text.char_indices().nth(MAX_LINE_CHARS).map(|(end, _)| end);
        self.has_long_line |= end.is_some();
        let shortened = end.and_then(|end| text.get(..end)).map(|start| format!("{start}…"));
        self.lines.push(Line {
            index: self.total,
            at: None,
            message: shortened.unwrap_or_else(|| text.to_owned()),
            fields: self.url.take().map(|url| (field::URL.to_owned(), url)).into_iter().collect(),
            origin: (self.commit.clone(), self.path.clone()),
        });
        self.lines.last_mut()
    }

    fn finish(mut self, headline: Headline) -> Reading {
        let total = u64::from(self.total);
        if total > self.lines.len() as u64 {
            let (shown, total) = (format_grouped(self.lines.len() as u64), format_grouped(total));
            self.truncated.push(format!(
                "the first {shown} of {total} lines are shown; name paths or lines to see the rest"
            ));
        }
        if self.has_long_line {
            self.truncated.push("very long lines are whole only in the raw response".to_owned());
        }
        let outcome = if total == 0 { Outcome::NoData } else { Outcome::Value };
        let data = Data::Lines { total: Total::Exact(total), lines: self.lines };
        let truncated = (!self.truncated.is_empty()).then(|| self.truncated.join("; "));
        Reading { truncated, ..Reading::succeeded(outcome, headline, data) }
    }
}

/// Leaves out an empty value.
fn add_field(line: &mut Line, name: &str, value: impl ToString) {
    let value = value.to_string();
    if !value.is_empty() {
        line.fields.push((name.to_owned(), value));
    }
}

fn count(number: u32, noun: &str) -> Headline {
    let phrase = format_count(number, noun);
    let unit = phrase.split_once(' ').map_or(noun, |(_, unit)| unit);
    match number {
        0 => Headline::new(format!("no {unit}"), ""),
        _ => Headline::new(number.to_string(), unit),
    }
}

/// Undoes the quoting of a path that has a quote, a backslash or a tab.
fn unquote(path: &str) -> String {
    let quoted = path.starts_with('"').then(|| serde_json::from_str(path).ok());
    quoted.flatten().unwrap_or_else(|| path.to_owned())
}
