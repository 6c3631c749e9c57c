//! Starting an incident from an alert.

mod past;
mod present;

pub use past::{AlertEpisode, AlertPattern, AlertRow, AlertSource, PastAlerts};
pub use present::{Firing, MetricSeries, Outage, Present};

#[cfg(feature = "backend")]
use crate::caller::Session;
use crate::changes::{ServicesView, Windows};
#[cfg(feature = "backend")]
use crate::error::ApiError;
use evidence::time::Micros;
use ledger::id::EvidenceId;
#[cfg(feature = "backend")]
use ledger::id::Slug;
#[cfg(feature = "backend")]
use ledger::model::command::{CommandResult, NewStream};
#[cfg(feature = "backend")]
use ledger::model::state::State;
#[cfg(feature = "backend")]
use ledger::rules::episodes::LevelChoice;
use serde::{Deserialize, Serialize};
#[cfg(feature = "backend")]
use std::any::Any;
#[cfg(feature = "backend")]
use std::sync::Arc;

/// What a page has drawn of an alert. Only the page knows its type.
#[cfg(feature = "backend")]
pub type AlertDrawing = Arc<dyn Any + Send + Sync>;

/// A function that draws an alert. Viewers share the drawing, so it must depend only on the
/// function's arguments.
#[cfg(feature = "backend")]
pub type DrawAlert = fn(&Slug, &State, AlertReport, Option<AlertChart>, Present) -> AlertDrawing;

#[cfg(feature = "backend")]
#[async_trait::async_trait]
pub trait Alerts: Send + Sync {
    /// The alerts of the last two weeks on the sources that the caller may use, as far as they have
    /// been read. It never waits for a source, so ask again while one is being read.
    /// Only alerts whose labels have all words of `filter` are listed.
    async fn list_past_alerts(
        &self,
        session: &Session,
        filter: &str,
    ) -> Result<PastAlerts, ApiError>;
    /// Opens a solo incident for an [`AlertEpisode::choice`] and starts its first look, unless the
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
    /// Draws the alert once for all callers who get the same state and the same present, so all must
    /// pass the same `draw`. `None` if there is nothing to share, such as without a present.
    async fn share_alert_drawing(
        &self,
        session: &Session,
        slug: &Slug,
        draw: DrawAlert,
    ) -> Result<Option<AlertDrawing>, ApiError>;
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
}

/// An alert, and the results of its first look. Those are left out once there is a root cause.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AlertReport {
    pub view: AlertView,
    /// `None` until a first look has scanned a source, and after its leads were redacted.
    pub leads: Option<FirstLeads>,
    /// A sentence for each source without a complete result.
    pub skipped: Vec<String>,
    /// Set only for a recorded incident with a root cause, because the fix would give the cause away.
    pub fix: Option<KnownFix>,
    /// The metric over the alert's history, if it drifted. It has no figure, and stays after a root cause.
    pub drift: Option<AlertChart>,
}

/// The change that ended a previous incident, or a recorded one such as the demo's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownFix {
    pub text: String,
    pub done_at: Micros,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertView {
    /// An HTTP or HTTPS URL.
    pub runbook: Option<String>,
    /// When the impact began and how that is known, until a person corrects it.
    pub onset: Option<String>,
    pub is_running: bool,
    /// The sentence of "What changed", and its first services. Empty once there is a hypothesis.
    pub headline: String,
    pub leads: Vec<String>,
    pub skipped: Vec<String>,
    /// The end of the time that the leads describe.
    #[serde(default)]
    pub scanned_until: Option<Micros>,
    /// The list of leads, as the lines that the chat gets in place of `headline` and `leads`.
    /// Empty if no question has an answer, and once there is a hypothesis.
    #[serde(default)]
    pub order: Vec<String>,
}

/// The series behind an alert, cropped to its data.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AlertChart {
    /// The alert's name.
    pub name: String,
    /// What the series measures.
    pub title: String,
    /// Its worst value since the onset, such as `8.9 s`.
    pub figure: String,
    /// Such as `up from 94 ms`; may be empty.
    pub comparison: String,
    /// As [`evidence::display::format_tick`] names it; may be empty.
    pub unit: String,
    pub threshold: Option<f64>,
    /// Whether the alert fires below the threshold instead of above it.
    pub fires_below: bool,
    pub fired: Micros,
    /// Whether the threshold is a level that a person set, so that no alert fired.
    #[serde(default)]
    pub is_level: bool,
    /// Of the worst series at each time. Gaps have no point.
    pub points: Vec<(Micros, f64)>,
    pub evidence: Option<EvidenceId>,
}

impl AlertChart {
    /// What follows the figure, such as `at worst, up from 94 ms, as of 14:03:00`.
    pub fn qualify_figure(&self) -> String {
        let mut text = "at worst".to_owned();
        text.extend((!self.comparison.is_empty()).then(|| format!(", {}", self.comparison)));
        text.extend(
            self.points.last().map(|(at, _)| format!(", as of {}", at.clock_on(self.fired))),
        );
        text
    }
}

/// What the first look found, without the leads that were dismissed since.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FirstLeads {
    pub headline: String,
    /// The line beneath the headline; may be empty.
    pub second_line: String,
    /// `None` if the leads are outdated, or were recorded without their windows.
    pub windows: Option<Windows>,
    /// The list of leads, and the rows that are listed. A row has the sentences that the overview
    /// shows, and one chart unless the list of leads replaces the rows there. The view's events are
    /// those of all services. It is empty if the leads are outdated.
    pub view: ServicesView,
    /// How many other services show no clear change.
    pub unchanged: usize,
}
