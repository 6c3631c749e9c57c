//! Finds the earliest new log line, at any level, as one more answer to "What moved first?".
//!
//! It must come from the failing service or from one that stopped working with it, and begin no later
//! than the failure. For example, `mail` stops sending at 10:02, and has logged the notice `quota
//! used up` since 10:01.
//!
//! A service that moved first counts too. A message below the level of a warning must keep recurring,
//! unlike the lines of a start.

use super::Viewpoint;
use super::clusters::Clusters;
use super::failing::Focus;
use super::line::quote_pattern;
use super::links::CLOCK_SECS;
use crate::changes::find::logs::{find_service, is_new};
use crate::changes::relate::services::Findings;
use crate::changes::relate::services::row::{Row, Rows};
use api::changes::{Answer, EventKind, OrderOfEvents, PatternLead, SignalKind};
use api::explore::{PatternRow, Severity};
use evidence::time::Micros;

/// A metric shows a stop up to this much later than a log or another metric does.
const TOGETHER_SECS: i64 = 60;
/// Both sides of a connection log one event within this time.
const SAME_EVENT_SECS: i64 = 1;
/// The errors of one failure begin within this time, as one timeout after another expires.
const SAME_FAILURE_SECS: i64 = 15;
/// Fewer lines, or lines within a shorter time, may be those of a periodic job or a start.
const MIN_RECURRING_LINES: u64 = 5;
const MIN_RECURRING_SECS: i64 = 30;
/// A rollout or a crash loop repeats the lines of a start, but seldom this often within a scan.
const MIN_LINES_AFTER_START: u64 = 50;
/// Routine lines, such as those of a periodic save, can be too rare for a baseline. So a line that
/// began longer than this before the failure must be as frequent as one after a start.
const RECENT_SECS: i64 = 300;

struct Candidate<'a> {
    lead: &'a PatternLead,
    service: String,
    first: Micros,
}

impl Candidate<'_> {
    /// Whether it says more than the failing service's error: it came before that, or it is another
    /// service's side of the same event.
    fn adds_to(&self, error: &PatternLead) -> bool {
        let own = &self.lead.pattern;
        // What breaks once, such as a disk, is logged once, and its effects follow at once.
        let is_one_off = own.current.count == 1
            && !own.exception.is_empty()
            && own.exception != error.pattern.exception;
        let lead_secs = if is_one_off {
            0
        } else if own.severity == Severity::Error {
            SAME_FAILURE_SECS
        } else if find_service(error).as_ref() == Some(&self.service) {
            SAME_EVENT_SECS
        } else {
            -SAME_EVENT_SECS
        };
        let began = error.pattern.current.first.filter(|_| error.pattern.baseline.count == 0);
        began.is_none_or(|began| self.first.plus_secs(lead_secs) < began)
    }
}

/// `order` has the other answers about what moved and what fails.
pub(super) fn find(
    findings: &Findings,
    rows: &Rows<'_>,
    focus: &Focus<'_>,
    order: &OrderOfEvents,
    viewpoint: Viewpoint<'_>,
) -> Option<Answer> {
    let began = focus.began.unwrap_or_else(|| focus.find_onset());
    let is_involved = |row: &Row<'_>| {
        let is_in = |answers: &[Answer]| answers.iter().any(|answer| answer.service == row.name);
        Clusters { instances: &findings.instances }.are_together(&row.name, &focus.row.name)
            || is_in(&order.moved)
            || has_stopped_at(row, began) && !is_in(&order.passing_on)
    };
    let mut candidates = Vec::new();
    for lead in findings.patterns.iter().chain(&findings.new_lines) {
        if let Some((service, first)) = find_service(lead).zip(lead.pattern.current.first)
            && is_new(&lead.pattern)
            && viewpoint.shows(&lead.key)
            && let Some(row) = rows.get(&service)
            && is_involved(row)
            && viewpoint.shows_row(row)
            && leads_up_to(&lead.pattern, row, began)
        {
            candidates.push(Candidate { lead, service, first });
        }
    }
    let quoted = Vec::from_iter(order.failing.iter().flat_map(|answer| &answer.sentences));
    let is_quoted = |lead: &PatternLead| quoted.iter().any(|sentence| sentence.key == lead.key);
    if let Some(error) = findings.patterns.iter().find(|lead| is_quoted(lead)) {
        candidates.retain(|candidate| candidate.adds_to(error));
    }
    let earliest = candidates.iter().map(|candidate| candidate.first).min()?;
    candidates.retain(|candidate| candidate.first <= earliest.plus_secs(SAME_EVENT_SECS));
    let Candidate { lead, service, first } = candidates
        .iter()
        .min_by_key(|candidate| (candidate.service != focus.row.name, candidate.first))?;
    let mut answer = quote_pattern(lead, Some(*first), rows.get(service)?);
    answer.is_sampled = lead.pattern.current.is_estimate;
    Some(answer)
}

/// Whether the service began to fail, went down or ceased some work at about that time.
fn has_stopped_at(row: &Row<'_>, at: Micros) -> bool {
    use SignalKind::{Down, Errors, Stopped};
    let stops = row.own.iter().filter(|signal| matches!(signal.kind, Down | Errors | Stopped));
    let measured = stops.filter(|signal| signal.stands_out()).map(|signal| signal.shift.began);
    let logged = row.patterns.iter().filter(|pattern| pattern.needs_row);
    let mut starts = measured.chain(logged.map(|pattern| pattern.began)).flatten();
    starts.any(|start| (start.secs() - at.secs()).abs() <= TOGETHER_SECS)
}

/// Whether the line came first and went on during the failure. A warning or error needs only to have
/// come just before it.
fn leads_up_to(
    PatternRow { current, severity, .. }: &PatternRow,
    row: &Row<'_>,
    failure: Micros,
) -> bool {
    let Some((first, last)) = current.first.zip(current.last) else { return false };
    // Such a line is listed as a change.
    let is_setting = row
        .events
        .iter()
        .any(|event| event.kind == EventKind::Setting && event.at.secs() == first.secs());
    let is_at_start = row.events.iter().any(|event| {
        (event.is_release() || matches!(event.kind, EventKind::Restart | EventKind::OomKill))
            && (event.at.secs() - first.secs()).abs() <= TOGETHER_SECS
    });
    let is_old = first < failure.plus_secs(-RECENT_SECS);
    let min_lines = if is_at_start || is_old { MIN_LINES_AFTER_START } else { MIN_RECURRING_LINES };
    let recurs =
        current.count >= min_lines && last >= failure.max(first.plus_secs(MIN_RECURRING_SECS));
    let is_warning = matches!(severity, Severity::Error | Severity::Warn)
        && last >= failure.plus_secs(-TOGETHER_SECS);
    first <= failure.plus_secs(CLOCK_SECS) && (recurs && !is_setting || is_warning)
}
