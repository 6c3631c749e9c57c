//! Keeps one outage in one incident.
//!
//! This module lists the incidents that may be the same outage. `moving` merges them or moves an alert
//! out, `routing` sends later notifications after their alerts, `gaps` notes which groups have
//! unknown alerts, `closing` closes an incident that is `untouched`, `retention` deletes it later, and
//! `previous` finds an alert's last incident. `explained` labels the changes of a resolved one.
//! All of them start from the cached summaries, so that none loads every incident.

mod closing;
mod explained;
mod gaps;
mod moving;
mod previous;
mod retention;
mod routing;
mod scope;
mod untouched;

pub use routing::{AlertRoute, RoutedIncident};

use crate::incidents::alert_facts::SENDER_LABEL;
use crate::incidents::listing::Summary;
use crate::requests::actors::signed_in;
use crate::tasks::Rounds;
use crate::{Engine, failed};
use api::caller::Session;
use api::error::ApiError;
use api::related::{Link, LinkKind, Nearby, Related, Relatives};
use async_trait::async_trait;
use evidence::telemetry::is_usual_place_label;
use ledger::id::{LedgerId, Slug, TimelineEntryId};
use ledger::model::transfers::Transfers;
use ledger::subjects::alert::transfers::check_merge;
use ledger::view::timeline;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// The `for` durations of the rules that one fault trips commonly range from 0 to 15 minutes.
const NEARBY_SECS: i64 = 900;
/// An alert's notification, and so its incident, can come this long after it.
const MAX_NOTIFICATION_DELAY_SECS: i64 = 600;
/// About what the overview has room for. More appear as these are merged.
const MAX_NEARBY: usize = 5;

#[async_trait]
impl Related for Engine {
    async fn list_related(
        &self,
        session: &Session,
        slug: &Slug,
        is_scoped: bool,
    ) -> Result<Relatives, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let transfers = state.transfers();
        let began =
            state.find_first_firing().or(timeline::onset(&state)).filter(|_| !state.is_over());
        let mut relatives = Relatives::default();
        if began.is_none() && state.alert().is_none() && transfers == Transfers::default() {
            return Ok(relatives);
        }
        let mut summaries = self.list_summaries(session).await?;
        // A drill is related to nothing. An earlier drill would give its answer away.
        summaries.retain(|summary| !summary.is_drill);
        relatives.links = list_links(&transfers, &summaries);
        let own = summaries.iter().find(|summary| summary.ledger == ledger);
        let Some(own) = own else { return Ok(relatives) };
        relatives.previous = self.find_previous(own, &summaries).await;
        let Some(began) = began else { return Ok(relatives) };

