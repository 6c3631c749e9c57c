//! Builds the preview of a query result or file from its stored body.

mod cited_rows;
pub mod effects;
pub(crate) mod log_search;
pub mod redacted;
pub(crate) mod responses;
mod shortening;
mod views;

use crate::caches::Caches;
use crate::files::preview::{self, MAX_PREVIEW_ROWS};
use crate::files::{Corrections, Files, StoredFile};
use crate::handle::Handle;
use crate::parsing::replies::Parsable;
use crate::parsing::{
    ParseCache, apply_roles, is_redacted, parse_blob, parse_response, raw_of, read_failed,
    skim_blob,
};
use crate::result_views::{Rows, View};
use analysis::framework::selection::{reduce_for_chart, step_of};
use charts::{distinguishing_names, has_chart, list_display_names};
use evidence::query::{Query, SCAN};
use evidence::reading::{Cell, Column, ColumnRole, Data, Series, Table, Total};
use evidence::responses::tool_reply::fit_query;
use evidence::telemetry::Roles;
use evidence::time::Micros;
use evidence::values::number::Number;
use file_readers::input::Decoder;
use ledger::id::{EvidenceId, LedgerId, Slug};
use ledger::model::event::Material;
use ledger::model::state::{Evidence, EvidenceKind, State};
use service_types::error::ApiError;
use service_types::records::{ResultContent, ResultView, SeriesRow};
use sources::Sources;
use std::collections::BTreeSet;
use std::sync::Arc;
use store::blobs::BlobStore;

/// A document in a reply gets more lines, because its status often comes last.
const MAX_DOCUMENT_LINES: usize = 2_000;
/// Results with more series get no table of values by time.
const MAX_PIVOT_SERIES: usize = 8;
/// Rows in the table of values by time.
const MAX_PIVOT_ROWS: usize = 30;
const RAW_PREVIEW_BYTES: usize = 4096;

/// Reads the stored results of queries.
#[derive(Clone)]
pub struct Results {
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub files: Handle<Files>,
    pub memory: Handle<ResultsMemory>,
}

pub struct ResultsMemory {
    views: ParseCache<(Slug, Corrections), ResultView>,
    safe_names: ParseCache<(), BTreeSet<String>>,
}

impl ResultsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self { views: ParseCache::new(caches), safe_names: ParseCache::new(caches) }
    }
}

impl Results {
    /// Builds the preview of a piece of evidence.
    pub async fn result(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        slug: &str,
    ) -> Result<ResultView, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?.clone();
        let raw = raw_of(&record).cloned();
        if raw.as_ref().is_some_and(|raw| is_redacted(state, &raw.body)) {
            return Ok(without_blob(evidence, ResultContent::TakenOut));
        }
        let shown =
            record.run().and_then(|run| self.sources.preview_request(&run.source, &run.query));
        let (curl, link_out) =
            shown.map_or((None, None), |shown| (Some(shown.curl), shown.link_out));
        let image_url = format!("/i/{slug}/{evidence}/raw");
        let Some(raw) = raw else {
            return Ok(ResultView { curl, link_out, ..parse_result(&record, &[], image_url) });
        };
        let parse = async {
            let facts = self.bodies.facts(ledger, &raw.body).await.map_err(read_failed)?;
            let sha256 = Some(facts.sha256);
            if let EvidenceKind::Material { .. } = record.what {
                let mut view = ResultView {
                    sha256,
                    raw_bytes: raw.size_bytes,
                    ..parse_result(&record, &[], image_url)
                };
                if StoredFile::find(state, evidence).is_ok() {
                    let analysis = self.files.analyze_file(ledger, state, evidence).await?;
                    let head = skim_blob(self.bodies.as_ref(), ledger, &raw, |blob| {
                        Decoder::open(blob)?.read_chunk()
                    })
                    .await?;
                    view.raw_head =
                        text_head(head.unwrap_or_default().as_bytes(), RAW_PREVIEW_BYTES);
                    (view.holds, view.sentence) =
                        (preview::build_content(&analysis), preview::describe(&analysis));
                }
                return Ok(view);
            }
            let own = View::find(state, evidence);
            let is_whole = own.is_some_and(|view| view.is_read_whole);
            let roles = self.find_roles(&record);
            let is_tool_reply = record.is_tool_reply();
            let Some(Parsable { record, blob }) = Parsable::find(state, evidence) else {
                return Ok(without_blob(evidence, ResultContent::TakenOut));
            };
            let mut view = parse_blob(self.bodies.as_ref(), ledger, blob, move |bytes| {
                let mut view = parse_result(&record, bytes, image_url);
                if let ResultContent::Lines { lines, .. } = &mut view.holds {
                    apply_roles(lines, &record, bytes, &roles);
                }
                view
            })
            .await?;
            if *blob.raw != raw {
                let read_head = |bytes: &[u8]| text_head(bytes, RAW_PREVIEW_BYTES);
                view.raw_head =
                    parse_blob(self.bodies.as_ref(), ledger, (&raw).into(), read_head).await?;
                view.raw_bytes = raw.size_bytes;
            }
            if own.is_some_and(|view| view.rows == Rows::Stored || view.name == SCAN) {
                match self.load_view(ledger, state, evidence).await {
                    Err(ApiError::Missing) => view.holds = ResultContent::TakenOut,
                    loaded => {
                        let lines = loaded?.map(|payload| payload.list_rows()).unwrap_or_default();
                        if !lines.is_empty() {
                            let total = Total::Exact(lines.len() as u64);
                            view.holds = ResultContent::Lines { lines, total, zoned: true };
                        }
                    }
                }
            }
            if let (ResultContent::Lines { lines, .. }, false) = (&mut view.holds, is_whole) {
                let is_document = is_tool_reply && lines.iter().all(|line| line.fields.is_empty());
                lines.truncate(if is_document { MAX_DOCUMENT_LINES } else { MAX_PREVIEW_ROWS });
                lines.shrink_to_fit();
            }
            if is_tool_reply {
                shortening::shorten_preview(&mut view.holds);
            }
            Ok(ResultView { curl, link_out, sha256, ..view })
        };
        let key = (Slug(slug.to_owned()), Corrections::find(state, evidence));
        self.memory.views.get_or_parse(ledger, state, evidence, key, parse).await
    }

    /// The field names that the configuration of a query's source gives today.
    pub fn find_roles(&self, record: &Evidence) -> Roles {
        record.run().map(|run| self.sources.roles(&run.source)).unwrap_or_default()
    }
}

