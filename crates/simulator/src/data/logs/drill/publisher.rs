//! The publisher's lines: its batches, its release and its scaling.

use std::ops::Range;

use super::{list_ticks, pick};
use crate::data::logs::wording::{Batches, log_publisher_event};
use crate::data::metrics::model::publisher_per_sec;
use crate::drill::{Drill, FORMER_VERSION, RELEASED_VERSION, Remedy};
use crate::store::Document;

/// As they have been since September.
const BATCH_SIZE: i64 = 240;
const BUDGET_SECS: i64 = 240;
/// How often the successful batches are summarized.
const SUMMARY_SECS: u32 = 60;
/// A summary reads the publisher's rate as often as Prometheus does.
const RATE_STEP_SECS: u8 = 15;
/// How often a batch times out while a broker is blocked.
const TIMEOUT_SECS: u32 = 15;

/// The lines in `span`, and perhaps some outside it.
pub fn lines(drill: &Drill, span: &Range<i64>) -> Vec<Document> {
    let summaries = list_ticks(span, SUMMARY_SECS, 37).map(|at| log_summary(drill, at));
    // A batch fails only after it has waited for its whole budget.
    let is_overdue =
        |at: &i64| [*at - BUDGET_SECS, *at].iter().all(|at| drill.find_blocked(*at).is_some());
    let timeouts = list_ticks(span, TIMEOUT_SECS, 3).filter(is_overdue).map(|at| {
        let publisher = pick(drill.count_publishers(at - BUDGET_SECS), 321, at);
        describe_batches(publisher, 1).log_timeout(at * 1_000 + pick(1_000, 322, at))
    });
    summaries.chain(timeouts).chain(list_changes(drill)).collect()
}

fn describe_batches(publisher: i64, count: i64) -> Batches {
    Batches { publisher, size: BATCH_SIZE, budget_ms: BUDGET_SECS * 1_000, count }
}

#[expect(clippy::cast_possible_truncation, reason = "a minute has a few thousand batches")]
fn log_summary(drill: &Drill, at: i64) -> Document {
    let steps = (at - i64::from(SUMMARY_SECS)..at).step_by(RATE_STEP_SECS.into());
    let messages =
        steps.map(|step| publisher_per_sec(drill, step)).sum::<f64>() * f64::from(RATE_STEP_SECS);
    // No batch has waited for longer than the stall has lasted.
    let waited_ms = drill
        .find_blocked(at)
        .map_or(0, |_| (96_000 + pick(40_000, 326, at)).min((at - drill.blocked_at()) * 1_000));
    let duration_ms = 1_100 + pick(200, 323, at) + waited_ms;
    describe_batches(pick(drill.count_publishers(at), 324, at), messages as i64 / BATCH_SIZE)
        .log_success(at * 1_000 + pick(1_000, 325, at), duration_ms)
}

fn list_changes(drill: &Drill) -> impl Iterator<Item = Document> {
    let message = format!("publisher {RELEASED_VERSION} deployed, replacing {FORMER_VERSION}");
    let release =
        log_publisher_event(drill.released_at() * 1_000, "INFO", "deployed", message.into());
    let scaling = drill.find_applied(Remedy::AddPublishers).map(|at| {
        let (before, after) = (drill.count_publishers(at - 1), drill.count_publishers(at));
        let message = format!("publisher scaled from {before} to {after} instances");
        log_publisher_event(at * 1_000, "INFO", "scaled", message.into())
    });
    [release].into_iter().chain(scaling)
}
