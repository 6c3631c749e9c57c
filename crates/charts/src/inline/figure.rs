//! The static chart beneath a claim, or on the first page of a post-mortem.
//!
//! A figure shows little: the lines that its claim is about, from just before the trigger, with a
//! legend beneath them. Its shapes have no classes, so the same ones make a file.

mod axis_rows;
mod bars;
mod claim;
mod description;
mod drawing;
mod effect;
mod graph;
mod labelled_marks;
mod labels;
mod lanes;
mod leadership;
mod legend;
mod marks;
mod metrics;
mod plot;
mod range;
mod rows;
mod selection;
#[cfg(test)]
mod tests;

pub use axis_rows::{AxisRows, DrawnLanes};
pub(crate) use drawing::wrap_aligned_plot;
pub use effect::{EffectFigure, EffectRow};
pub use leadership::LeadershipFigure;
pub use metrics::name_unit;

use super::axis::TimeAxis;
use crate::model::{Chart, Plot};
use crate::{ChartParams, distinguishing_names};
use claim::ClaimText;
use evidence::display::{format_count, format_grouped};
use evidence::query::promql::split_by_metric;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use graph::draw_graphs;
use ledger::claim::{Presentation, ProofView};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::rules::episodes::Episode;
use ledger::rules::{
    ImpactPeriod, KeyTimes, are_fixes_drafted, find_impact_span, find_key_times, incident_start,
    list_fixes, list_impact_periods,
};
use ledger::text::figure::{LabelledTime, MarkName};
use metrics::MetricLines;
use views::proof::{Proof, ProofContent};

#[derive(Clone, Debug, Default)]
pub struct FigureOptions {
    /// Its names and numbers choose what is shown. May be empty.
    pub claim: String,
    /// When the claim says that it happened.
    pub at: Option<Micros>,
    pub times: KeyTimes,
    /// Empty unless the impact has several periods. `times` then has only its first start and its
    /// last end.
    pub periods: Vec<ImpactPeriod>,
    /// When the last fix of each period was done, if there are several periods.
    pub fixes: Vec<Micros>,
    /// Whether nobody has named the fix yet, which its mark then says.
    pub is_fix_presumed: bool,
    /// The episodes that get a strip. Empty for a single one, which the marks already place, and for the key
    /// chart, which shades the impact.
    pub episodes: Vec<Episode>,
    /// When the incident began. A figure that shows another day names that day.
    pub incident_start: Option<Micros>,
    /// The key chart is higher, and also marks the alert and the impact.
    pub is_key_chart: bool,
    /// The value at which the alert fires, if the figure shows what the alert watches.
    pub threshold: Option<f64>,
    /// The range and the series that a person chose. Without it, the claim and the times choose them.
    pub view: Option<ProofView>,
    /// What the value axis measures. Empty if the figure's title says that.
    pub measure: String,
    /// The time that the key chart keeps in view.
    pub impact_span: Option<Window>,
    /// When the last episode before that time ended. The key chart shows nothing older.
    pub earlier_episode_end: Option<Micros>,
    /// What the key chart has beneath its metric.
    pub rows: AxisRows,
    /// What a report and its author chose. It overrides `view`.
    presentation: Presentation,
    /// The marks besides the key times, in order of time.
    labelled_times: Vec<LabelledTime>,
    /// Whether the caption gives the day already, with the window of the query.
    is_dated: bool,
}

impl FigureOptions {
    pub fn for_claim(state: &State, claim: &str) -> Self {
        let periods = Some(list_impact_periods(state)).filter(|periods| periods.len() > 1);
        let periods = periods.unwrap_or_default();
        let episodes = state.list_lanes().list_episodes();
        Self {
            claim: claim.to_owned(),
            fixes: list_last_fixes(state, &periods),
            is_fix_presumed: are_fixes_drafted(state),
            periods,
            episodes: if episodes.len() > 1 { episodes } else { Vec::new() },
            times: find_key_times(state),
            incident_start: Some(incident_start(state)),
            ..Self::default()
        }
    }

    pub fn for_key_chart(state: &State) -> Self {
        let impact_span = find_impact_span(state);
        let episodes = state.list_lanes().list_episodes();
        let ends = episodes.iter().filter_map(|episode| episode.cleared);
        let earlier_episode_end =
            impact_span.and_then(|span| ends.filter(|end| *end < span.start).max());
        Self {
            is_key_chart: true,
            impact_span,
            earlier_episode_end,
            episodes: Vec::new(),
            ..Self::for_claim(state, "")
        }
    }