/// Fills in the parts of a result that come from its body.
fn parse_result(record: &Evidence, bytes: &[u8], image_url: String) -> ResultView {
    let holds = match &record.what {
        EvidenceKind::Run(_) => preview_response(record, bytes),
        EvidenceKind::Material { raw: None, .. } => ResultContent::Nothing,
        EvidenceKind::Material { material: Material::Picture { .. }, .. } => {
            ResultContent::Picture { address: image_url }
        }
        EvidenceKind::Material { .. } => ResultContent::Text,
    };
    let text = if evidence::responses::transport::is_binary(bytes) { &[] } else { bytes };
    let (raw_head, raw_bytes) = (text_head(text, RAW_PREVIEW_BYTES), bytes.len() as u64);
    ResultView { raw_head, raw_bytes, ..without_blob(record.id, holds) }
}

fn without_blob(evidence: EvidenceId, holds: ResultContent) -> ResultView {
    ResultView {
        evidence,
        holds,
        sentence: String::new(),
        raw_head: String::new(),
        raw_bytes: 0,
        curl: None,
        link_out: None,
        sha256: None,
    }
}

fn preview_response(record: &Evidence, bytes: &[u8]) -> ResultContent {
    let Some((query, mut reading)) = parse_response(record, bytes) else {
        return ResultContent::Nothing;
    };
    let query = &*fit_query(query, &reading.data);
    let total = reading.data.counts().0;
    reading.data.put_changes_first();
    let rows: Vec<SeriesRow> = match &reading.data {
        Data::Series { series } => {
            series.iter().take(MAX_PREVIEW_ROWS).map(|one| series_row(one, query)).collect()
        }
        _ => Vec::new(),
    };
    // The rest describes the chart, which may show only part of the result.
    reduce_for_chart(&mut reading, query);
    let chart = has_chart(&reading.data);
    match reading.data {
        Data::Nothing => ResultContent::Nothing,
        Data::Series { series } => {
            let (by_time, times) = pivot_by_time(&series);
            ResultContent::Series { rows, total, chart, by_time, times }
        }
        Data::Table(mut table) => {
            let total = table.rows.len() as u64;
            keep_first_rows(&mut table.rows);
            ResultContent::Table { table, total, chart }
        }
        Data::Total(_) => ResultContent::Nothing,
        Data::Lines { total, lines } => ResultContent::Lines { lines, total, zoned: true },
        Data::Names { .. } | Data::Text { .. } => ResultContent::Text,
    }
}

