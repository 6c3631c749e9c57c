//! The first row of the axis: the alert's metric, or else a chart of the overview.

use super::{DrawnSeries, Series};
use crate::markup::html::{Html, html};
use crate::markup::overview::present::draw_warning;
use crate::markup::overview::two_facts::draw_facts;
use evidence::display::format_value;
use evidence::display::geometry::find_usual_step;
use evidence::time::Window;
use ledger::id::{EvidenceId, Slug};
use ledger::model::state::State;
use service_types::alerts::{AlertChart, Present};
use service_types::charts::{ChartCard, ChartCards, DrawnMetric};
use service_types::error::ApiError;
use services::Services;
use services::caller::Session;
use views::time_axis::{Metric, MetricLine, Sample, Threshold};

/// One missing sample does not break a line.
const MAX_JOINED_STEPS: i64 = 2;

pub(super) enum MetricSource {
    Alert(AlertChart),
    Card(ChartCard),
}

impl MetricSource {
    /// Without an alert's chart, it is the chart of the level, or else the last pinned one that has lines.
    /// Failing those, it is the first chart that Inquest chose, unless the axis `has_leaders`.
    pub async fn load(
        backend: &Services,
        session: &Session,
        slug: &Slug,
        state: &State,
        has_leaders: bool,
    ) -> Result<Option<Self>, ApiError> {
        if state.alert().is_some()
            && let Some(chart) = backend.alerts.load_alert_chart(session, slug, state).await?
        {
            return Ok(Some(Self::Alert(chart)));
        }
        let has_pins = !state.overview_pins.is_empty();
        let may_choose = has_pins || !has_leaders;
        if !may_choose && state.find_level().is_none() {
            return Ok(None);
        }
        let ChartCards { mut cards, level, .. } =
            backend.reports.draw_chart_cards(session, slug, state).await?;
        if has_pins {
            cards.reverse();
        }
        let others = cards.into_iter().filter(|_| may_choose);
        let mut candidates = level.map(|card| *card).into_iter().chain(others);
        Ok(candidates.find(|card| card.metric.is_some()).map(Self::Card))
    }
}