        let is_linked =
            |other: &Summary| relatives.links.iter().any(|link| link.slug == other.row.slug);
        let others = summaries.iter().filter(|other| other.ledger != ledger && !is_linked(other));
        let mut nearby: Vec<_> = others
            .filter_map(|other| Some((measure_offset(own, other)?, other.as_ref())))
            .collect();
        nearby.sort_by_key(|(offset_secs, _)| offset_secs.abs());
        relatives.may_change = !nearby.is_empty()
            || self.clock.now() < began.plus_secs(NEARBY_SECS + MAX_NOTIFICATION_DELAY_SECS);
        let actor = &signed_in(session)?.actor;
        let roles = self.sources.merge_roles();
        for (offset_secs, other) in nearby {
            let is_inside = !is_scoped
                || scope::shares_scope(&own.alerts.whereabouts, &other.alerts.whereabouts, &roles);
            let rows = if is_inside {
                relatives.unlisted += usize::from(relatives.nearby.len() == MAX_NEARBY);
                &mut relatives.nearby
            } else {
                relatives.outside_count += 1;
                &mut relatives.outside
            };
            if rows.len() == MAX_NEARBY {
                continue;
            }
            let other_incident = self.load_incident_through(&other.ledger, other.seq).await?;
            let other_state = other_incident.lock().await.state.clone();
            let mut row = Nearby::new(other.row.slug.clone(), other.row.title.clone(), offset_secs);
            row.has_alert = other.alerts.first_fired.is_some();
            row.can_merge = check_merge(&other_state, &state, actor).is_ok();
            rows.push(row);
        }
        Ok(relatives)
    }

    async fn merge_incident(
        &self,
        session: &Session,
        slug: &Slug,
        other: &Slug,
    ) -> Result<(), ApiError> {
        let (target, _) = self.authorize_incident(session, slug).await?;
        let (source, _) = self.authorize_incident(session, other).await?;
        let (engine, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that it ends even if the client disconnects.
        self.tasks()
            .spawn("alert_move", async move { engine.merge(&actor, &source, &target).await })
            .await
            .map_err(failed)?
    }

    async fn move_alert_out(
        &self,
        session: &Session,
        slug: &Slug,
        entry: TimelineEntryId,
    ) -> Result<Slug, ApiError> {
        let (source, _) = self.authorize_incident(session, slug).await?;
        let (engine, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that it ends even if the client disconnects.
        let moving = async move { engine.move_out(&actor, &source, entry).await };
        let destination = self.tasks().spawn("alert_move", moving).await.map_err(failed)??;
        // Somebody else may have moved it earlier, to an incident that is private by now.
        let slug = self.find_slug(&destination).await?;
        self.authorize_incident(session, &slug).await?;
        Ok(slug)
    }
}

impl Engine {
    /// Finishes the moves that a crash has interrupted. With `close_after`, it also closes the incidents
    /// that nobody has touched, once their alerts have been resolved for that long. Runs forever.
    pub(crate) async fn tidy_alerts(self, rounds: Rounds, close_after: Option<Duration>) {
        let close_after_secs = close_after.and_then(|after| i64::try_from(after.as_secs()).ok());
        let mut closer = close_after_secs.map(closing::Closer::new);
        loop {
            rounds.wait().await;
            // A failure is logged, and the next round tries again.
            let is_moving =
                |summary: &Summary| summary.alerts.transfers.find_incomplete().is_some();
            for ledger in self.0.summaries.list_matching(is_moving) {
                let _ = self.complete_departures(&ledger).await;
                self.0.summaries.invalidate(&ledger);
            }
            if let Some(closer) = &mut closer {
                closer.close_due(&self).await;
            }
        }
    }
}

/// How long after `own` the other incident began, if that is near and both are in one environment.
/// Only the usual labels of places hide an incident. Any other puts it outside the `scope`, where it is counted.
fn measure_offset(own: &Summary, other: &Summary) -> Option<i64> {
    // At least one incident must have an alert. If people opened both, they meant them to be
    // separate.
    own.alerts.first_fired.or(other.alerts.first_fired)?;
    let began = |summary: &Summary| summary.alerts.first_fired.or(summary.row.onset);
    let offset_secs = began(other)?.secs() - began(own)?.secs();
    let is_near = offset_secs.abs() <= NEARBY_SECS && !is_elsewhere(&own.labels, &other.labels);
    (other.ended().is_none() && is_near).then_some(offset_secs)
}

/// Whether the labels of two incidents name different environments.
fn is_elsewhere(own: &BTreeMap<String, String>, other: &BTreeMap<String, String>) -> bool {
    own.iter().any(|(name, value)| {
        (name == SENDER_LABEL || is_usual_place_label(name))
            && other.get(name).is_some_and(|theirs| theirs != value)
    })
}

fn list_links(transfers: &Transfers, visible: &[Arc<Summary>]) -> Vec<Link> {
    let to_link = |ledger: &LedgerId, kind: LinkKind| {
        let row = &visible.iter().find(|summary| summary.ledger == *ledger)?.row;
        Some(Link::new(row.slug.clone(), row.title.clone(), kind))
    };
    let departures = transfers.departures.iter().filter_map(|departure| match departure.alert {
        Some(_) => to_link(&departure.to, LinkKind::AlertMovedTo),
        None => to_link(&departure.to, LinkKind::MergedInto),
    });
    let arrivals = transfers.arrivals.iter().filter_map(|arrival| {
        let kind = if arrival.is_merge { LinkKind::MergedFrom } else { LinkKind::AlertMovedFrom };
        to_link(&arrival.from, kind)
    });
    departures.chain(arrivals).collect()
}
