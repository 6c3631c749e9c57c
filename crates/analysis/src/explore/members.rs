//! Looks up what the row of a pattern does not hold, in the sampled lines of its result.

use super::annotation::Part;
use super::selector::{Matcher, Matching};
use super::stored::{find_annotation, find_part};
use crate::record::{self, read_document};
use crate::registry::EvidenceStore;
use api::explore::{LogLine, PatternRow, Severity};
use evidence::search::sample;
use evidence::stack_trace::{find_class, find_root_cause, is_exception};
use evidence::telemetry::{FieldRole, Roles};
use ledger::id::EvidenceId;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The lines of one stack trace reach a shipper within this time.
const TRACE_MICROS: i64 = 50_000;
/// How a Python traceback, or a frame of the JVM, Node.js or .NET, starts a string of JSON.
const LONE_TRACE_LINES: [&str; 4] = ["\"Traceback (most", "\"\\tat ", "\"    at ", "\"   at "];

/// What the lines of a pattern say, as far as the sample shows it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Members {
    /// The hosts or pods that logged them, the most frequent first.
    pub hosts: Vec<String>,
    pub cause: Option<Cause>,
}

/// An exception with its message.
#[derive(Clone, Debug)]
pub(crate) struct Cause {
    pub exception: String,
    pub message: String,
}

/// One for each row. It reads the first sample of the window, or of the baseline for rows that the
/// window lacks, and only if a row lacks a service or may have an exception.
pub(crate) async fn describe_members(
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
            let may_have_cause = !row.exception.is_empty() || row.severity == Severity::Error;
            is_in_sample && (row.services.is_empty() || id == result && may_have_cause)
        };
        let wanted: BTreeMap<usize, PatternRow> =
            rows.iter().cloned().enumerate().filter(|(_, row)| is_wanted(row)).collect();
        if wanted.is_empty() {
            continue;
        }
        let roles = annotation.roles.clone();
        let time_field = annotation.search.time_field.clone();
        let found = store.parse(id, move |body| {
            // Reading the lines is the slow part, so it is spared where they could add nothing.
            let text = std::str::from_utf8(body.bytes).ok()?;
            let needs_lines =
                |row: &PatternRow| row.services.is_empty() || !row.exception.is_empty();
            if !wanted.values().any(needs_lines)
                && !LONE_TRACE_LINES.iter().any(|start| text.contains(start))
            {
                return Some(BTreeMap::new());
            }
            let slices = sample::read(body.bytes, &time_field)?.into_iter().flatten();
            let documents = slices.flat_map(|slice| slice.lines);
            let lines: Vec<_> = documents.map(|line| read_document(id, line, &roles)).collect();
            Some(describe_each(&wanted, &lines, &roles))
        });
        // The rows are complete without this, so a sample that was redacted is passed over.
        for (position, members) in found.await.unwrap_or_default() {
            if let Some(slot) = described.get_mut(position) {
                *slot = members;
            }
        }
    }
    described
}

fn describe_each(
    rows: &BTreeMap<usize, PatternRow>,
    lines: &[LogLine],
    roles: &Roles,
) -> BTreeMap<usize, Members> {
    let mut matcher = Matcher::new(lines.iter().collect(), Matching::Words);
    let mut described = BTreeMap::new();
    for (position, row) in rows {
        let is_like = |line: &LogLine| line.message.lines().next() == row.example.lines().next();
        let mut members: Vec<&LogLine> = lines.iter().filter(|line| is_like(line)).collect();
        if (row.services.is_empty() || row.exception.is_empty()) && !row.filters.is_empty() {
            let kept = matcher.keep_all(&row.filters, (0..lines.len()).collect());
            members = kept.into_iter().filter_map(|index| lines.get(index)).collect();
        }
        let cause = if row.exception.is_empty() {
            find_separate_cause(&members, lines, roles)
        } else {
            members.iter().find_map(|line| find_cause(line, row, roles))
        };
        described.insert(*position, Members { hosts: list_hosts(&members, roles), cause });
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
fn find_separate_cause(errors: &[&LogLine], lines: &[LogLine], roles: &Roles) -> Option<Cause> {
    let follows = |line: &LogLine, error: &LogLine| {
        let delay = line.at.zip(error.at).map(|(at, start)| at.0 - start.0);
        error.severity == Severity::Error
            && line.id != error.id
            && delay.is_some_and(|micros| (0..=TRACE_MICROS).contains(&micros))
            && record::find(line, roles, FieldRole::Origin)
                == record::find(error, roles, FieldRole::Origin)
    };
    let mut titles = Vec::new();
    for line in lines {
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
    let mut hosts = Vec::from_iter(counts);
    hosts.sort_by_key(|(_, count)| Reverse(*count));
    hosts.into_iter().map(|(host, _)| host.to_owned()).collect()
}
