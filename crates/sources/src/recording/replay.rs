//! Answers the requests of a source from its recording.

use super::{Coverage, RecordedAnswer, RecordedFix, Recording};
use crate::completion::reason;
use crate::config::Connection;
use crate::connectors::{Client, Response, async_trait};
use crate::{CompletionItem, CompletionRequest, QueryRejection, ScanStep, Source};
use evidence::query::{Query, SCAN, promql};
use evidence::reading::{Reading, Reason};
use evidence::time::{Micros, Window};
use ledger::model::event::Replayed;
use std::sync::Arc;

/// Replaces the connector's client, so that a recording needs no URL and no program.
#[derive(Debug)]
pub(crate) struct ReplayClient;

#[async_trait]
impl Client for ReplayClient {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let Some(replay) = source.replay() else { return Response::invalid_request() };
        replay.find(query).await.map_or_else(|_| Response::invalid_request(), Response::from)
    }
}

impl From<&RecordedAnswer> for Response {
    fn from(answer: &RecordedAnswer) -> Self {
        let (status, media_type) = (Some(answer.status), answer.media_type.clone());
        Self { status, media_type, body: answer.body.clone().into_bytes(), ..Self::default() }
    }
}

/// One source's part of a recording.
#[derive(Clone, Copy)]
pub(crate) struct Replay<'a> {
    recording: &'a Arc<Recording>,
    source: &'a str,
}

impl Source {
    /// `None` for a live source.
    pub(crate) fn replay(&self) -> Option<Replay<'_>> {
        let Connection::Recorded(recording) = &self.config.reach else { return None };
        Some(Replay { recording, source: &self.config.name })
    }

    /// The moment that a recording shows, if it has one. `now` in its queries means that moment.
    pub fn recorded_until(&self) -> Option<Micros> {
        Some(self.replay()?.coverage()?.ends_at)
    }

    /// `None` for a live source, and for a recording that ends before its fix.
    pub fn find_recorded_fix(&self) -> Option<RecordedFix> {
        self.replay()?.recording.find_fix(&self.config.name).cloned()
    }

    /// Where the responses of a scan come from. `None` for a live source.
    pub fn describe_replayed_scan(&self) -> Option<Replayed> {
        let replay = self.replay()?;
        let recorded_at = replay.coverage()?.recorded_at;
        Some(Replayed { recorded_at, source_build: replay.build().unwrap_or_default() })
    }
}

impl<'a> Replay<'a> {
    fn coverage(self) -> Option<&'a Coverage> {
        self.recording.head.coverage.iter().find(|coverage| coverage.source == self.source)
    }

    fn answers(self) -> impl Iterator<Item = &'a RecordedAnswer> {
        self.recording.answers().iter().filter(move |answer| answer.source == self.source)
    }

    /// The product and version that was recorded.
    pub fn build(self) -> Option<String> {
        let source = self.recording.sources().iter().find(|source| source.name == self.source)?;
        Some(source.build.clone()).filter(|build| !build.is_empty())
    }

    /// The recording's examples, or else all its successful queries that could have been typed.
    pub fn list_examples(self) -> Vec<Query> {
        if let Some(coverage) = self.coverage() {
            return coverage.examples.clone();
        }
        let successful = self.answers().filter(|answer| answer.status == 200);
        let queries = successful.map(|answer| &answer.query);
        let is_typed = |query: &&Query| {
            query.ask.exploration().is_none() && query.ask.statement_in(SCAN).is_none()
        };
        queries.filter(is_typed).cloned().collect()
    }

    pub async fn find(self, query: &Query) -> Result<&'a RecordedAnswer, Box<Reading>> {
        self.recording.load().await;
        let found = self.recording.find(self.source, query);
        found.ok_or_else(|| Box::new(self.recording.not_recorded(self.source, query)))
    }

    /// Refuses a scan of other windows than the recorded ones, and names those.
    pub fn check_scan(self, windows: [Window; 2]) -> Result<(), QueryRejection> {
        let scans = self.coverage().map_or(&[] as &[_], |coverage| &coverage.scans);
        if scans.contains(&windows) {
            return Ok(());
        }
        let offers: Vec<String> = (scans.iter())
            .map(|[baseline, incident]| format!("{} with {}", incident.text(), baseline.text()))
            .collect();
        let hint = if offers.is_empty() {
            "Scan a live source.".to_owned()
        } else {
            format!("Compare {}.", offers.join(", or "))
        };
        let what = format!("{} is a recording, which does not contain this scan", self.source);
        Err(QueryRejection::new("recording", what, "", hint))
    }

    pub(crate) async fn find_scan_step(self, step: ScanStep<'_>) -> Result<Response, Reason> {
        self.recording.load().await;
        let found = match step {
            ScanStep::Query(query) => self.recording.find(self.source, query).map(Response::from),
            ScanStep::List(path, params) => (self.recording.responses.lists.iter())
                .find(|it| it.source == self.source && it.path == path && it.params == params)
                .map(|list| Response { status: Some(list.status), ..Response::text(&*list.body) }),
        };
        found.ok_or_else(|| {
            let what = "the recording does not contain this scan".to_owned();
            reason("not_recorded", what, "Remove the label filter, or scan a live source.")
        })
    }

    /// The names that were recorded, whatever the time range. Without them, the metrics in the
    /// recorded queries stand in.
    pub async fn list_names(self, request: &CompletionRequest, index: &str) -> Vec<CompletionItem> {
        self.recording.load().await;
        let recorded = (self.recording.responses.names.iter())
            .find(|it| it.source == self.source && it.request == *request && it.index == index);
        if let Some(recorded) = recorded {
            return recorded.items.clone();
        }
        if !matches!(request, CompletionRequest::MetricNames | CompletionRequest::KafkaNames) {
            return Vec::new();
        }
        let used =
            |text: &str| [promql::metric_names(text), promql::listed(text, "__name__")].concat();
        let mut names: Vec<String> =
            self.answers().flat_map(|answer| used(answer.query.ask.text())).collect();
        names.sort();
        names.dedup();
        let describe = |name| CompletionItem { name, detail: "in a recorded query".to_owned() };
        names.into_iter().map(describe).collect()
    }
}
