//! Values that are no time series: which of them a figure shows, and their table.

use super::claim::ClaimText;
use super::description::TimeFormat;
use super::metrics::MetricLines;
use super::selection::find_named;
use super::{Figure, FigureOptions, Omitted};
use crate::inline::axis::TimeAxis;
use evidence::display::{capitalize, format_value};
use views::proof::{ProofContent, TableProof, TableRow};

/// A table of this many rows is shown whole.
const MIN_TABLE_ROWS: usize = 4;
const MAX_TABLE_ROWS: usize = 6;
/// A table that an author placed for its own sake may fill a third of a page.
const MAX_PLACED_ROWS: usize = 15;

pub(super) struct Entry<'a> {
    pub name: &'a str,
    pub unit: &'a str,
    /// The first one orders the entries.
    pub values: Vec<Option<f64>>,
}

#[derive(Clone, Copy)]
pub(super) struct ChosenRow {
    pub position: usize,
    pub is_cited: bool,
    is_named: bool,
}

/// Keeps the first `limit` rows, and all that the claim names.
pub(super) fn keep_first_and_named(rows: &mut Vec<ChosenRow>, limit: usize) {
    let rest = rows.split_off(limit.min(rows.len()));
    rows.extend(rest.into_iter().filter(|row| row.is_named));
}

/// All entries: the cited ones first, then the largest. An entry is cited if the
/// claim names it as fully as any, or has its value and does not name only others.
pub(super) fn rank_entries(entries: &[Entry<'_>], claim: &ClaimText) -> Vec<ChosenRow> {
    let names: Vec<&str> = entries.iter().map(|entry| entry.name).collect();
    let mentions = claim.count_mentions(&names);
    let most = mentions.iter().copied().max().unwrap_or(0);
    let has_value = |entry: &Entry<'_>| {
        let cited = claim.list_cited(entry.unit);
        entry.values.iter().flatten().any(|value| cited.iter().any(|cited| cited.includes(*value)))
    };
    let is_cited = |(entry, mentions): (&Entry<'_>, &usize)| {
        most > 0 && *mentions == most || (most == 0 || *mentions > 0) && has_value(entry)
    };
    let named = find_named(&names, claim);
    let rate = |(position, is_cited): (usize, bool)| {
        let is_named = named.get(position) == Some(&true);
        ChosenRow { position, is_cited: is_cited || is_named, is_named }
    };
    let mut rows: Vec<(ChosenRow, &Entry<'_>)> =
        entries.iter().zip(&mentions).map(is_cited).enumerate().map(rate).zip(entries).collect();
    let size = |entry: &Entry<'_>| entry.values.first().copied().flatten().map_or(-1.0, f64::abs);
    rows.sort_by(|(_, one), (_, other)| size(other).total_cmp(&size(one)));
    rows.sort_by_cached_key(|(row, entry)| (!row.is_cited, !has_value(entry)));
    rows.into_iter().map(|(row, _)| row).collect()
}

/// The values of an instant query, each in the unit of its metric. `None` unless there are several.
pub(super) fn tabulate(
    metrics: &[MetricLines],
    hidden_series: usize,
    claim: &ClaimText,
    options: &FigureOptions,
) -> Option<Figure> {
    let lines: Vec<_> = metrics
        .iter()
        .flat_map(|metric| metric.lines.iter().map(move |line| (metric, line)))
        .collect();
    if lines.is_empty() || lines.len() + hidden_series <= 1 {
        return None;
    }
    let entries = lines.iter().map(|(metric, line)| Entry {
        name: &line.name,
        unit: &metric.unit,
        values: vec![line.samples().next().map(|(_, value)| value)],
    });
    let mut chosen = rank_entries(&entries.collect::<Vec<_>>(), claim);
    let cited = chosen.iter().filter(|row| row.is_cited).count();
    let format = |row: &ChosenRow| {
        let (metric, line) = lines.get(row.position)?;
        Some(format_value(line.samples().next()?.1, &metric.unit))
    };
    // Rows that would all read the same become one.
    let common = chosen.first().and_then(format).filter(|value| {
        metrics.len() == 1
            && chosen.len() > MIN_TABLE_ROWS
            && chosen.iter().all(|row| !row.is_named && format(row).as_ref() == Some(value))
    });
    let limit = match options.presentation.figure {
        Some(_) if claim.is_empty() => MAX_PLACED_ROWS,
        _ => (cited + 1).clamp(MIN_TABLE_ROWS, MAX_TABLE_ROWS),
    };
    keep_first_and_named(&mut chosen, limit);

    let is_mixed = metrics.len() > 1;
    let has_names = lines.iter().any(|(_, line)| !line.name.is_empty());
    let arrange = |metric: String, name: String, value: String| {
        let cells = [(metric, is_mixed), (name, has_names), (value, true)];
        cells.into_iter().filter(|(_, is_shown)| *is_shown).map(|(cell, _)| cell).collect()
    };
    let to_row = |row: &ChosenRow| {
        let (metric, line) = lines.get(row.position)?;
        let value = format(row).unwrap_or_else(|| "No value".to_owned());
        let title = if is_mixed { metric.title() } else { String::new() };
        Some(TableRow::new(arrange(title, line.label().to_owned(), value), row.is_cited))
    };
    let mut table = TableProof::new(
        arrange("Metric".to_owned(), name_column(metrics), "Value".to_owned()),
        chosen.iter().filter_map(to_row).collect(),
    );
    let mut omitted = Omitted { series: lines.len() - chosen.len(), ..Omitted::default() };
    if let (Some(value), Some((_, first))) = (common, lines.first()) {
        let name = format!("{} and {} others", first.label(), lines.len() - 1);
        let cells = arrange(String::new(), name, format!("{value} each"));
        table.rows = vec![TableRow::new(cells, cited > 0)];
        omitted.series = 0;
    }
    omitted.series += hidden_series;

    let times = || lines.iter().flat_map(|(_, line)| line.samples()).map(|(at, _)| at);
    let span = TimeAxis { start: times().min()?, end: times().max()? };
    let clock = TimeFormat::new(span).format(span.start);
    let time = match options.name_other_day(span) {
        day if span.start < span.end => day,
        day if day.is_empty() => format!("At {clock}"),
        day => format!("{day} at {clock}"),
    };
    Some(Figure::new(ProofContent::Table(table), [time, omitted.describe()]))
}

/// Such as `Route, status`.
fn name_column(metrics: &[MetricLines]) -> String {
    let words = match metrics {
        [only] => only.label_names.join(", ").replace('_', " "),
        _ => String::new(),
    };
    if words.is_empty() { "Series".to_owned() } else { capitalize(words.trim()) }
}