impl Series<'_> {
    pub fn find_alert_chart(&self) -> Option<&AlertChart> {
        match self.metric.as_ref()? {
            MetricSource::Alert(chart) => Some(chart),
            MetricSource::Card(_) => None,
        }
    }

    /// The result that the first row draws.
    pub fn find_evidence(&self) -> Option<EvidenceId> {
        match self.metric.as_ref()? {
            MetricSource::Alert(_) => self.state.find_alert_chart(),
            MetricSource::Card(card) => Some(card.links.pin.evidence),
        }
    }

    /// The name and the state of an alert that has no row of its own.
    pub(super) fn draw_alert_without_chart(&self) -> Html {
        if self.state.alert().is_none() || self.find_alert_chart().is_some() {
            return Html::default();
        }
        html! {
            div class="alert-facts" {
                p { (self.draw_alert_name()) }
                (draw_facts(self.state, self.present, &self.lanes))
            }
        }
    }

    pub(super) fn build_metric(&self) -> Option<Metric> {
        match self.metric.as_ref()? {
            MetricSource::Alert(chart) => Some(build_alert_metric(chart, self.present)),
            MetricSource::Card(card) => {
                let metric = card.metric.as_deref()?.clone();
                let level = self.state.find_level().filter(|level| {
                    level.choice.evidence == card.links.pin.evidence
                        && level.crossings.unit == metric.unit
                });
                let threshold = level.map(|level| {
                    let side = level.choice.side.as_str();
                    build_threshold("Broken", side, level.crossings.value, &metric.unit)
                });
                Some(Metric { threshold, ..metric })
            }
        }
    }

    pub(super) async fn draw_metric(
        &self,
        backend: &Services,
        window: Window,
    ) -> Option<DrawnSeries> {
        let (title, evidence, subject, now) = match self.metric.as_ref()? {
            MetricSource::Alert(chart) => {
                (&chart.title, chart.evidence, self.draw_alert_name(), self.draw_alert_now(chart))
            }
            MetricSource::Card(card) => (
                &card.title,
                Some(card.links.pin.evidence),
                Html::default(),
                self.draw_card_now(card),
            ),
        };
        let drawn = backend.reports.draw_metric(self.build_metric()?, window, title).await;
        let page = evidence.map(|id| format!("/i/{}/{id}", self.slug));
        // The labels that a title lists in parentheses would fill the column in bold type.
        let (name, labels) = title.split_at_checked(title.find(" (").unwrap_or(title.len()))?;
        let rows = html! {
            section class="axis-row axis-metric" aria-label="Key chart" {
                div class="axis-name" {
                    h3 title=(title) { a id="axis-metric" href=[page] { (name) } span { (labels) } } " "
                    p class="meta" { (subject) }
                }
                div class="axis-plot" {
                    @if let Some(drawn) = &drawn {
                        (drawn.plot)
                        @if let Some(failure) = &drawn.failure { (draw_warning(failure)) }
                    } @else {
                        p class="meta" { "The chart does not cover this time." }
                    }
                }
                div class="axis-now" { (now) }
                @if let Some(drawn) = &drawn { (drawn.legend) }
            }
        };
        let DrawnMetric { table, failure, .. } = drawn.unwrap_or_default();
        Some(DrawnSeries { rows, table, has_failed: failure.is_some() })
    }

    fn draw_alert_name(&self) -> Html {
        let runbook = self.report.as_ref().and_then(|report| report.view.runbook.as_ref());
        html! {
            span class="alert-name" { (self.state.alert().unwrap_or_default().name) } " "
            @if let Some(url) = runbook {
                a id="axis-runbook" href=(url) rel="external noopener noreferrer" { "Runbook" }
            }
        }
    }

    /// Without a reading, the stored chart's worst value takes the place of the present one. Its label
    /// comes first, so that it does not read as a relapse.
    fn draw_alert_now(&self, chart: &AlertChart) -> Html {
        let is_stored = self.present.is_none_or(|present| present.points.is_empty());
        let as_of = chart.points.last().map(|(at, _)| at.clock_on(chart.fired));
        html! {
            @if is_stored {
                p class="now-value" {
                    "Worst value " span class="figure" { (chart.figure) } " " (chart.comparison) " "
                    @if let Some(at) = as_of { span class="meta" { "As of " (at) } }
                }
            }
            (draw_facts(self.state, self.present, &self.lanes))
        }
    }

    fn draw_card_now(&self, card: &ChartCard) -> Html {
        let watch = self.state.watch.as_ref().filter(|one| one.evidence == card.links.pin.evidence);
        let reading = watch.and_then(|watch| watch.readings.last());
        let is_live = reading.is_some_and(|reading| Some(reading.executed_at) == card.as_of);
        html! {
            p class="now-value" {
                span class="figure" { (card.figure) } " " (card.detail) " "
                @if let Some(at) = card.as_of { span class="meta" { (self.date_figure(at)) } }
            }
            @if is_live { p class="meta" { "Live, not stored as evidence" } }
            @if let Some(warning) = &card.warning { (draw_warning(warning)) }
        }
    }
}

/// A reading replaces the stored chart. Of several series, it has the few worst.
fn build_alert_metric(chart: &AlertChart, present: Option<&Present>) -> Metric {
    let live = present.filter(|present| !present.points.is_empty());
    let points = live.map_or(&chart.points, |present| &present.points);
    let longest_step = MAX_JOINED_STEPS * find_usual_step(points);
    let build_line = |position: usize, name: &str, points: &[Sample]| {
        let runs = points.chunk_by(|(at, _), (next, _)| next.0 - at.0 <= longest_step);
        MetricLine {
            name: name.to_owned(),
            colour: Some(format!("var(--series-{})", position + 1)),
            runs: runs.map(<[Sample]>::to_vec).collect(),
        }
    };
    let worst = live.iter().flat_map(|present| &present.worst_series).enumerate();
    let mut lines: Vec<MetricLine> = worst
        .map(|(position, series)| build_line(position, &series.name, &series.points))
        .collect();
    let omitted = match live.filter(|_| !lines.is_empty()) {
        Some(present) => present.series_count.saturating_sub(lines.len()),
        None => 0,
    };
    if lines.is_empty() {
        lines.push(build_line(0, "Value", points));
    }
    let threshold = chart.threshold.map(|value| {
        let side = if chart.fires_below { "below" } else { "above" };
        let meaning = if chart.is_level { "Broken" } else { "Alerts" };
        build_threshold(meaning, side, value, &chart.unit)
    });
    Metric { unit: chart.unit.clone(), lines, omitted, threshold }
}

/// Its label reads like `Alerts above 5%`.
fn build_threshold(meaning: &str, side: &str, value: f64, unit: &str) -> Threshold {
    Threshold { value, label: format!("{meaning} {side} {}", format_value(value, unit)) }
}
