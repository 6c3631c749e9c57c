//! Indexes the results of queries and analyses.

use super::builder::{Builder, Field};
use super::echoes::Echoes;
use super::{Index, Kind, Value};
use crate::checked_numbers::subject::Subject;
use analysis::framework::selection::{may_have_hits, step_of};
use analysis::framework::series_citations::SEPARATOR;
use analysis::framework::views::Numbers;
use claims::unit::Unit;
use evidence::query::Query;
use evidence::query::promql::{
    metric_names, scaled_unit_of, share_unit_of, split_by_metric, unit_of,
};
use evidence::reading::{Data, Headline, Line, Reading, Series, Total};
use evidence::responses::tool_reply::fit_query;
use ledger::id::EvidenceId;
use serde_json::Value as Json;
use service_types::analyses::{AnalysisResult, Draft};
use std::collections::HashMap;
use std::sync::Arc;

/// With one of these, the result of a query is not in the unit that its metric's name states.
const UNIT_CHANGES: [&str; 8] =
    ["*", "/", "rate(", "deriv(", "count(", "count by", "count_", "bool"];

impl Index {
    /// `view` has the numbers of the result's own view. Its rows replace the response's lines.
    pub fn of_result(
        evidence: EvidenceId,
        query: &Query,
        reading: &Reading,
        view: Option<Numbers>,
    ) -> Self {
        let mut builder = Builder::new();
        builder.add_parameters(query.ask.text());
        if query.ask.is_tool_call() && matches!(reading.data, Data::Lines { .. }) {
            builder.echoes = Echoes::of_call(query.ask.text());
        }
        let query = &*fit_query(query, &reading.data);
        let text = query.ask.text();
        // A tool call without series has no window.
        if !query.ask.is_tool_call() {
            builder.add_window(query);
        }
        let is_cited_by_position =
            query.ask.is_tally() || view.is_none() && !may_have_hits(&query.ask);
        let view = view.filter(|view| !matches!(view, Numbers::Rows(rows) if rows.is_empty()));
        match &view {
            Some(Numbers::Rows(rows)) => builder.add_lines(rows),
            Some(Numbers::Table(table)) => builder.add_table("", table),
            Some(Numbers::Json(json)) => builder.add_json(json, "", ""),
            None => {}
        }
        match &reading.data {
            Data::Nothing => {}
            Data::Series { series } => {
                let branches = list_branches(text, series);
                builder.add_series(series, infer_unit(text, &reading.headline.unit), &branches);
            }
            Data::Table(table) if is_cited_by_position => builder.add_numbered_table(table),
            Data::Table(table) => builder.add_table("", table),
            Data::Total(total) => builder.add_total(*total),
            Data::Lines { .. } if matches!(view, Some(Numbers::Rows(_) | Numbers::Table(_))) => {}
            Data::Lines { total, lines } => {
                builder.add_total(*total);
                builder.add_lines(lines);
            }
            Data::Names { names } => builder.add_size("names", names.len()),
            Data::Text { text } => builder.add_text(text, Value::default()),
        }
        let headline = reading.headline.rounded().phrase();
        if let Data::Lines { .. } = reading.data {
            builder.add_counts(&headline);
        }
        // As a draft, `Raised in 3 of 8 episodes` would also confirm `not raised in 3 of 8 episodes`.
        let is_tally = query.ask.is_tally();
        Self {
            is_tally,
            step_secs: step_of(query).unwrap_or(0),
            drafts: (!is_tally).then(|| Draft::new(headline, evidence, None)).into_iter().collect(),
            ..builder.finish(evidence, text)
        }
    }

    /// Adds the headline that was stored with a chart, and is shown above it. It names the largest
    /// change, whereas parsing the response again only gives the range of the values.
    #[must_use]
    pub fn with_stored_headline(mut self, headline: &Headline) -> Self {
        if self.columns.iter().any(|column| column.kind == Kind::Samples) {
            self.drafts.push(Draft::new(headline.rounded().phrase(), self.evidence, None));
        }
        self
    }

    /// The values are attributed to `evidence`, which the result rests on.
    pub fn of_analysis(evidence: EvidenceId, title: &str, result: &AnalysisResult) -> Self {
        let mut builder = Builder::new();
        for text in [&result.headline, &result.coverage].into_iter().chain(&result.warnings) {
            builder.add_text(text, Value::default());
        }
        for section in &result.tables {
            builder.add_table(&section.title, &section.table);
        }
        if let Ok(details) = serde_json::from_str::<Json>(&result.details) {
            builder.add_json(&details, title, "");
        }
        builder.finish(evidence, title)
    }

    /// What Inquest writes about `evidence`. A text may repeat it, or quote its numbers.
    pub fn of_drafts(evidence: EvidenceId, drafts: Vec<Draft>) -> Self {
        let mut builder = Builder::new();
        for draft in &drafts {
            let place = Value { line: draft.row.unwrap_or(0), ..Value::default() };
            builder.add_text(&draft.text, place);
        }
        Self { drafts, ..builder.finish(evidence, "") }
    }
}