    /// Draws the evidence `id` as a report asks for it.
    pub fn present(&mut self, state: &State, id: EvidenceId, presentation: &Presentation) {
        self.presentation = presentation.clone();
        self.labelled_times = presentation.list_labelled_times(state, id);
        self.is_dated = state.find_run(id).is_some_and(|run| {
            run.query.ask.is_promql() && run.query.window.start.day() == run.query.window.end.day()
        });
        self.is_key_chart |= presentation.figure.as_ref().is_some_and(|figure| figure.is_key_chart);
        if self.find_chosen_range().is_some() {
            self.earlier_episode_end = None;
        }
        if self.is_key_chart || presentation.find_chosen_marks().is_some_and(<[_]>::is_empty) {
            self.episodes.clear();
        }
    }

    /// The part of `window` that lies in the chosen range. `None` if there is none.
    pub fn crop_window(&self, window: Window) -> Option<Window> {
        Some(self.crop(TimeAxis::of_window(window))?.to_window())
    }

    /// `name` is the name of a series in the legend of the interactive chart.
    pub fn hides(&self, name: &str) -> bool {
        self.list_hidden_names().iter().any(|hidden| hidden == name)
    }

    fn list_hidden_names(&self) -> &[String] {
        let chosen = self.presentation.figure.as_ref().map(|figure| &figure.hidden_series);
        chosen.or(self.view.as_ref().map(|view| &view.hidden_series)).map_or(&[], Vec::as_slice)
    }

    /// Whether an author's sentence takes the place of the one that Inquest would write.
    fn has_own_sentence(&self) -> bool {
        self.presentation.figure.as_ref().is_some_and(|figure| figure.sentence.is_some())
    }

    /// The text alternative of a drawing. An author's sentence stands beside it, for every reader.
    fn label_drawing<'a>(&self, description: &'a str) -> &'a str {
        if self.has_own_sentence() { "Chart" } else { description }
    }

    /// Whether a person has seen or chosen the series, so that none is left out as irrelevant.
    fn has_chosen_series(&self) -> bool {
        self.view.is_some() || !self.list_hidden_names().is_empty()
    }

    fn has_mark(&self, name: MarkName) -> bool {
        match self.presentation.find_chosen_marks() {
            Some(chosen) => chosen.contains(&name),
            None => self.is_key_chart || matches!(name, MarkName::Trigger | MarkName::Fix),
        }
    }

    /// The series that a person switched off.
    fn list_hidden<'a>(&self, series: &'a [Series]) -> Vec<&'a Series> {
        if self.list_hidden_names().is_empty() {
            return Vec::new();
        }
        let named = series.iter().zip(distinguishing_names(series));
        named.filter(|(_, name)| self.hides(name)).map(|(one, _)| one).collect()
    }

    fn find_chosen_range(&self) -> Option<TimeAxis> {
        let own = match &self.presentation.figure {
            Some(figure) => figure.find_range(),
            None => self.view.as_ref().and_then(ProofView::find_range),
        };
        own.map(TimeAxis::of_window).or(self.find_shared_axis())
    }

    fn find_shared_axis(&self) -> Option<TimeAxis> {
        let shared = self.presentation.axis?;
        Some(TimeAxis { start: shared.start.millis(), end: shared.end.millis() })
    }

    /// The part of `data` that lies in the chosen range. `None` if there is none.
    fn crop(&self, data: TimeAxis) -> Option<TimeAxis> {
        self.find_chosen_range().map_or(Some(data), |range| range.intersect(data))
    }

    fn list_periods(&self) -> Vec<ImpactPeriod> {
        if !self.periods.is_empty() {
            return self.periods.clone();
        }
        let KeyTimes { impact_began, impact_ended, .. } = self.times;
        impact_began.map(|began| ImpactPeriod::new(began, impact_ended)).into_iter().collect()
    }

    fn list_fix_times(&self) -> Vec<Micros> {
        if self.periods.is_empty() {
            self.times.fix.into_iter().collect::<Vec<_>>()
        } else {
            self.fixes.clone()
        }
    }

    /// Whether the last period has ended or has a fix.
    fn is_over(&self) -> bool {
        let is_of_last = |fix: &Micros| self.periods.last().is_none_or(|last| last.began <= *fix);
        self.times.impact_ended.or(self.times.fix.filter(is_of_last)).is_some()
    }

    /// The day that `axis` covers. Empty if that is the incident's first day, or if the axis
    /// crosses midnight and so shows a date itself.
    fn name_other_day(&self, axis: TimeAxis) -> String {
        let [day, last_day] =
            [axis.start, axis.end].map(|at| Micros(at.saturating_mul(1_000)).day());
        let is_other = self.incident_start.is_some_and(|start| start.day() != day);
        if is_other && day == last_day { day } else { String::new() }
    }
}

