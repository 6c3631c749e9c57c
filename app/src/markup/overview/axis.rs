//! The rows of the time axis that come from the sources: the metric, the alert's rules and the lanes of
//! leadership. [`views::time_axis`] has the rows that come from the record.

mod changes;
mod leadership;
mod metric;
mod window;

pub(crate) use changes::{find_change, is_entry_of};

use super::lanes::ShownLanes;
use super::present::draw_warning;
use super::two_facts::draw_headline;
use crate::format::state_word;
use crate::markup::html::{Html, html};
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::alert::UNKNOWN_ALERTS_WARNING;
use ledger::rules::shows_kafka_views;
use metric::MetricSource;
use service_types::alerts::{AlertReport, Present};
use service_types::leaders::Leaders;
use services::Services;
use services::caller::Session;
use services::shared_drawing::Readings;

pub(crate) struct Series<'a> {
    pub slug: &'a Slug,
    pub state: &'a State,
    pub(super) present: Option<&'a Present>,
    pub(super) leaders: Option<&'a Leaders>,
    pub(super) lanes: ShownLanes,
    pub(super) report: Option<AlertReport>,
    metric: Option<MetricSource>,
    /// A sentence for each part that could not be loaded. The other parts are drawn all the same.
    pub failures: Vec<String>,
}

#[derive(Default)]
pub(crate) struct DrawnSeries {
    pub rows: Html,
    /// The values of those rows.
    pub table: Html,
    /// Whether a row has only its labels.
    pub has_failed: bool,
}

/// Reads both sources at once, because each may take a second. An earlier time `at` gets no live reading.
pub(crate) async fn read_sources(
    backend: &Services,
    session: &Session,
    slug: &Slug,
    state: &State,
    at: Option<Micros>,
) -> Readings {
    let read_present = async {
        state.alert().filter(|_| at.is_none())?;
        let unread = || Present::unknown(state.at, "The server could not read it.".to_owned());
        backend.alerts.read_present(session, slug).await.unwrap_or_else(|_| Some(unread()))
    };
    let read_leaders = async {
        if backend.kafka.follows_kafka(state) || shows_kafka_views(state) {
            backend.kafka.read_leaders(session, slug, state, at).await
        } else {
            Ok(None)
        }
    };
    let (present, leaders) = futures::future::join(read_present, read_leaders).await;
    let failure = leaders.as_ref().err().map(|error| format!("Cannot load leadership: {error}"));
    Readings {
        present,
        leaders: leaders.unwrap_or_default(),
        failures: failure.into_iter().collect(),
    }
}

impl<'a> Series<'a> {
    pub async fn load(
        backend: &Services,
        session: &Session,
        slug: &'a Slug,
        state: &'a State,
        readings: &'a Readings,
    ) -> Self {
        let (present, leaders) = (readings.present.as_ref(), readings.leaders.as_ref());
        let report = backend.alerts.report_alert(session, slug, state).await;
        let metric = MetricSource::load(backend, session, slug, state, leaders.is_some()).await;
        let errors = [("the alert", report.as_ref().err()), ("the chart", metric.as_ref().err())];
        let own = errors.map(|(part, error)| Some(format!("Cannot load {part}: {}", error?)));
        Self {
            slug,
            state,
            present,
            leaders,
            lanes: ShownLanes::new(state, present),
            report: report.unwrap_or_default(),
            metric: metric.unwrap_or_default(),
            failures: readings.failures.iter().cloned().chain(own.into_iter().flatten()).collect(),
        }
    }

    /// The time of the newest live reading.
    pub fn find_present_time(&self) -> Option<Micros> {
        let counted = self.leaders.filter(|leaders| leaders.is_live).map(|leaders| leaders.at);
        self.present.map(|present| present.read_at).max(counted)
    }

    /// The state that the incident has reached since `at`, unless it is still being investigated.
    fn find_later_state(&self, at: Micros) -> Option<IncidentState> {
        let incident = self.state.incident.as_ref().filter(|incident| at < incident.state_since)?;
        Some(incident.state).filter(|reached| *reached != IncidentState::Investigating)
    }

    /// Dates a figure that is not current, as in `As of 2 Sep 07:09, before it was mitigated`.
    fn date_figure(&self, at: Micros) -> String {
        let later = self.find_later_state(at);
        let remark = later.map(|later| format!(", before it was {}", state_word(later)));
        format!("As of {}{}", at.short(), remark.unwrap_or_default())
    }

    /// What qualifies the whole axis.
    pub fn draw_state(&self) -> Html {
        let has_unknown_alerts =
            self.lanes.lanes.has_unknown_alerts && !self.lanes.list_in_order(self.state).is_empty();
        html! {
            (draw_headline(self.state, self.present, &self.lanes))
            (self.draw_alert_without_chart())
            @if has_unknown_alerts { (draw_warning(UNKNOWN_ALERTS_WARNING)) }
            @for failure in &self.failures { (draw_warning(failure)) }
        }
    }

    pub async fn draw(
        &self,
        backend: &Services,
        window: Window,
        max_brokers: usize,
    ) -> DrawnSeries {
        let metric = self.draw_metric(backend, window).await;
        let leadership = self.draw_leadership(backend, window, max_brokers).await;
        let mut drawn = DrawnSeries::default();
        let rules =
            DrawnSeries { rows: self.lanes.draw(self.state, window), ..DrawnSeries::default() };
        for part in [metric, Some(rules), leadership].into_iter().flatten() {
            drawn.rows += part.rows;
            drawn.table += part.table;
            drawn.has_failed |= part.has_failed;
        }
        drawn
    }
}
