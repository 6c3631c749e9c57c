//! Starts a first look later, or repeats its scans for another time, when a person asks for that.
//! Also runs a first look again whose server stopped.

use super::Alerts;
use super::ending::list_cancellations;
use super::first_look::{FirstLook, name_lease};
use core_services::access::source_access::authorize_contributor;
use core_services::failed;
use core_services::parsing::parse_evidence;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::signed_in;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use evidence::import::paste::{Context, FiringAlert, read_alert};
use evidence::query::connector::View;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::actor::Actor;
use ledger::model::state::State;
use ledger::model::webhook::is_notification;
use ledger::rules::alert::{Alert, FirstLookStatus, MAX_FIRST_LOOK_SECS, ScanPeriod, ScanRequest};
use scan::changes::measure_coverage;
use service_types::changes::{Start, Windows};
use service_types::error::ApiError;
use services::caller::Session;
use std::sync::atomic::{AtomicBool, Ordering};

const OPERATION: &str = "could not scan";
const USE_THE_PAGE: &str = "Scan the sources on What changed instead.";

fn choose_origin_windows(state: &State) -> Result<Windows, ApiError> {
    let explain = |why: &str| refuse(OPERATION, why, USE_THE_PAGE);
    let origin =
        Start::find_origin(state).ok_or_else(|| explain("no earlier episode or climb is known"))?;
    origin
        .choose_windows(state)
        .ok_or_else(|| explain("no healthy period was found before the fault"))
}

impl Alerts {
    pub(super) async fn rescan(
        &self,
        session: &Session,
        slug: &Slug,
        period: ScanPeriod,
    ) -> Result<(), ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (service, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that a recorded first look starts even if the client disconnects.
        let start = async move { service.restart_first_look(&actor, ledger, &state, period).await };
        self.tasks.spawn("first_look", start).await.map_err(failed)?
    }

    /// Does nothing while a first look is running. The first look uses only the sources that the
    /// actor may use.
    pub(super) async fn restart_first_look(
        &self,
        actor: &Actor,
        ledger: LedgerId,
        state: &State,
        period: ScanPeriod,
    ) -> Result<(), ApiError> {
        authorize_contributor(state, actor)?;
        let alert = state
            .alert()
            .ok_or_else(|| refuse(OPERATION, "the incident has no alert", USE_THE_PAGE))?;
        if state.find_first_look_interruption().is_some() {
            return Err(refuse(OPERATION, "something in the incident was redacted", USE_THE_PAGE));
        }
        let request = ScanRequest { by: actor.id.clone(), period };
        let first_look = self.plan_first_look(&ledger, state, alert, Some(&request)).await?;
        // Only the button for these scans says that it shares restricted sources.
        let shared = match period {
            ScanPeriod::Latest => self.list_withheld_sources(state, &actor.id).await?,
            ScanPeriod::Origin | ScanPeriod::Scanned => Vec::new(),
        };
        let lease = self.coordination.hold(&name_lease(&ledger)).await.map_err(failed)?;
        let deadline = self.clock.now().plus_secs(MAX_FIRST_LOOK_SECS);
        let has_started = AtomicBool::new(false);
        let derive = |state: &State| {
            let alert = state.alert().filter(|_| !state.is_first_look_running());
            has_started.store(alert.is_some(), Ordering::Relaxed);
            let Some(mut alert) = alert else { return Vec::new() };
            alert.is_rescanned = alert.deadline.replace(deadline).is_some();
            alert.is_finished = false;
            alert.is_resumed = false;
            alert.request = Some(request.clone());
            alert.shared_sources.extend(shared.iter().cloned());
            alert.skipped.clear();
            if alert.is_rescanned {
                vec![alert.to_event(), FirstLookStatus::Running.to_event()]
            } else {
                alert.list_first_events(state)
            }
        };
        self.incidents.record_events(&ledger, &ids::SYSTEM.into(), derive).await?;
        if has_started.into_inner() {
            self.tasks.spawn("first_look", first_look.run(lease));
        }
        Ok(())
    }

