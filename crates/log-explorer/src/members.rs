//! Looks up what the row of a pattern does not hold, in the sampled lines of its result.

mod error_text;
mod parts;

pub use error_text::RECORD_MARK;

use super::annotation::Part;
use super::sample::{Sample, is_early};
use super::selector::{Matcher, Matching};
use super::stored::{find_annotation, find_part, load_known_lines};
use analysis::framework::membership::LOGGED_SERVICE;
use analysis::framework::registry::EvidenceStore;
use error_text::ErrorText;
use evidence::logs::stack_trace::{find_class, find_root_cause, is_exception};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Window;
use file_readers::logs::patterns::{Entry, strip_code};
use file_readers::logs::record;
use ledger::id::EvidenceId;
use parts::{Occurrence, Occurrences};
use service_types::explore::{LogLine, PatternRow, Severity};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The lines of one stack trace reach a shipper within this time.
const TRACE_MICROS: i64 = 50_000;

/// What the lines of a pattern say, as far as the sample shows it.
#[derive(Clone, Debug, Default)]
pub struct Members {
    /// The hosts or pods that logged them, the most frequent first.
    pub hosts: Vec<String>,
    /// By host, the fields of one of its lines.
    pub fields: BTreeMap<String, Vec<(String, String)>>,
    pub cause: Option<Cause>,
    occurrences: Occurrences,
}

impl Members {
    /// One row for each service that logs the pattern, about its most frequent error. A pattern that
    /// is no error, or that the sample lacks, stays as it is.
    pub fn split(&self, pattern: PatternRow, window: Window) -> Vec<PatternRow> {
        let parts = self.occurrences.split(&pattern, window);
        if parts.is_empty() { vec![pattern] } else { parts }
    }
}

/// An exception with its message.
#[derive(Clone, Debug)]
pub struct Cause {
    pub exception: String,
    pub message: String,
}

/// Returns one `Members` for each row. It reads the samples of the window and the baseline,
/// and only if a row needs its hosts or may have an error.
pub async fn describe_members(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    rows: &[PatternRow],
) -> Vec<Members> {
    let mut described = vec![Members::default(); rows.len()];
    let Some(annotation) = find_annotation(store.state(), result) else { return described };
    let baseline = find_part(store.state(), result, Part::Companion);
    for id in [result].into_iter().chain(baseline) {
        let is_wanted = |row: &PatternRow| {
            let is_in_sample = (id == result) == (row.current.count > 0);
            let is_in_both = row.current.count > 0 && row.baseline.count > 0;
            is_in_sample && row.services.iter().all(|service| service == LOGGED_SERVICE)
                || may_have_error(row) && (is_in_both || is_in_sample && id == result)
        };
        let wanted: BTreeMap<usize, PatternRow> =
            rows.iter().cloned().enumerate().filter(|(_, row)| is_wanted(row)).collect();
        if wanted.is_empty() {
            continue;
        }
        let roles = annotation.roles.clone();
        // The rows are complete without this, so a sample that was redacted is passed over.
        let Some(sample) = load_known_lines(store, result, id).await else { continue };
        let found = store.compute(move || describe_each(&wanted, &sample, &roles));
        for (position, mut members) in found.await.unwrap_or_default() {
            let Some((slot, row)) = described.get_mut(position).zip(rows.get(position)) else {
                continue;
            };
            if id == result {
                *slot = members;
                continue;
            }
            let earlier = std::mem::take(&mut members.occurrences.current);
            if row.current.count == 0 {
                *slot = members;
            }
            slot.occurrences.baseline = earlier;
        }
    }
    described
}

fn may_have_error(row: &PatternRow) -> bool {
    !row.exception.is_empty() || matches!(row.severity, Severity::Error | Severity::Warn)
}

