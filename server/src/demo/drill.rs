//! The drill: an incident that begins now on the simulated cluster, whose actions have effects.
//!
//! The incident is an ordinary one. This module only plays what surrounds it: `alert` is
//! Alertmanager, `colleagues` are the team, and `remedies` tells the cluster what has been done.
//! Nothing is remembered outside the incident's record, so a restart continues the same drill.

mod alert;
mod colleagues;
mod remedies;

use super::cluster::{Cluster, DRILL_APP_LOGS, DRILL_BROKER_LOGS, DRILL_METRICS};
use core_services::failed;
use engine::Engine;
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::command::{NewIncident, NewStream};
use ledger::model::drill::DrillRecord;
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Session;
use simulator::drill::Drill;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::Mutex;
use workflows::alerts::Alerts;

/// The demo user who coordinates every drill.
const COORDINATOR: &str = "demo-coordinator";
/// Well below the time that the cluster takes to react, so that no answered sample ever changes.
const FOLLOW_INTERVAL: Duration = Duration::from_secs(1);

/// Opens drills, and keeps the cluster in step with the latest.
pub(crate) struct Drills {
    engine: Engine,
    cluster: Arc<Cluster>,
    /// Held while a drill is being opened, so that a double click opens only one.
    playing: Mutex<Option<Playing>>,
}

/// The drill whose data the cluster has.
struct Playing {
    ledger: LedgerId,
    /// What the cluster was last told.
    scenario: Option<Drill>,
}

impl Drills {
    /// Continues the latest drill of the data folder, and follows drills until the result is dropped.
    pub async fn start(engine: Engine, cluster: Arc<Cluster>) -> Result<Arc<Self>, ApiError> {
        let ledger = engine.writer.find_current_drill().await?;
        let playing = Mutex::new(ledger.map(|ledger| Playing { ledger, scenario: None }));
        let drills = Arc::new(Self { engine, cluster, playing });
        drills.follow().await;
        tokio::spawn(keep_following(Arc::downgrade(&drills)));
        Ok(drills)
    }

    /// Returns the drill that is still open, or else opens one.
    pub(crate) async fn enter(self: Arc<Self>) -> Result<Slug, ApiError> {
        // A second click cancels the first request, which must not leave half a drill behind.
        tokio::spawn(async move { self.find_or_open().await }).await.map_err(failed)?
    }

    async fn find_or_open(&self) -> Result<Slug, ApiError> {
        // A drill that is about to be replaced must first hear that its alert has ended.
        self.follow().await;
        let mut playing = self.playing.lock().await;
        if let Some(Playing { ledger, .. }) = &*playing
            && let Some(slug) = self.engine.store.find_slug(ledger).await.map_err(failed)?
            && can_continue(&*self.engine.incidents.state(ledger).await?)
        {
            return Ok(slug);
        }
        self.engine.writer.retire_drills().await?;
        let paged_at = alert::find_last_evaluation(self.engine.clock.now().secs());
        let scenario = Drill { paged_at, actions: Vec::new() };
        self.cluster.play(&scenario);
        let incident = self.open(&scenario).await?;
        *playing = Some(Playing { ledger: incident.ledger, scenario: Some(scenario) });
        Ok(incident.slug)
    }

    async fn open(&self, scenario: &Drill) -> Result<Incident<'_>, ApiError> {
        let engine = &self.engine;
        let coordinator = sign_in(engine, COORDINATOR).await?;

        let record = DrillRecord::new(Micros::from_secs(scenario.paged_at));
        let slug = engine
            .writer
            .open_drill(&coordinator.caller()?, plan_incident(scenario), &record)
            .await?;
        let incident = Incident { engine, ledger: engine.incidents.ledger_at(&slug).await?, slug };
        alert::notify(&incident, &coordinator, scenario, None).await?;
        colleagues::investigate(&incident, scenario).await?;
        let remedies = remedies::propose(&incident).await?;
        alert::start_first_look(&incident, &coordinator, scenario).await?;
        engine.writer.record_remedies(&incident.ledger, &remedies).await?;
        Ok(incident)
    }

    async fn follow(&self) {
        let mut playing = self.playing.lock().await;
        let Some(current) = playing.as_mut() else { return };
        match self.catch_up(current).await {
            Ok(()) => {}
            // Somebody has deleted the drill.
            Err(ApiError::Missing) => *playing = None,
            Err(error) => tracing::warn!(%error, "could not follow the drill"),
        }
    }

    /// Lets the cluster react to the actions on record, and resolves the alert once it has recovered.
    async fn catch_up(&self, playing: &mut Playing) -> Result<(), ApiError> {
        let state = self.engine.incidents.state(&playing.ledger).await?;
        let scenario = remedies::read_scenario(&state).ok_or(ApiError::Missing)?;
        if playing.scenario.as_ref() != Some(&scenario) {
            self.cluster.play(&scenario);
            playing.scenario = Some(scenario.clone());
        }
        let Some(ended_at) = alert::find_untold_end(&state, &scenario, self.engine.clock.now())
        else {
            return Ok(());
        };
        let (engine, ledger) = (&self.engine, playing.ledger.clone());
        let slug = engine.store.find_slug(&ledger).await.map_err(failed)?;
        let incident = Incident { engine, ledger, slug: slug.ok_or(ApiError::Missing)? };
        alert::notify(&incident, &sign_in(engine, COORDINATOR).await?, &scenario, Some(ended_at))
            .await
    }
}

/// The incident of a drill.
struct Incident<'a> {
    engine: &'a Engine,
    ledger: LedgerId,
    slug: Slug,
}

async fn keep_following(drills: Weak<Drills>) {
    loop {
        tokio::time::sleep(FOLLOW_INTERVAL).await;
        let Some(drills) = drills.upgrade() else { return };
        drills.follow().await;
    }
}

/// The remedies are recorded last, so a drill lacks them if the server stopped while opening it.
fn can_continue(state: &State) -> bool {
    !state.is_over() && state.find_current_drill().is_some_and(|drill| !drill.remedies.is_empty())
}

fn plan_incident(scenario: &Drill) -> NewIncident {
    let stream = |name: &str, source: &str, owner: &str| NewStream {
        name: name.to_owned(),
        source: Some(source.to_owned()),
        owner: Some(ActorId::from(owner)),
    };
    NewIncident {
        title: "Drill: writes to Kafka time out".to_owned(),
        severity: 1,
        onset: Some(Micros::from_secs(scenario.paged_at)),
        description: "This is a drill on a simulated Kafka cluster. Months after the lock convoy, \
                      writes take seconds again, and the publisher's batches time out."
            .to_owned(),
        labels: alert::list_incident_labels(scenario),
        streams: vec![
            stream("Metrics", DRILL_METRICS, colleagues::KAFKA_ON_CALL),
            stream("Publisher logs", DRILL_APP_LOGS, colleagues::DEVELOPER),
            stream("Broker logs", DRILL_BROKER_LOGS, colleagues::OPS_ON_CALL),
            Alerts::plan_alert_stream(),
        ],
        solo: true,
        private: false,
    }
}

async fn sign_in(engine: &Engine, person: &str) -> Result<Session, ApiError> {
    let token =
        engine.auth.session_for(&person.into(), engine.clock.now()).await.map_err(failed)?;
    let session = engine.access.authenticate(Some(&token)).await;
    // No browser has the token, so it must not stay among the account's sessions.
    engine.auth.end_session(&token).await.map_err(failed)?;
    session
}
