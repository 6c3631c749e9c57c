//! Starts incidents from alerts, relates them to each other, and changes their scope.

use crate::caller::Session;
use crate::shared_drawing::{Drawing, PendingDrawing, Readings};
use async_trait::async_trait;
use ledger::id::{Slug, TimelineEntryId};
use ledger::model::command::{CommandResult, NewStream};
use ledger::model::state::State;
use ledger::rules::episodes::LevelChoice;
use ledger::rules::scope::ScopeChange;
use service_types::alerts::{AlertChart, AlertReport, PastAlerts, Present};
use service_types::error::ApiError;
use service_types::related::Relatives;
use service_types::scope::{Elsewhere, NextScan, ScopeChoices, ScopeReport};

#[async_trait]
pub trait AlertService: Send + Sync {
    /// The alerts of the last two weeks on the sources that the caller may use, as far as they have
    /// been read. It never waits for a source, so ask again while one is being read.
    /// Only alerts whose labels have all words of `filter` are listed.
    async fn list_past_alerts(
        &self,
        session: &Session,
        filter: &str,
    ) -> Result<PastAlerts, ApiError>;

    /// Opens a solo incident for an [`AlertEpisode::choice`](service_types::alerts::AlertEpisode::choice) and starts its first look, unless the
    /// caller may see an incident that has the alert. Streams that they may not query are left out.
    async fn open_past_alert(
        &self,
        session: &Session,
        choice: &str,
        streams: Vec<NewStream>,
    ) -> Result<Slug, ApiError>;

    /// Records the alerts in `json` as the start of the caller's incident, unless it has one. The
    /// first look runs in the background.
    async fn start_from_alert(
        &self,
        session: &Session,
        slug: &Slug,
        json: String,
        runs_first_pass: bool,
    ) -> Result<(), ApiError>;

    /// `None` unless the alert has a chart that can be read and is not retracted.
    async fn load_alert_chart(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertChart>, ApiError>;

    /// How the alert's metric stands now. `None` if the incident is over, or has no such metric on a
    /// live source. However often it is called, the source is read at most every 15 seconds.
    async fn read_present(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<Present>, ApiError>;

    /// Runs `draw` once for all callers who have the same state and the same readings, so it must
    /// depend on nothing else. `state` is the present one.
    async fn share_drawing(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        readings: &Readings,
        draw: PendingDrawing<'_>,
    ) -> Result<Drawing, ApiError>;

    /// Makes the crossings of a level the episodes of an incident without an alert, in place of any
    /// earlier level. The result's hint says whether Inquest follows it from now on.
    async fn set_level(
        &self,
        session: &Session,
        slug: &Slug,
        choice: LevelChoice,
    ) -> Result<CommandResult, ApiError>;

    /// Starts the first look of an alert that had none, or repeats its scans up to now. This
    /// includes the sources of [`Self::list_shareable_sources`].
    async fn scan_again(&self, session: &Session, slug: &Slug) -> Result<(), ApiError>;

    /// The restricted sources that a first look leaves out until the caller asks for their scan. Empty
    /// while no first look can start.
    async fn list_shareable_sources(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<String>, ApiError>;

    /// Repeats the scans of a first look at the first episode or the start of a climb.
    async fn scan_origin(&self, session: &Session, slug: &Slug) -> Result<(), ApiError>;

    /// `None` for an incident without an alert.
    async fn report_alert(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertReport>, ApiError>;

    /// Leaves out every incident that the caller may not see. `is_scoped` sets apart the nearby
    /// incidents outside the incident's scope.
    async fn list_related(
        &self,
        session: &Session,
        slug: &Slug,
        is_scoped: bool,
    ) -> Result<Relatives, ApiError>;

    /// Moves the alerts of `other` to `slug`, and closes `other`. Repeating it changes nothing.
    async fn merge_incident(
        &self,
        session: &Session,
        slug: &Slug,
        other: &Slug,
    ) -> Result<(), ApiError>;

    /// Moves the alert of a timeline entry to a new incident, which it returns. Repeating it returns
    /// the same incident.
    async fn move_alert_out(
        &self,
        session: &Session,
        slug: &Slug,
        entry: TimelineEntryId,
    ) -> Result<Slug, ApiError>;

    /// Describes the scope as it is now or in an `earlier` state, and never waits for a source. `None` if
    /// the incident has no live source to scan.
    async fn report_scope(
        &self,
        session: &Session,
        slug: &Slug,
        earlier: Option<&State>,
    ) -> Result<Option<ScopeReport>, ApiError>;

    /// Counts what has happened outside the scope, with the caller's own access. It never waits for a
    /// source, so ask again after [`Elsewhere::Pending`].
    async fn count_elsewhere(&self, session: &Session, slug: &Slug) -> Result<Elsewhere, ApiError>;

    /// Fails unless the caller may change the scope.
    async fn list_scope_choices(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<ScopeChoices, ApiError>;

    /// Records the change under the caller's name.
    async fn change_scope(
        &self,
        session: &Session,
        slug: &Slug,
        change: ScopeChange,
    ) -> Result<NextScan, ApiError>;

    /// Forgets the scope that is remembered for the rule of the incident's alert.
    async fn forget_scope(&self, session: &Session, slug: &Slug) -> Result<(), ApiError>;
}