    /// Records a new start of a first look whose server stopped, and returns it. `None` if it must end
    /// instead. It is repeated only once, since it may be what stopped the server.
    pub(super) async fn resume_first_look(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<FirstLook>, ApiError> {
        let find_resumable = |state: &State| {
            let may_go_on =
                state.is_first_look_running() && state.find_first_look_interruption().is_none();
            state.alert().filter(|alert| may_go_on && !alert.is_resumed)
        };
        let Some(alert) = find_resumable(state) else { return Ok(None) };
        // The first look of an imported incident was for the sources of another installation.
        let started = alert.deadline.map(|deadline| deadline.plus_secs(-MAX_FIRST_LOOK_SECS));
        let rows = self.store.find_ledgers(std::slice::from_ref(ledger)).await.map_err(failed)?;
        if rows.iter().any(|row| started < Some(row.created_at)) {
            return Ok(None);
        }
        let request = alert.request.clone();
        let first_look = self.plan_first_look(ledger, state, alert, request.as_ref()).await?;
        let deadline = self.clock.now().plus_secs(MAX_FIRST_LOOK_SECS);
        let has_started = AtomicBool::new(false);
        let derive = |state: &State| {
            let alert = find_resumable(state);
            has_started.store(alert.is_some(), Ordering::Relaxed);
            let Some(mut alert) = alert else { return Vec::new() };
            alert.deadline = Some(deadline);
            alert.is_resumed = true;
            let mut events = list_cancellations(state);
            events.extend([alert.to_event(), FirstLookStatus::Running.to_event()]);
            events
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        Ok(has_started.into_inner().then_some(first_look))
    }

    /// The sources that `actor` may query, and that a first look leaves out until they ask for it.
    pub(super) async fn list_withheld_sources(
        &self,
        state: &State,
        actor: &ActorId,
    ) -> Result<Vec<String>, ApiError> {
        let scanned = self.sources.list_scan_targets(state);
        let has_commits = |name: &str| {
            self.sources.find(name).is_some_and(|source| {
                source.descriptor().languages.iter().any(|language| language.view == View::Code)
            })
        };
        let mut withheld = Vec::new();
        for source in state.streams.iter().filter_map(|stream| stream.source.as_ref()) {
            if !self.access.may_store_unasked(state, source)
                && !withheld.contains(source)
                && (scanned.iter().any(|target| target.source == *source) || has_commits(source))
                && self.access.has_source_access(actor, source).await?
            {
                withheld.push(source.clone());
            }
        }
        Ok(withheld)
    }

    /// The first look for a `request`, or without one the first look that the alert itself starts.
    async fn plan_first_look(
        &self,
        ledger: &LedgerId,
        state: &State,
        alert: Alert,
        request: Option<&ScanRequest>,
    ) -> Result<FirstLook, ApiError> {
        let opener = request.map(|request| &request.by).or(state.find_rule_sponsor());
        let opener = opener.ok_or(ApiError::Missing)?.clone();
        let given_windows = match request.map(|request| request.period) {
            None | Some(ScanPeriod::Latest) => None,
            Some(ScanPeriod::Scanned) => {
                measure_coverage(state).windows.filter(|_| alert.deadline.is_some())
            }
            Some(ScanPeriod::Origin) => Some(choose_origin_windows(state)?),
        };
        // A request repeats only the scans, unless the chart is still missing.
        let is_whole = request.is_none() || alert.chart.is_none() && given_windows.is_none();
        let restored =
            if is_whole { self.restore_alert(ledger, state, &alert, &opener).await? } else { None };
        let is_rescan = restored.is_none();
        let firing = restored.unwrap_or_else(|| FiringAlert::new(alert.name, alert.started));
        let mut first_look = FirstLook::new(self.clone(), ledger.clone(), opener, firing);
        first_look.is_rescan = is_rescan;
        first_look.given_windows = given_windows;
        Ok(first_look)
    }

    /// The alert with its labels and expression, which its chart needs.
    async fn restore_alert(
        &self,
        ledger: &LedgerId,
        state: &State,
        alert: &Alert,
        opener: &ActorId,
    ) -> Result<Option<FiringAlert>, ApiError> {
        if let Some(level) = state.find_level().filter(|_| alert.level.is_some()) {
            return Ok(self.plan_following(state, opener, &level).await.ok());
        }
        let Some(rule) = alert.pasted_rule.clone() else {
            return self.read_first_notification(ledger, state).await;
        };
        let mut firing = FiringAlert::new(alert.name.clone(), alert.started);
        let mut labels = state.incident.as_ref().ok_or(ApiError::Missing)?.labels.clone();
        labels.extend(alert.further_labels.iter().cloned());
        labels.insert("alertname".to_owned(), alert.name.clone());
        firing.labels = labels.into_iter().collect();
        firing.ended = alert.ended;
        firing.expression = rule.expression;
        firing.source = rule.source;
        Ok(Some(firing))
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
