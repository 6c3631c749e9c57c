//! Loads client-side latency from a metric or from a date histogram over application logs.

use super::PAGE;
use super::loader::Loader;
use analysis::framework::registry::BlobContent;
use analysis::framework::selection::{invalid_parameter, parse_evidence_id, query_of, within};
use evidence::query::QuerySpec;
use evidence::reading::{Cell, ColumnRole, Data, Point, Series, Table};
use evidence::time::Window;
use kafka::{ClientLatency, RequestQueryKind};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind, Progress};
use service_types::error::ApiError;
use service_types::records::QueueMapParams;
use std::collections::BTreeMap;

struct Latency {
    series: Vec<Series>,
    unit: String,
}

impl Loader<'_> {
    pub(super) async fn load_client_latency(
        &self,
        params: &QueueMapParams,
        incident: Window,
        healthy: Option<Window>,
    ) -> Result<Option<ClientLatency>, ApiError> {
        let Some(incident_id) = parse_evidence_id(&params.client, PAGE)? else { return Ok(None) };
        // One result may span both windows.
        let baseline = match parse_evidence_id(&params.client_healthy, PAGE)?
            .filter(|baseline| *baseline != incident_id)
        {
            Some(baseline) => Some(self.load_series(baseline).await?),
            None => None,
        };
        let latency = self.load_series(incident_id).await?;
        let baseline = &baseline.as_ref().unwrap_or(&latency).series;
        let healthy = healthy.map_or_else(Vec::new, |window| within(baseline, window));
        Ok(Some(ClientLatency::new(&healthy, &within(&latency.series, incident), &latency.unit)))
    }

    async fn load_series(&self, id: EvidenceId) -> Result<Latency, ApiError> {
        let latency = self.store.parse(id, parse_series).await;
        latency.map_err(|_| {
            invalid_parameter("the client latency", PAGE, &format!("{id} has no series over time"))
        })
    }
}

pub(super) fn may_be_client_latency(record: &Evidence) -> bool {
    let EvidenceKind::Run(run) = &record.what else { return false };
    match &run.query.ask {
        QuerySpec::PromqlRange { .. } => {
            query_of(record).is_some() && RequestQueryKind::classify(&run.query).is_none()
        }
        QuerySpec::QueryDsl { text, .. } => {
            text.contains("date_histogram") && matches!(run.progress, Progress::Answered(_))
        }
        _ => false,
    }
}

fn parse_series(blob: BlobContent<'_>) -> Option<Latency> {
    let (_, reading) = blob.measurement()?;
    let series = match reading.data {
        Data::Series { series } => series,
        Data::Table(table) => table_to_series(&table),
        _ => return None,
    };
    (!series.is_empty()).then_some(Latency { series, unit: reading.headline.unit })
}

/// Converts a date histogram to one series per value column and combination of keys.
pub(super) fn table_to_series(table: &Table) -> Vec<Series> {
    let mut found: BTreeMap<Vec<(String, String)>, Vec<Point>> = BTreeMap::new();
    for row in &table.rows {
        let cells = || table.columns.iter().zip(row);
        let keys = || cells().filter(|(column, _)| column.role == ColumnRole::Key);
        let Some(at) =
            keys().find_map(|(_, cell)| if let Cell::Time(at) = cell { Some(*at) } else { None })
        else {
            continue;
        };
        for (column, cell) in cells() {
            let (ColumnRole::Value, Cell::Number(value)) = (column.role, cell) else { continue };
            let others = keys().filter_map(|(key, cell)| match cell {
                Cell::Text(text) => Some((key.name.clone(), text.clone())),
                Cell::Number(number) => Some((key.name.clone(), number.text().to_owned())),
                Cell::Time(_) | Cell::None => None,
            });
            let labels = std::iter::once(("__name__".to_owned(), column.name.clone()))
                .chain(others)
                .collect();
            found.entry(labels).or_default().push(Point { at, value: value.clone() });
        }
    }
    found.into_iter().map(|(labels, points)| Series::new(labels, points, 0)).collect()
}
