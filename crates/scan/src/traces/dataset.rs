//! Loads the traces of a search or a file.

use super::scope::{Boundary, narrow};
use super::{find_scope, find_windows, is_search};
use analysis::framework::registry::{EvidenceStore, refuse};
use analysis::framework::selection::find_impact;
use evidence::time::{Micros, Window};
use evidence::traces::{Search, Trace, Traces};
use file_readers::files::spans::read_traces;
use file_readers::input::{Input, Options};
use ledger::id::EvidenceId;
use service_types::changes::Windows;
use service_types::error::ApiError;
use std::io::{self, Read};

pub(super) struct Dataset {
    pub id: EvidenceId,
    pub traces: Traces,
    /// The conditions that the traces were searched by.
    pub search: Search,
    /// The time that the search or the file covers.
    pub extent: Window,
    /// What to compare, unless nothing says when the trouble began.
    pub windows: Option<Windows>,
    pub boundary: Boundary,
}

impl Dataset {
    pub async fn load(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let record = store.state().evidence.get(&id).ok_or(ApiError::Missing)?;
        let query = record.run().map(|run| &run.query);
        let search: Search =
            query.and_then(|query| query.ask.text().parse().ok()).unwrap_or_default();
        let conditions = search.clone();
        let scope = query.map(find_scope).transpose()?.flatten();
        let read = move |body: &mut dyn Read| -> io::Result<(Traces, Boundary)> {
            let options = Options::default();
            let mut input = Input::open(body, &options)?;
            let mut traces = read_traces(&mut input)?;
            traces.missing.extend(input.describe_losses());
            traces.retain(&conditions);
            let boundary = scope.as_ref().map(|scope| narrow(&mut traces, scope));
            Ok((traces, boundary.unwrap_or_default()))
        };
        let (traces, boundary) = store.scan(id, read).await?;
        let searched = query.filter(|query| !query.ask.is_timeless()).map(|query| query.window);
        let extent = searched.or(traces.find_window()).or(query.map(|query| query.window));
        let is_search_or_file = is_search(record) || query.is_none();
        let mut extent = match extent {
            Some(extent) if is_search_or_file => extent,
            _ => {
                let hint = "Choose a search of a Jaeger source, or a file of traces.";
                return Err(refuse("show traces", format!("{id} has no spans"), hint));
            }
        };
        let stated = match query {
            Some(query) => find_windows(query)?,
            None => None,
        };
        if let Some(Windows { baseline, .. }) = stated {
            extent.start = extent.start.min(baseline.start);
            extent.end = extent.end.max(baseline.end);
        }
        let impact = find_impact(store.state());
        let impact =
            impact.filter(|impact| extent.start < impact.start && impact.start < extent.end);
        let at_onset = impact.map(|impact| split(extent, impact.start, impact.end.min(extent.end)));
        let windows = stated.or(at_onset);
        Ok(Self { id, traces, search, extent, windows, boundary })
    }

    pub(crate) fn find_only_trace(&self) -> Option<Trace<'_>> {
        if self.traces.count_traces() == 1 { self.traces.iter().next() } else { None }
    }

    /// Whether the source was asked for one trace, and answered that it has none.
    pub(crate) fn is_empty_lookup(&self) -> bool {
        self.search.trace.is_some()
            && self.traces.count_spans() == 0
            && self.traces.missing.is_empty()
    }

    /// What was lost or changed on reading.
    pub fn list_warnings(&self) -> Vec<String> {
        self.traces.missing.iter().chain(&self.traces.warnings).cloned().collect()
    }

    pub(crate) fn halve(&self) -> Windows {
        let Window { start, end } = self.extent;
        split(self.extent, Micros(start.0.midpoint(end.0)), end)
    }
}

/// The window from `start` to `end`, with all of `extent` before it as the baseline.
fn split(extent: Window, start: Micros, end: Micros) -> Windows {
    Windows { baseline: Window { end: start, ..extent }, incident: Window { start, end } }
}
