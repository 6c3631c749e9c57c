//! Finds what page one leaves out or may overstate, because the record has a gap.
//!
//! These are open points too. They are sentences, unlike a [`Lint`](super::Lint).

use crate::summary::{
    describe_late_trigger, find_unanswered_resolution, format_minute, has_lost_summary,
    lacks_impact,
};
use evidence::time::Micros;
use ledger::model::state::State;
use ledger::rules::impact::{is_alert, list_recoveries};
use ledger::rules::{ImpactPeriod, list_impact_periods};

/// The open point that resolving the incident answers.
pub const UNRESOLVED_GAP: &str =
    "The alerts have resolved, but the report still says “Investigating”.";
/// The open point that writing the impact answers.
pub const IMPACT_GAP: &str = "The report has no statement of the impact.";

/// Two entries for the same recovery differ by this much if one is given to the minute.
const MAX_SAME_RECOVERY_SECS: i64 = 60;

/// Plain sentences, in reading order.
pub(crate) fn list_gaps(state: &State) -> Vec<String> {
    let mut gaps = Vec::new();
    if state.is_first_edition() {
        return gaps;
    }
    gaps.extend(find_unanswered_resolution(state).map(|_| UNRESOLVED_GAP.to_owned()));
    gaps.extend(lacks_impact(state).then(|| IMPACT_GAP.to_owned()));
    if has_lost_summary(state) {
        gaps.push("The report has no summary, because the last status is out of date.".to_owned());
    }
    gaps.extend(describe_late_trigger(state));
    if state.find_period_choice().is_some() {
        gaps.extend(describe_uncounted_alert(state));
        return gaps;
    }
    let (periods, recoveries) = (list_impact_periods(state), list_recoveries(state));
    for (position, period) in periods.iter().enumerate() {
        let is_over = position + 1 < periods.len() || state.past_onset().is_some();
        if period.ended.is_none() && is_over && periods.len() > 1 {
            gaps.push(format!(
                "The period of impact from {} has no known end, so the report does not say \
                 how long the impact lasted.",
                format_minute(state, period.began)
            ));
        }
        gaps.extend(describe_early_recovery(state, *period, &recoveries));
    }
    gaps
}

/// Whoever chose the periods could not know of a later alert.
fn describe_uncounted_alert(state: &State) -> Option<String> {
    let chosen_at = state.find_period_choice()?.stamp.at;
    let counted_until = list_impact_periods(state).last()?.ended?.max(chosen_at);
    let alerts = state
        .timeline_entries()
        .filter(|entry| is_alert(state, entry) && !state.is_retracted(entry.id));
    let fired = alerts.map(|entry| entry.occurred.at).filter(|at| counted_until < *at).min()?;
    Some(format!(
        "The alert at {} fired after the periods of impact were chosen, so it is not counted.",
        format_minute(state, fired)
    ))
}

fn describe_early_recovery(
    state: &State,
    period: ImpactPeriod,
    recoveries: &[Micros],
) -> Option<String> {
    let ended = period.ended?;
    let first = recoveries.iter().copied().find(|at| period.began < *at)?;
    (first.plus_secs(MAX_SAME_RECOVERY_SECS) < ended).then(|| {
        format!(
            "The time between the recoveries at {} and {} is counted as impact, because no onset \
             is recorded between them.",
            format_minute(state, first),
            format_minute(state, ended)
        )
    })
}
