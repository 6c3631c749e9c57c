//! The lines of one metric, and which metrics of a result a figure shows.

use super::claim::ClaimText;
use crate::binary::{are_states, shorten_host_names};
use crate::lines::build_line;
use crate::model::{Line, LineKind, TimePlot, normalize_unit};
use crate::names::Spelling;
use crate::{ChartParams, distinguishing_names, list_display_names};
use evidence::display::capitalize;
use evidence::query::promql::{self, Metric};
use evidence::reading::Series;
use evidence::reading::reduce::reduce;
use evidence::time::{Micros, Window};
use evidence::values::units::Unit;
use std::collections::BTreeSet;

/// A step must stay small enough to share its page.
const MAX_METRICS_OF_CLAIM: usize = 2;
const MAX_METRICS: usize = 3;
/// The most metrics that are shown when a claim names them. One word can name hundreds of metrics,
/// and this many fill a page.
const MAX_NAMED_METRICS: usize = 8;
const BINARY_SIZES: [&str; 4] = ["KiB", "MiB", "GiB", "TiB"];
/// Factors that differ by less are the same, apart from rounding.
const FACTOR_TOLERANCE: f64 = 1e-9;

#[derive(Default)]
pub(super) struct MetricLines {
    /// `name` and `expression` are those of the [`Metric`].
    name: String,
    expression: String,
    pub unit: String,
    /// At full resolution. A line that needs no name has an empty one.
    pub lines: Vec<Line>,
    /// The labels whose values name the lines.
    pub label_names: Vec<String>,
    /// The time that was queried.
    pub window: Window,
    pub is_binary: bool,
    /// Whether the query drops samples, so that gaps are expected and are not pointed out.
    pub is_filtered: bool,
}

impl MetricLines {
    /// The unit of `params` is that of the whole result, so it does not apply to a mixed one.
    pub fn new(metric: &Metric<'_>, params: &ChartParams<'_>, is_mixed: bool) -> Self {
        let unit = name_unit(metric, if is_mixed { "" } else { params.unit });
        let names = match metric.series.as_slice() {
            [only] => vec![name_group(only, params.query.ask.text(), Spelling::Value)],
            all => distinguishing_names(all.iter().copied()),
        };
        let display_names = match metric.series.as_slice() {
            [only] => vec![name_group(only, params.query.ask.text(), Spelling::Readable)],
            all => list_display_names(all.iter().copied()),
        };
        let label_names = list_label_names(&metric.series, &names);
        let build = |(series, name): (&&Series, &String)| {
            build_line(name, 0, series, &reduce(series, series.points.len(), params.step_secs))
        };
        let mut lines: Vec<Line> = metric.series.iter().zip(&names).map(build).collect();
        for (line, name) in lines.iter_mut().zip(display_names) {
            line.display_name = Some(name);
        }
        shorten_host_names(&mut lines);
        let values = || lines.iter().flat_map(Line::samples).map(|(_, value)| value);
        let is_binary =
            lines.len() > 1 && unit.is_empty() && are_states(values(), &metric.expression);
        let mut window = params.query.window;
        if let Some(unanswered) = params.unanswered {
            window.end = unanswered.start;
        }
        Self {
            name: metric.name.clone(),
            expression: metric.expression.clone(),
            unit,
            lines,
            label_names,
            window,
            is_binary,
            is_filtered: promql::filters_result(params.query.ask.text()),
        }
    }

    pub(crate) fn of_plot(plot: &TimePlot, unit: &str) -> Self {
        let mut lines = plot.lines.clone();
        shorten_host_names(&mut lines);
        let mut measured = lines.iter_mut().filter(|line| line.kind != LineKind::Reference);
        if let (Some(only), None) = (measured.next(), measured.next()) {
            only.name.clear();
            only.display_name = None;
        }
        Self {
            unit: unit.to_owned(),
            // An interval without a bar had nothing to count.
            is_filtered: lines.iter().any(|line| line.kind == LineKind::Bars),
            lines,
            window: plot.range,
            is_binary: plot.is_binary,
            ..Self::default()
        }
    }

    /// `hidden` has a value for each line. The other lines keep the names that told them from those.
    #[must_use]
    pub fn hide(mut self, mut hidden: impl Iterator<Item = bool>) -> Self {
        self.lines.retain(|_| hidden.next() != Some(true));
        self
    }

    /// A title that distinguishes this metric from the others in its result. Every audience reads
    /// the title, so it never quotes the query.
    pub fn title(&self) -> String {
        let metrics = promql::metric_names(&self.expression);
        if !self.name.is_empty() {
            capitalize(&self.name.replace('_', " "))
        } else if !metrics.is_empty() {
            format!("From {}", metrics.join(" and "))
        } else if self.label_names.is_empty() {
            "Other series".to_owned()
        } else {
            format!("By {}", self.label_names.join(" and ").replace('_', " "))
        }
    }

    /// Writes values as the claim does, so that its 85 MiB does not read 89.1 MB, nor its 32% 0.316.
    #[must_use]
    pub(crate) fn adopt_unit(mut self, claim: &ClaimText) -> Self {
        self.adopt_size(claim);
        if self.unit.is_empty() && !self.is_binary && self.is_cited_as_share(claim) {
            "ratio".clone_into(&mut self.unit);
        }
        self
    }

