//! Lists the alerts of the last two weeks, and opens an incident for one of them.
//!
//! Each source's history becomes `episodes` of alerts that fired together, and those become `rows`.
//! `opening` turns a chosen episode into Alertmanager's JSON, which starts the usual first look.

mod episodes;
mod filter;
mod opening;
mod rows;
mod subjects;

use crate::tasks::spawn_blocking;
use crate::{Engine, failed};
use api::alerts::{AlertSource, PastAlerts};
use api::caller::Session;
use api::error::ApiError;
use evidence::display::{format_count, shorten};
use evidence::reading::Reason;
use filter::Filter;
use ledger::id::ActorId;
use sources::alert_history::{AlertHistory, name_rule};
use std::time::Duration;

/// However many people open the page, a source is asked for what is new only this often.
const REUSE_TIME: Duration = Duration::from_secs(30);
/// The limit on a source's error message, which may quote a whole query.
const MAX_DETAIL_CHARS: usize = 200;

impl Engine {
    pub(super) async fn read_past_alerts(
        &self,
        session: &Session,
        filter: &str,
    ) -> Result<PastAlerts, ApiError> {
        let me = &self.require_account(session, "could not list the alerts")?.actor.id;
        let mut histories = Vec::new();
        for name in &self.list_default_sources() {
            if self.may_query(me, name).await?
                && let Some(history) = self.sources.read_alert_history(name, REUSE_TIME)
            {
                histories.push((name.clone(), history));
            }
        }
        let mut list = PastAlerts { now: self.clock.now(), ..PastAlerts::default() };
        let (sources, filter) = (self.sources.clone(), Filter::parse(filter));
        let arrange = move || {
            for (source, history) in &histories {
                list.sources.push(describe_source(source, history));
                rows::add_rows(&mut list, source, history, &sources.roles(source), &filter);
            }
            list.omitted_rows = rows::keep_first_rows(&mut list.rows, list.now);
            list
        };
        spawn_blocking(arrange).await.map_err(failed)
    }

    /// A failure of the check is an error, so that it never looks like a source without alerts.
    async fn may_query(&self, actor: &ActorId, source: &str) -> Result<bool, ApiError> {
        match self.authorize_source(actor, source).await {
            Ok(()) => Ok(true),
            Err(ApiError::Refused { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

fn describe_source(name: &str, history: &AlertHistory) -> AlertSource {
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

fn explain(reason: &Reason) -> String {
    match reason.detail.trim() {
        "" => reason.what.clone(),
        detail => format!("{} ({})", reason.what, shorten(detail, MAX_DETAIL_CHARS)),
    }
}