/// The unit of a PromQL query's values. `inferred` is that of its headline.
fn infer_unit(query: &str, inferred: &str) -> Unit {
    let unit = Unit::of_headline(share_unit_of(query).unwrap_or(inferred));
    if unit == Unit::PLAIN
        && let Some((unscaled, factor)) = scaled_unit_of(query)
    {
        // The factor itself accounts for one `*` or `/`.
        let unit = if unscaled.is_empty() {
            find_named_unit(query, 1)
        } else {
            Unit::of_headline(&unscaled)
        };
        return unit.rescale(factor).unwrap_or(Unit::PLAIN);
    }
    if unit == Unit::PLAIN { find_named_unit(query, 0) } else { unit }
}

/// The unit in the name of a query's only metric, as in the recording rule `job:lag_seconds:max`.
/// It holds only if the query has no more [`UNIT_CHANGES`] than the caller has accounted for.
fn find_named_unit(query: &str, known_changes: usize) -> Unit {
    let changes: usize = UNIT_CHANGES.iter().map(|mark| query.matches(mark).count()).sum();
    match metric_names(query).as_slice() {
        [name] if changes <= known_changes => Unit::of_name(name),
        _ => Unit::PLAIN,
    }
}

/// The part of a query such as `a / 1e6 or b` that gives a series.
#[derive(Clone)]
struct Branch {
    expression: Arc<str>,
    unit: Unit,
}

/// By the labels of the series.
type Branches<'a> = HashMap<&'a [(String, String)], Branch>;

/// Empty unless the query measures several things.
fn list_branches<'a>(query: &str, all: &'a [Series]) -> Branches<'a> {
    let metrics = split_by_metric(query, all);
    let mut branches = Branches::new();
    if metrics.len() < 2 {
        return branches;
    }
    for metric in metrics.into_iter().filter(|metric| !metric.expression.is_empty()) {
        let unit = infer_unit(&metric.expression, &unit_of(&metric.expression));
        let branch = Branch { expression: Arc::from(metric.expression.as_str()), unit };
        for series in metric.series {
            branches.insert(series.labels.as_slice(), branch.clone());
        }
    }
    branches
}

impl Builder {
    /// Adds the query's step and the length of its window.
    fn add_window(&mut self, query: &Query) {
        if let Some(step) = step_of(query) {
            self.add_fact(Kind::Parameter, "Step of the query", Unit::SECOND, step.into());
        }
        self.add_fact(Kind::Window, "", Unit::SECOND, query.window.secs() as f64);
        self.covered = Some(query.window);
    }

    pub(super) fn add_total(&mut self, total: Total) {
        self.has_open_total |= matches!(total, Total::AtLeast(_));
        if let Total::Exact(count) | Total::AtLeast(count) = total {
            self.add_fact(Kind::Total, "Number of matches", Unit::COUNT, count as f64);
        }
    }

    /// Each series is a column, except that those of an instant query are the rows of one column.
    fn add_series(&mut self, all: &[Series], query_unit: Unit, branches: &Branches<'_>) {
        self.add_size("series", all.len());
        let is_instant = all.iter().all(|series| series.points.len() <= 1);
        if !is_instant && all.len() > 1 {
            let samples = all.iter().map(|series| series.points.len()).sum();
            self.add_size("samples of all series", samples);
        }
        for series in all {
            let name = if series.labels.is_empty() { String::new() } else { series.name() };
            let name = self.names.add(&name);
            let branch = branches.get(series.labels.as_slice());
            self.expressions.extend(branch.map(|branch| (name, Arc::clone(&branch.expression))));
            let own_unit = branch.map_or(query_unit, |branch| branch.unit);
            let unit = match series.label("__name__") {
                Some(metric) if own_unit == Unit::PLAIN => Unit::of_name(metric),
                _ => own_unit,
            };
            for point in &series.points {
                let value =
                    Value { value: point.value.value(), at: Some(point.at), ..Value::default() };
                if is_instant {
                    self.add(
                        Kind::Cells,
                        Field { unit, ..Field::UNNAMED },
                        Value { row: name, ..value },
                    );
                } else {
                    self.add(Kind::Samples, Field { name, unit }, value);
                }
            }
        }
    }

    fn add_lines(&mut self, lines: &[Line]) {
        self.add_size("lines", lines.len());
        self.add_elapsed("lines", lines.iter().filter_map(|line| line.at));
        for line in lines {
            let texts = line.fields.iter().map(|(_, text)| text.as_str());
            let texts: Vec<&str> = [line.message.as_str()].into_iter().chain(texts).collect();
            let subjects =
                line.fields.iter().filter_map(|(key, value)| Subject::of_label(key, value));
            let subjects = subjects.chain(Subject::find_labels(&line.message));
            let row = self.names.add_line(&texts.join(" "), subjects);
            let place = Value { value: 0.0, at: line.at, line: line.index, row };
            self.add_text(&line.message, place);
            for (name, text) in &line.fields {
                if text.bytes().any(|byte| byte.is_ascii_digit()) {
                    let field = self.add_field(name);
                    self.add_value(Kind::Text, field, text, place);
                }
            }
        }
    }
}

/// Joins the parts of a name, such as a row and a column, without the empty ones.
pub(in crate::checked_numbers) fn join<'a>(parts: impl IntoIterator<Item = &'a str>) -> String {
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(SEPARATOR)
}