fn list_last_fixes(state: &State, periods: &[ImpactPeriod]) -> Vec<Micros> {
    if periods.is_empty() {
        return Vec::new();
    }
    let newest_first = list_fixes(state).into_iter().rev();
    let mut times: Vec<Micros> =
        newest_first.filter_map(|fix| Some(fix.done.as_ref()?.at)).collect();
    times.dedup_by_key(|at| periods.partition_point(|period| period.began <= *at).max(1));
    times.reverse();
    times
}

#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    /// A chart, whose file still has CSS variables for colours, or a small table.
    pub content: ProofContent,
    /// Says what is left out. May be empty.
    pub detail: String,
    /// The names of all series that it could show.
    pub series: Vec<String>,
}

impl Figure {
    /// Empty parts of the detail are skipped.
    fn new(content: ProofContent, details: [String; 2]) -> Self {
        let details: Vec<String> = details.into_iter().filter(|part| !part.is_empty()).collect();
        Self { content, detail: details.join(". "), series: Vec::new() }
    }

    /// Each metric gets its own axis. Series that changed must come first. `None` unless there are
    /// several values.
    pub fn of_series(
        series: &[Series],
        params: &ChartParams<'_>,
        options: &FigureOptions,
    ) -> Option<Self> {
        let metrics = split_by_metric(params.query.ask.text(), series);
        let is_mixed = metrics.len() > 1;
        let claim = ClaimText::new(options);
        let hidden = options.list_hidden(series);
        let metrics = metrics.iter().map(|metric| {
            let is_hidden = |one: &&Series| hidden.iter().any(|other| other.labels == one.labels);
            let lines = MetricLines::new(metric, params, is_mixed);
            lines.hide(metric.series.iter().map(is_hidden)).adopt_unit(&claim)
        });
        let metrics = metrics.filter(|metric| !metric.lines.is_empty());
        let mut figure = if series.iter().all(|one| one.points.len() <= 1) {
            // Only a placed figure has a way to hide the rows of a table.
            let hidden = options.presentation.figure.as_ref().map_or(0, |_| hidden.len());
            rows::tabulate(&metrics.collect::<Vec<_>>(), hidden, &claim, options)?
        } else {
            draw_graphs(metrics.collect(), hidden.len(), &claim, options)?
        };
        figure.series = distinguishing_names(series);
        // Infinite values leave a gap, as NaN does. They lie beyond the high or low that the figure
        // states, so the detail counts them.
        let points = series.iter().flat_map(|one| &one.points);
        let infinite = points.filter(|point| point.value.value().is_infinite()).count();
        if infinite > 0 {
            figure.add_detail(&format!("{} not shown", format_count(infinite, "infinite value")));
        }
        Some(figure)
    }

    pub fn add_detail(&mut self, sentence: &str) {
        if !self.detail.is_empty() {
            self.detail.push_str(". ");
        }
        self.detail.push_str(sentence);
    }

    pub fn into_proof(self, evidence: EvidenceId, title: String) -> Proof {
        let mut proof = Proof::new(evidence, title, self.detail, self.content);
        proof.series = self.series;
        proof
    }
}

impl Chart {
    /// `None` if the chart has no values.
    pub fn to_figure(&self, options: &FigureOptions) -> Option<Figure> {
        let claim = ClaimText::new(options);
        match &self.plot {
            Plot::Time(plot) => {
                let hidden = plot.lines.iter().map(|line| options.hides(&line.name));
                let metric = MetricLines::of_plot(plot, &self.unit).hide(hidden).adopt_unit(&claim);
                let omitted = self.omissions.series + plot.lines.len() - metric.lines.len();
                let series = plot.lines.iter().map(|line| line.name.clone()).collect();
                Some(Figure { series, ..draw_graphs(vec![metric], omitted, &claim, options)? })
            }
            Plot::Bars(plot) => bars::draw_bars(self, plot, &claim, options),
        }
    }
}

/// Counts what a figure does not show.
#[derive(Default)]
struct Omitted {
    series: usize,
    metrics: usize,
    rows: usize,
}

impl Omitted {
    /// Such as `9 other series and 1 other metric not shown`. Empty if nothing is left out.
    fn describe(&self) -> String {
        let mut parts = Vec::new();
        if self.series > 0 {
            parts.push(format!("{} other series", format_grouped(self.series as u64)));
        }
        if self.metrics > 0 {
            parts.push(format_count(self.metrics, "other metric"));
        }
        if self.rows > 0 {
            parts.push(format_count(self.rows, "other row"));
        }
        if parts.is_empty() { String::new() } else { format!("{} not shown", parts.join(" and ")) }
    }
}
