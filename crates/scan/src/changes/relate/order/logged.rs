//! Lists what is new in the logs: each service's largest pattern that the baseline lacks, at any level.
//!
//! A line is dated by the lines that it counts. For example, `mail` logs `connection lost` twice at a
//! restart at 09:47, and 57 times from 10:00 on. The line counts 57, and has the time 10:00.

use super::line::quote_pattern;
use crate::changes::find::logs::find_service;
use evidence::time::{Micros, Window};
use service_types::changes::{Answer, PatternLead};
use service_types::explore::{PatternRow, Severity};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Fewer lines may be those of a start, or of a periodic job that the baseline missed.
const MIN_LINES: u64 = 5;

/// The time within which the first of the counted lines was logged.
#[derive(Clone, Copy)]
struct StartRange {
    earliest: Micros,
    latest: Micros,
}

/// The earliest come first. Each service's first new error that is too rare follows, to fill free places, if there
/// `is_trouble` or any other pattern is listed. A healthy system logs such an error now and then.
///
/// A pattern that the days before the baseline also have yields to a new one, and its line says so.
pub(super) fn list<'a>(
    patterns: impl Iterator<Item = &'a PatternLead>,
    scanned: Window,
    is_trouble: bool,
) -> Vec<Answer> {
    let new = patterns.filter(|lead| lead.pattern.baseline.count == 0);
    let (mut frequent, mut rare): (Vec<&PatternLead>, Vec<&PatternLead>) =
        new.partition(|lead| lead.pattern.current.count >= MIN_LINES);
    frequent.sort_by_key(|lead| (lead.pattern.has_returned(), Reverse(lead.pattern.current.count)));
    let mut services = BTreeSet::new();
    frequent.retain(|lead| services.insert(find_service(lead)));
    rare.retain(|lead| {
        (is_trouble || !frequent.is_empty())
            && lead.pattern.severity == Severity::Error
            && !lead.pattern.has_returned()
            && frequent.iter().all(|other| !other.shares_error_with(lead))
    });
    for leads in [&mut frequent, &mut rare] {
        leads.sort_by_key(|lead| {
            let earliest = find_beginning(lead, scanned).map(|beginning| beginning.earliest);
            (lead.pattern.has_returned(), earliest.is_none(), earliest)
        });
    }
    services.clear();
    rare.retain(|lead| services.insert(find_service(lead)));
    frequent.into_iter().chain(rare).map(|lead| describe(lead, scanned)).collect()
}

/// `None` if neither the first line nor the trend dates the counted lines.
fn find_beginning(lead: &PatternLead, scanned: Window) -> Option<StartRange> {
    let PatternRow { current, trend, .. } = &lead.pattern;
    let is_before_window = current.last.is_some_and(|last| last < scanned.start);
    let counted_from = lead.find_start(scanned);
    if let Some(first) = current.first.filter(|first| *first >= counted_from || is_before_window) {
        return Some(StartRange { earliest: first, latest: first });
    }
    let part = i64::try_from(trend.iter().position(|count| *count > 0)?).ok()?;
    let parts = i64::try_from(trend.len()).ok()?;
    let [earliest, end] =
        [part, part + 1].map(|part| scanned.start.plus_secs(scanned.secs() * part / parts));
    Some(StartRange { earliest, latest: current.last.map_or(end, |last| last.min(end)) })
}

fn describe(lead: &PatternLead, scanned: Window) -> Answer {
    let mut answer = quote_pattern(lead, scanned);
    if let Some(StartRange { earliest, latest }) = find_beginning(lead, scanned) {
        answer.at = Some(latest);
        answer.is_sampled = earliest != latest || lead.pattern.current.is_estimate;
    }
    answer
}
