//! Lists the alerts of the last two weeks, and opens an incident for one of them.
//!
//! Each source's history becomes `episodes` of alerts that fired together, and those become `rows`.
//! `opening` turns a chosen episode into Alertmanager's JSON, which starts the usual first look.

mod episodes;
pub(crate) mod filter;
pub(crate) mod opening;
pub(crate) mod rows;
mod subjects;

use super::Alerts;
use evidence::display::{format_count, shorten};
use evidence::reading::Reason;
use ledger::id::ActorId;
use service_types::alerts::AlertSource;
use service_types::error::ApiError;
use sources::alert_history::{AlertHistory, name_rule};

/// The limit on a source's error message, which may quote a whole query.
pub(crate) const MAX_DETAIL_CHARS: usize = 200;

impl Alerts {
    /// A failure of the check is an error, so that it never looks like a source without alerts.
    pub(crate) async fn may_query(&self, actor: &ActorId, source: &str) -> Result<bool, ApiError> {
        match self.access.authorize_source(actor, source).await {
            Ok(()) => Ok(true),
            Err(ApiError::Refused { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

pub(crate) fn explain(reason: &Reason) -> String {
    match reason.detail.trim() {
        "" => reason.what.clone(),
        detail => format!("{} ({})", reason.what, shorten(detail, MAX_DETAIL_CHARS)),
    }
}

pub(crate) fn describe_source(name: &str, history: &AlertHistory) -> AlertSource {
    let mut source = AlertSource::default();
    (source.name, source.covered) = (name.to_owned(), history.covered);
    source.is_reading = history.is_reading;
    let listed = format!("Its alerts are listed only for {}.", history.covered.text());
    source.failure = history.failure.as_ref().map(|reason| {
        let cause = explain(reason);
        match history.covered.secs() {
            0 => format!("Could not read the alerts of {name}: {cause}."),
            _ => format!("Could not read all alerts of {name}: {cause}. {listed}"),
        }
    });
    let notes = &mut source.notes;
    if history.is_cut {
        notes.push(format!("{name} is too slow or has too many alerts for two weeks. {listed}"));
    }
    if history.lacks_rules {
        notes.push(format!("So many rules fired on {name} that the busiest may be missing."));
    }
    if let Some(why) = &history.partial {
        let why = shorten(why, MAX_DETAIL_CHARS);
        notes
            .push(format!("Alerts of {name} may be missing, as a response was incomplete: {why}."));
    }
    let mut summaries = history.alerts.iter().filter(|(_, track)| track.is_summary);
    if let Some((labels, _)) = summaries.next() {
        let mut rules = shorten(name_rule(labels), MAX_DETAIL_CHARS);
        let others = summaries.count();
        rules.extend((others > 0).then(|| format!(" and {}", format_count(others, "other rule"))));
        notes.push(format!(
            "The alerts of {rules} on {name} are too many to list one by one, and are listed by rule."
        ));
    }
    let is_whole = history.is_complete() && source.failure.is_none() && notes.is_empty();
    if is_whole && history.alerts.is_empty() {
        notes.push(format!("{name} has no alerts in its ALERTS series for the last two weeks."));
    }
    source
}
