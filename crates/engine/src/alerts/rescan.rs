//! Starts a first look later, or repeats its scans for another time, when a person asks for that.

use super::first_look::{FirstLook, name_lease};
use crate::access::source_access::authorize_contributor;
use crate::parsing::parse_evidence;
use crate::requests::actors::signed_in;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::backend::Session;
use api::changes::{Start, Windows};
use api::error::ApiError;
use evidence::import::paste::{Context, FiringAlert, read_alert};
use ledger::id::{LedgerId, Slug};
use ledger::model::actor::Actor;
use ledger::model::state::State;
use ledger::model::webhook::is_notification;
use ledger::rules::alert::{FirstLookStatus, MAX_FIRST_LOOK_SECS};
use scan::changes::measure_coverage;
use std::sync::atomic::{AtomicBool, Ordering};

const OPERATION: &str = "could not scan";
const USE_THE_PAGE: &str = "Scan the sources on What changed instead.";

/// The time for which scans are repeated.
#[derive(Clone, Copy)]
pub(super) enum Period {
    /// The last period of the impact, up to now.
    Latest,
    /// The first episode or the start of a climb.
    Origin,
    /// The time of the latest scans, so that only the scope differs.
    Scanned,
}

fn choose_origin_windows(state: &State) -> Result<Windows, ApiError> {
    let explain = |why: &str| refuse(OPERATION, why, USE_THE_PAGE);
    let origin =
        Start::find_origin(state).ok_or_else(|| explain("no earlier episode or climb is known"))?;
    origin
        .choose_windows(state)
        .ok_or_else(|| explain("no healthy period was found before the fault"))
}

impl Engine {
    pub(super) async fn rescan(
        &self,
        session: &Session,
        slug: &Slug,
        period: Period,
    ) -> Result<(), ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let (engine, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that a recorded first look starts even if the client disconnects.
        let start = async move { engine.restart_first_look(&actor, ledger, &state, period).await };
        self.tasks().spawn("first_look", start).await.map_err(failed)?
    }

    /// Does nothing while a first look is running. The first look uses only the sources that the
    /// actor may use.
    pub(super) async fn restart_first_look(
        &self,
        actor: &Actor,
        ledger: LedgerId,
        state: &State,
        period: Period,
    ) -> Result<(), ApiError> {
        authorize_contributor(state, actor)?;
        let alert = state
            .alert()
            .ok_or_else(|| refuse(OPERATION, "the incident has no alert", USE_THE_PAGE))?;
        if state.find_first_look_interruption().is_some() {
            return Err(refuse(OPERATION, "something in the incident was redacted", USE_THE_PAGE));
        }
        let given_windows = match period {
            Period::Latest => None,
            Period::Scanned => measure_coverage(state).windows.filter(|_| alert.deadline.is_some()),
            Period::Origin => Some(choose_origin_windows(state)?),
        };
        // Without a chart, the whole first look runs, which needs the alert's labels and
        // expression.
        let notified = match alert.chart {
            None if given_windows.is_none() => self.read_first_notification(&ledger, state).await?,
            _ => None,
        };
        let is_rescan = notified.is_none();
        let firing = notified.unwrap_or_else(|| FiringAlert::new(alert.name, alert.started));
        let lease = self.coordination().hold(&name_lease(&ledger)).await.map_err(failed)?;
        let deadline = self.clock.now().plus_secs(MAX_FIRST_LOOK_SECS);
        let has_started = AtomicBool::new(false);
        let derive = |state: &State| {
            let alert = state.alert().filter(|_| !state.is_first_look_running());
            has_started.store(alert.is_some(), Ordering::Relaxed);
            let Some(mut alert) = alert else { return Vec::new() };
            alert.is_rescanned = alert.deadline.replace(deadline).is_some();
            alert.is_finished = false;
            alert.skipped.clear();
            if alert.is_rescanned {
                vec![alert.to_event(), FirstLookStatus::Running.to_event()]
            } else {
                alert.list_first_events(state)
            }
        };
        self.record_events(&ledger, &ids::SYSTEM.into(), derive).await?;
        if has_started.into_inner() {
            // Drop the caller's token, because its limits do not apply to Inquest's own queries.
            let mut first_look =
                FirstLook::new(Self(self.0.clone(), None), ledger, actor.id.clone(), firing);
            first_look.is_rescan = is_rescan;
            first_look.given_windows = given_windows;
            self.tasks().spawn("first_look", first_look.run(lease));
        }
        Ok(())
    }

    async fn read_first_notification(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<FiringAlert>, ApiError> {
        let Some(id) = state.evidence.keys().copied().find(|id| is_notification(state, *id)) else {
            return Ok(None);
        };
        let (sources, now) = (self.sources.known(), self.clock.now());
        let read = move |_: &_, bytes: &[u8]| {
            Some(read_alert(&String::from_utf8_lossy(bytes), &Context::new(&sources, now)))
        };
        parse_evidence(self.bodies.as_ref(), ledger, state, id, read).await
    }
}
