//! What an answer holds, read again from its body: the table under a chart, the chart, the lines.

use super::charts::{Understood, understood};
use super::parsing::parse_body;
use super::redact::is_gone;
use super::{Engine, failed};
use api::error::ApiError;
use api::records::{Holds, ResultView, SeriesRow};
use charts::{has_chart, telling_names};
use evidence::dsl::bucket_secs;
use evidence::kafka::{led_alone, requests_sentence, stages_table};
use evidence::number::Number;
use evidence::query::{Ask, Query};
use evidence::reading::{Cell, Column, ColumnRole, Data, Line, Reading, Series, Table, Total};
use evidence::time::Micros;
use ledger::event::{BodyRef, Material};
use ledger::id::{EvidenceId, LedgerId, Slug};
use ledger::state::{Evidence, Progress, State, What};
use sources::read_answer;
use std::collections::BTreeSet;

/// Rows of a table that a page shows; the whole is behind "raw".
const ROWS: usize = 200;
/// Series whose values are shown side by side at most.
const SIDE_BY_SIDE: usize = 8;
/// Times at which they are shown at most; the file has them all.
const TIMES: usize = 30;
/// Bytes of the raw answer that a page shows.
const RAW_HEAD: usize = 4096;

impl Engine {
    /// What an evidence's answer holds, cut to what a page shows.
    pub async fn result(&self, ledger: &LedgerId, state: &State, evidence: EvidenceId, slug: &str) -> Result<ResultView, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?.clone();
        let raw = raw_of(&record).cloned();
        if raw.as_ref().is_some_and(|raw| is_gone(state, &raw.body)) {
            let holds = Holds::TakenOut;
            return Ok(ResultView {
                evidence,
                holds,
                sentence: String::new(),
                raw_head: String::new(),
                raw_bytes: 0,
                curl: None,
                link_out: None,
                sha256: None,
            });
        }
        let shown = match &record.what {
            What::Run(run) => self.sources.request_of(&run.source, &run.query),
            What::Material { .. } => None,
        };
        let (curl, link_out) = shown.map_or((None, None), |shown| (Some(shown.curl), shown.link_out));
        let picture = format!("/i/{slug}/{evidence}/raw");
        let Some(raw) = raw else { return Ok(ResultView { curl, link_out, ..parse_result(&record, &[], picture) }) };
        let parse = async {
            let sha256 = Some(self.bodies.facts(ledger, &raw.body).await.map_err(failed)?.sha256);
            let view = parse_body(self.bodies.as_ref(), ledger, &raw, move |bytes| parse_result(&record, bytes, picture)).await?;
            Ok(ResultView { curl, link_out, sha256, ..view })
        };
        self.0.results.get_or_parse(ledger, state, evidence, Slug(slug.to_owned()), parse).await
    }
}

/// Fills in the parts of a result that come from its body.
fn parse_result(record: &Evidence, bytes: &[u8], picture: String) -> ResultView {
    let mut lines = Vec::new();
    let content = match record.what {
        What::Run(_) => None,
        What::Material { .. } if is_empty_request_log(record, bytes) => Some(Understood::Requests(Vec::new())),
        What::Material { .. } => understood(bytes, record.recorded.at, |entry| {
            if lines.len() < ROWS {
                lines.push(entry.to_line());
            }
        }),
    };
    let holds = holds_of(record, bytes, picture, content.as_ref(), lines);
    let sentence = match content {
        Some(Understood::Leadership(leadership)) => leadership.describe(),
        Some(Understood::Requests(requests)) => requests_sentence(&requests),
        Some(Understood::Entries(overview)) => overview.describe(),
        None => String::new(),
    };
    let (raw_head, raw_bytes) = (text_head(bytes, RAW_HEAD), bytes.len() as u64);
    ResultView { evidence: record.id, holds, sentence, raw_head, raw_bytes, curl: None, link_out: None, sha256: None }
}

/// The bytes of a piece of evidence, if it has any.
pub fn raw_of(evidence: &Evidence) -> Option<&BodyRef> {
    match &evidence.what {
        What::Run(run) => match &run.progress {
            Progress::Answered(answered) => answered.raw.as_ref(),
            Progress::Pending | Progress::Ended { .. } => None,
        },
        What::Material { raw, .. } => raw.as_ref(),
    }
}

/// What a run's answer says, read again from its bytes.
pub(super) fn reading_of<'a>(record: &'a Evidence, bytes: &[u8]) -> Option<(&'a Query, Reading)> {
    let What::Run(run) = &record.what else { return None };
    let Progress::Answered(answered) = &run.progress else { return None };
    let media_type = answered.raw.as_ref().map_or("", |raw| raw.media_type.as_str());
    Some((&run.query, read_answer(&run.query, answered.status.unwrap_or(200), media_type, bytes, usize::MAX)))
}