fn describe_each(
    rows: &BTreeMap<usize, PatternRow>,
    sample: &Sample,
    roles: &Roles,
) -> BTreeMap<usize, Members> {
    let (lines, weights): (Vec<&LogLine>, Vec<f64>) =
        sample.lines.iter().map(|(line, weight)| (line, *weight)).unzip();
    let mut matcher = Matcher::new(lines.clone(), Matching::Words);
    let mut described = BTreeMap::new();
    for (position, row) in rows {
        let is_like = |line: &LogLine| {
            let entry = Entry::of_line(line);
            // Patterns that differ in their code have the same example.
            strip_code(&row.template) == row.template
                && entry.headline().lines().next() == row.example.lines().next()
        };
        let mut kept = matcher.keep_all(&row.filters, (0..lines.len()).collect());
        if row.filters.is_empty() {
            kept.retain(|index| lines.get(*index).copied().is_some_and(is_like));
        }
        // A row counts lines from before the window only if it has no others.
        if !is_early(row.current.last, sample.window) {
            kept.retain(|index| {
                lines.get(*index).is_some_and(|line| !is_early(line.at, sample.window))
            });
        }
        let members: Vec<&LogLine> =
            kept.iter().filter_map(|index| lines.get(*index).copied()).collect();
        let cause = if row.exception.is_empty() {
            find_separate_cause(&members, &lines, roles)
        } else {
            members.iter().find_map(|line| find_cause(line, row, roles))
        };
        let to_occurrence = |index: &usize| {
            let line = *lines.get(*index)?;
            let error = if row.exception.is_empty() {
                ErrorText::of_fields(line)
            } else {
                find_cause(line, row, roles)?;
                ErrorText::of_exception(line, roles)
            };
            Some(Occurrence::new(line, *weights.get(*index)?, error, roles))
        };
        let mut occurrences = Occurrences::default();
        if may_have_error(row) {
            occurrences.current = kept.iter().filter_map(to_occurrence).collect();
        }
        let hosts = list_hosts(&members, roles);
        let mut fields = BTreeMap::new();
        for line in &members {
            if let Some((_, host)) = record::find(line, roles, FieldRole::Origin) {
                fields.entry(host.to_owned()).or_insert_with(|| line.fields.clone());
            }
        }
        described.insert(*position, Members { hosts, fields, cause, occurrences });
    }
    described
}

/// `None` unless the line has the exception and the frame of the row.
fn find_cause(line: &LogLine, row: &PatternRow, roles: &Roles) -> Option<Cause> {
    let trace = record::find(line, roles, FieldRole::StackTrace).map(|(_, trace)| trace);
    let cause = find_root_cause(trace.unwrap_or(&line.message))?;
    if cause.exception != row.exception || cause.frame != row.frame {
        return None;
    }
    Some(Cause { exception: row.exception.clone(), message: cause.message.to_owned() })
}

/// For errors whose stack traces were shipped line by line: an exception that the same host logged
/// at the same moment. A sample loses the order of a trace, so the shortest is taken, because a
/// wrapper tends to repeat the message of its cause.
fn find_separate_cause(errors: &[&LogLine], lines: &[&LogLine], roles: &Roles) -> Option<Cause> {
    let follows = |line: &LogLine, error: &LogLine| {
        let delay = line.at.zip(error.at).map(|(at, start)| at.0 - start.0);
        error.severity == Severity::Error
            && line.id != error.id
            && delay.is_some_and(|micros| (0..=TRACE_MICROS).contains(&micros))
            && record::find(line, roles, FieldRole::Origin)
                == record::find(error, roles, FieldRole::Origin)
    };
    let mut titles = Vec::new();
    for &line in lines {
        let title = line.message.trim_start_matches("Caused by: ");
        if is_exception(title) && errors.iter().any(|error| follows(line, error)) {
            titles.push(title);
        }
    }
    let title = titles.into_iter().min_by_key(|title| title.len())?;
    let message = title.split_once(": ").map_or("", |(_, message)| message);
    Some(Cause { exception: find_class(title)?.to_owned(), message: message.to_owned() })
}

fn list_hosts(lines: &[&LogLine], roles: &Roles) -> Vec<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for (_, host) in lines.iter().filter_map(|line| record::find(line, roles, FieldRole::Origin)) {
        *counts.entry(host).or_default() += 1;
    }
    let mut hosts: Vec<_> = counts.into_iter().collect();
    hosts.sort_by_key(|(_, count)| Reverse(*count));
    hosts.into_iter().map(|(host, _)| host.to_owned()).collect()
}
