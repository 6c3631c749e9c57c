//! Replays the entries that submit the form of an analysis.
//!
//! An analysis plans its queries from what the source holds, and a replay has no source to ask. So
//! `tests/lab/convoy/record.mjs` submits each form to a real server, and lists the queries that it sent.

use super::{Entry, ReplayError, Replayer, locate};
use evidence::query::{MetricDescription, Query};
use ledger::id::{AnyId, EvidenceId, StreamKey};
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::event::{Event, EvidenceEvent, ItemEvent};
use ledger::model::linked_runs::{AnalysisRun, PlaybookCheck, RunLink};
use serde::Deserialize;
use std::sync::LazyLock;

static SENT: LazyLock<serde_json::Result<Vec<SentQuery>>> = LazyLock::new(|| {
    let lines = include_str!("../../../demo/recording/lock-convoy-forms.jsonl").lines();
    lines.map(serde_json::from_str).collect()
});

/// A query that a form sent. Its response is in the recording.
#[derive(Deserialize)]
struct SentQuery {
    /// The form's name and its fields, one on each line.
    form: String,
    stream: StreamKey,
    source: String,
    evidence: EvidenceId,
    query: Query,
    link: Option<RunLink>,
    analysis_run: Option<AnalysisRun>,
    check: Option<PlaybookCheck>,
    description: Option<MetricDescription>,
    title: Option<String>,
}

impl Replayer<'_> {
    pub(super) fn submit_form(
        &mut self,
        entry: &Entry,
        stream: &StreamKey,
        form: &str,
    ) -> Result<(), ReplayError> {
        let place = entry.place;
        let next = Some(AnyId::from(EvidenceId::next(&self.incident.state.evidence)));
        if entry.makes != next {
            return Err(ReplayError::OtherId { place, says: entry.makes, makes: next });
        }
        let all = SENT.as_ref().map_err(locate(place))?;
        let sent: Vec<&SentQuery> =
            all.iter().filter(|sent| sent.stream == *stream && sent.form == form).collect();
        // The queries name each other, so they hold only under the IDs that they were recorded with.
        if sent.first().map(|first| AnyId::from(first.evidence)) != next {
            return Err(ReplayError::NotRecorded { place });
        }
        sent.into_iter().try_for_each(|sent| self.send(entry, sent))
    }

    fn send(&mut self, entry: &Entry, sent: &SentQuery) -> Result<(), ReplayError> {
        let SentQuery { source, query, evidence, .. } = sent;
        let (evidence, at) = (*evidence, self.incident.state.at.max(entry.at));
        let command = Command::Evidence(EvidenceCommand::AskQuery {
            stream: sent.stream.clone(),
            source: source.clone(),
            query: query.clone(),
            policy: self.describe_policy(source),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        });
        let mut events: Vec<_> = sent
            .link
            .map(|link| Event::Evidence(EvidenceEvent::QueryLinked { evidence, link }))
            .into_iter()
            .collect();
        events.extend(self.decide_entry(entry, &command, at)?);
        events.extend(sent.analysis_run.as_ref().map(|run| run.to_event(evidence)));
        events.extend(sent.check.as_ref().map(|check| check.to_event(evidence)));
        if sent.description.is_some() {
            let description = sent.description.clone();
            events.push(EvidenceEvent::MetricDescribed { evidence, description }.into());
        }
        if let Some(title) = sent.title.clone() {
            events.push(ItemEvent::Titled { item: evidence.into(), title }.into());
        }
        self.write(entry.place, &entry.actor, at, &events)?;
        self.answer(entry.place, evidence, source, query, at)
    }
}