fn holds_of(record: &Evidence, bytes: &[u8], picture: String, said: Option<&Understood>, lines: Vec<Line>) -> Holds {
    if let What::Material { material, raw, .. } = &record.what {
        return match (material, raw, said) {
            (Material::Picture { .. }, Some(_), _) => Holds::Picture { address: picture },
            (_, Some(_), Some(Understood::Entries(overview))) => {
                Holds::Lines { lines, total: Total::Exact(overview.count as u64), zoned: overview.zoned }
            }
            (_, Some(_), Some(Understood::Leadership(leadership))) => table_of(leadership.table(), true),
            (_, Some(_), Some(Understood::Requests(requests))) => table_of(stages_table(requests), false),
            (_, Some(_), None) => Holds::Text,
            (_, None, _) => Holds::Nothing,
        };
    }
    let Some((query, mut reading)) = reading_of(record, bytes) else { return Holds::Nothing };
    let total = reading.data.counts().0;
    let rows: Vec<SeriesRow> = match &reading.data {
        Data::Series { series } => series.iter().take(ROWS).map(|one| series_row(one, query)).collect(),
        _ => Vec::new(),
    };
    // From here on it is what the chart draws, which can be less than the answer has.
    led_alone(&mut reading, query.ask.text());
    let chart = has_chart(&reading.data);
    match reading.data {
        Data::Nothing => Holds::Nothing,
        Data::Series { series } => {
            let (by_time, times) = by_time(&series);
            Holds::Series { rows, total, chart, by_time, times }
        }
        Data::Table(mut table) => {
            let total = table.rows.len() as u64;
            keep_first_rows(&mut table.rows);
            Holds::Table { table, total, chart }
        }
        Data::Total(_) => Holds::Nothing,
        Data::Lines { total, mut lines } => {
            keep_first_rows(&mut lines);
            Holds::Lines { lines, total, zoned: true }
        }
        Data::Names { .. } | Data::Text { .. } => Holds::Text,
    }
}

/// Also frees the spare capacity, which the cache would not count.
fn keep_first_rows<T>(rows: &mut Vec<T>) {
    rows.truncate(ROWS);
    rows.shrink_to_fit();
}

fn table_of(table: Table, chart: bool) -> Holds {
    Holds::Table { total: table.rows.len() as u64, table, chart }
}

/// The values of few series side by side, at times evenly spread up to the newest, and how many times there are in all.
fn by_time(series: &[Series]) -> (Option<Table>, u64) {
    if series.len() > SIDE_BY_SIDE {
        return (None, 0);
    }
    let times: BTreeSet<Micros> = series.iter().flat_map(|one| &one.points).map(|point| point.at).collect();
    if times.len() < 2 {
        return (None, 0);
    }
    let value = |one: &Series, at: Micros| {
        let place = one.points.binary_search_by_key(&at, |point| point.at).ok()?;
        one.points.get(place).map(|point| Cell::Number(point.value.clone()))
    };
    let row = |at: &Micros| {
        let values = series.iter().map(|one| value(one, *at).unwrap_or(Cell::None));
        std::iter::once(Cell::Time(*at)).chain(values).collect()
    };
    let mut rows: Vec<Vec<Cell>> = times.iter().rev().step_by(times.len().div_ceil(TIMES)).map(row).collect();
    rows.reverse();
    let names = telling_names(series).into_iter().map(|name| Column::new(name, ColumnRole::Value));
    let columns = std::iter::once(Column::new("time", ColumnRole::Key)).chain(names).collect();
    (Some(Table { columns, rows, total: None }), times.len() as u64)
}

fn series_row(series: &Series, query: &Query) -> SeriesRow {
    let finite = || series.points.iter().map(|point| &point.value).filter(|value| value.value().is_finite());
    let text = |number: Option<&Number>| number.map_or_else(String::new, |number| number.text().to_owned());
    let by_value = |a: &&Number, b: &&Number| a.value().total_cmp(&b.value());
    let step_secs = step_of(query);
    SeriesRow {
        name: series.name(),
        points: series.points.len() as u64,
        lowest: text(finite().min_by(by_value)),
        highest: text(finite().max_by(by_value)),
        last: text(series.points.last().map(|point| &point.value)),
        odd: series.points.iter().filter(|point| !point.value.value().is_finite()).count() as u64,
        gaps: (evidence::reduce::reduce(series, usize::MAX, step_secs).len() as u64).saturating_sub(1),
    }
}

/// The seconds between the points that were asked for, where they are a fixed number.
pub(super) fn step_of(query: &Query) -> Option<u32> {
    match &query.ask {
        Ask::PromqlRange { step_secs, .. } => Some(*step_secs),
        Ask::QueryDsl { text, .. } => bucket_secs(text),
        Ask::PromqlInstant { .. } | Ask::QueryString { .. } | Ask::Esql { .. } => None,
    }
}

/// Whether a file without a line is a request log of Kafka, by its name: what is not in it says something of its level, not of requests.
fn is_empty_request_log(record: &Evidence, bytes: &[u8]) -> bool {
    let What::Material { title, material, raw: Some(_) } = &record.what else { return false };
    let file = if let Material::File { name } = material { name.as_str() } else { "" };
    bytes.trim_ascii().is_empty() && [title.as_str(), file].iter().any(|name| name.contains("request") && name.contains("log"))
}

/// The first bytes as text, cut where a character ends.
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
    fn values_stand_side_by_side_at_times_up_to_the_newest_and_a_gap_has_none() {
        let series = |pod: &str, from: i64| {
            let point = |minute: i64| Point { at: Micros::from_secs(60 * minute), value: Number::count(minute.unsigned_abs()) };
            Series::new(vec![("pod".to_owned(), pod.to_owned())], (from..=100).map(point).collect(), 0)
        };
        let (table, times) = by_time(&[series("a", 1), series("b", 90)]);
        let table = table.unwrap();
        let names: Vec<&str> = table.columns.iter().map(|column| column.name.as_str()).collect();
        // Every fourth of 100 minutes.
        assert_eq!((names, table.rows.len(), times), (vec!["time", "a", "b"], 25, 100));
        let at = |minute: i64| Cell::Time(Micros::from_secs(60 * minute));
        assert_eq!(table.rows.first().unwrap(), &[at(4), Cell::count(Some(4)), Cell::None]);
        assert_eq!(table.rows.last().unwrap(), &[at(100), Cell::count(Some(100)), Cell::count(Some(100))]);
    }
}