    /// Does nothing if no sample would be left.
    pub(crate) fn drop_samples_before(&mut self, start: Micros) {
        if self.lines.iter().flat_map(Line::samples).any(|(at, _)| start.millis() < at) {
            self.window.start = self.window.start.max(start);
            for line in &mut self.lines {
                line.points.retain(|(at, _)| start.millis() <= *at);
            }
        }
    }

    fn is_cited_as_share(&self, claim: &ClaimText) -> bool {
        let values = || self.lines.iter().flat_map(Line::samples).map(|(_, value)| value);
        let shares = claim.list_shares();
        values().all(|value| (0.0..=1.0).contains(&value))
            && values().any(|value| shares.iter().any(|share| share.includes(value)))
    }

    fn adopt_size(&mut self, claim: &ClaimText) {
        let mut units = claim.numbers.iter().map(|number| number.quantity.unit);
        let Some(unit) = units.find(|unit| BINARY_SIZES.contains(&unit.symbol.trim_start())) else {
            return;
        };
        if self.unit != "bytes" {
            return;
        }
        for (_, value) in self.lines.iter_mut().flat_map(|line| &mut line.points) {
            *value = value.map(|bytes| bytes / unit.scale);
        }
        unit.symbol.trim_start().clone_into(&mut self.unit);
    }

    fn list_words(&self) -> BTreeSet<String> {
        let names = promql::metric_names(&self.expression).join(" ");
        let text = format!("{} {names}", self.name).to_lowercase();
        let words = text.split(|letter: char| !letter.is_alphanumeric());
        words.filter(|word| word.len() > 1).map(str::to_owned).collect()
    }

    fn has_cited_value(&self, claim: &ClaimText) -> bool {
        let cited = claim.list_cited(&self.unit);
        let mut samples = self.lines.iter().flat_map(Line::samples);
        samples.any(|(_, value)| cited.iter().any(|cited| cited.includes(value)))
    }
}

/// Keeps the metrics that the claim names by a word that not all of them share, or whose values it
/// cites. If there are none, it keeps the first.
pub(super) fn choose_metrics(metrics: Vec<MetricLines>, claim: &ClaimText) -> Vec<MetricLines> {
    if metrics.len() <= 1 {
        return metrics;
    }
    let words: Vec<BTreeSet<String>> = metrics.iter().map(MetricLines::list_words).collect();
    let shared = words.iter().cloned().reduce(|shared, own| &shared & &own).unwrap_or_default();
    let rate = |(metric, own): (MetricLines, &BTreeSet<String>)| {
        let mentions = own.difference(&shared).filter(|word| claim.has_word(word)).count();
        (mentions + usize::from(metric.has_cited_value(claim)), metric)
    };
    let mut rated: Vec<(usize, MetricLines)> = metrics.into_iter().zip(&words).map(rate).collect();
    let mut limit = if claim.is_empty() { MAX_METRICS } else { MAX_METRICS_OF_CLAIM };
    if rated.iter().any(|(score, _)| *score > 0) {
        rated.retain(|(score, _)| *score > 0);
        limit = MAX_NAMED_METRICS;
    }
    rated.sort_by_key(|(score, _)| std::cmp::Reverse(*score));
    rated.into_iter().take(limit).map(|(_, metric)| metric).collect()
}

/// The unit of a metric's values, as [`evidence::display::format_value`] names it. `known` is used
/// unless it is empty.
pub fn name_unit(metric: &Metric<'_>, known: &str) -> String {
    if !known.is_empty() {
        return normalize_unit(known);
    }
    let expression = metric.expression.as_str();
    let share = promql::infer_share_unit(expression, metric.series.iter().copied());
    match share.or_else(|| name_scaled_unit(expression)) {
        Some(unit) => unit.to_owned(),
        None => normalize_unit(&promql::unit_of(expression)),
    }
}

/// For example, `MiB` for `heap_bytes / 1024 / 1024`.
fn name_scaled_unit(expression: &str) -> Option<&'static str> {
    let (base, factor) = promql::scaled_unit_of(expression)?;
    let base = Unit::parse(&normalize_unit(&base))?;
    let candidates = BINARY_SIZES.into_iter().chain(["kB", "MB", "GB", "ms", "/min"]);
    let mut units = candidates.filter_map(Unit::parse);
    let scaled = units.find(|unit| {
        unit.dimension == base.dimension
            && (unit.scale * factor / base.scale - 1.0).abs() < FACTOR_TOLERANCE
    });
    scaled.map(|unit| unit.symbol())
}

/// Names a lone aggregated series by its label values, which say which group it is. Values that the
/// query itself selects are left out. Empty for a series that is not aggregated.
fn name_group(series: &Series, query: &str, spelling: Spelling) -> String {
    if ["__name__", "job"].iter().any(|key| series.label(key).is_some()) {
        return String::new();
    }
    let labels = series.labels.iter().filter(|(_, value)| !query.contains(&promql::quote(value)));
    labels.map(|(key, value)| spelling.write(key, value)).collect::<Vec<_>>().join(", ")
}

/// The labels whose value is in the name of every series that has them.
fn list_label_names(series: &[&Series], names: &[String]) -> Vec<String> {
    let Some(first) = series.first() else { return Vec::new() };
    let is_used = |key: &&String| {
        series.iter().zip(names).all(|(one, name)| {
            one.label(key).is_none_or(|value| name.split(", ").any(|part| part == value))
        })
    };
    first.labels.iter().map(|(key, _)| key).filter(is_used).cloned().collect()
}