/// Also frees the spare capacity, which the cache would not count.
fn keep_first_rows<T>(rows: &mut Vec<T>) {
    rows.truncate(MAX_PREVIEW_ROWS);
    rows.shrink_to_fit();
}

/// The table of values by time, for a result that suits one.
fn pivot_by_time(series: &[Series]) -> (Option<Table>, u64) {
    if series.len() > MAX_PIVOT_SERIES {
        return (None, 0);
    }
    let (mut table, times) = align_series(series, MAX_PIVOT_ROWS);
    // Only pages show this table. Its first column is the time.
    for (column, name) in table.columns.iter_mut().skip(1).zip(list_display_names(series)) {
        column.name = name;
    }
    if times < 2 { (None, 0) } else { (Some(table), times) }
}

/// Builds a table with one column per series, at up to `max_rows` evenly spaced times ending with
/// the newest. Also returns the total number of timestamps.
pub fn align_series(series: &[Series], max_rows: usize) -> (Table, u64) {
    let times: BTreeSet<Micros> =
        series.iter().flat_map(|one| &one.points).map(|point| point.at).collect();
    let value = |one: &Series, at: Micros| {
        let index = one.points.binary_search_by_key(&at, |point| point.at).ok()?;
        one.points.get(index).map(|point| Cell::Number(point.value.clone()))
    };
    let row = |at: &Micros| {
        let values = series.iter().map(|one| value(one, *at).unwrap_or(Cell::None));
        std::iter::once(Cell::Time(*at)).chain(values).collect()
    };
    let mut rows: Vec<Vec<Cell>> =
        times.iter().rev().step_by(times.len().div_ceil(max_rows.max(1)).max(1)).map(row).collect();
    rows.reverse();
    let names =
        distinguishing_names(series).into_iter().map(|name| Column::new(name, ColumnRole::Value));
    let columns = std::iter::once(Column::new("time", ColumnRole::Key)).chain(names).collect();
    (Table { columns, rows, total: None }, times.len() as u64)
}

fn series_row(series: &Series, query: &Query) -> SeriesRow {
    let finite =
        || series.points.iter().map(|point| &point.value).filter(|value| value.value().is_finite());
    let text = |number: Option<&Number>| {
        number.map_or_else(String::new, |number| number.text().to_owned())
    };
    let by_value = |a: &&Number, b: &&Number| a.value().total_cmp(&b.value());
    let step_secs = step_of(query);
    SeriesRow {
        name: series.name(),
        points: series.points.len() as u64,
        lowest: text(finite().min_by(by_value)),
        highest: text(finite().max_by(by_value)),
        last: text(series.points.last().map(|point| &point.value)),
        odd: series.points.iter().filter(|point| !point.value.value().is_finite()).count() as u64,
        gaps: (evidence::reading::reduce::reduce(series, usize::MAX, step_secs).len() as u64)
            .saturating_sub(1),
    }
}

/// Decodes the first `limit` bytes, dropping a truncated last character.
fn text_head(bytes: &[u8], limit: usize) -> String {
    let head = bytes.get(..limit).unwrap_or(bytes);
    let text = String::from_utf8_lossy(head);
    let whole = if bytes.len() > limit { text.trim_end_matches('\u{fffd}') } else { &text };
    whole.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::Point;

    #[test]
    fn the_pivot_ends_at_the_newest_time_and_leaves_gaps_empty() {
        let series = |pod: &str, from: i64| {
            let point = |minute: i64| Point {
                at: Micros::from_secs(60 * minute),
                value: Number::count(minute.unsigned_abs()),
            };
            Series::new(
                vec![("pod".to_owned(), pod.to_owned())],
                (from..=100).map(point).collect(),
                0,
            )
        };
        let (table, times) = pivot_by_time(&[series("a", 1), series("b", 90)]);
        let table = table.unwrap();
        let names: Vec<&str> = table.columns.iter().map(|column| column.name.as_str()).collect();
        // Every fourth of 100 minutes.
        assert_eq!((names, table.rows.len(), times), (vec!["time", "pod a", "pod b"], 25, 100));
        let at = |minute: i64| Cell::Time(Micros::from_secs(60 * minute));
        assert_eq!(table.rows.first().unwrap(), &[at(4), Cell::count(Some(4)), Cell::None]);
        assert_eq!(
            table.rows.last().unwrap(),
            &[at(100), Cell::count(Some(100)), Cell::count(Some(100))]
        );
    }
}
