//! Ties questions and queries to the analysis that they ask for or belong to.

use crate::id::{EvidenceId, FindingId};
use crate::model::event::{Event, EvidenceEvent};
use crate::model::state::{Question, State};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// What a question asks its stream to run, over the question's window. On a finding, it is the page
/// that drafted the text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnalysisRequest {
    pub analysis: String,
    /// The analysis's options and matchers, or the page's parameters, as they were entered.
    pub settings: BTreeMap<String, String>,
}

/// The run of an analysis that queued a query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnalysisRun {
    pub analysis: String,
    /// The run's first query, which identifies it.
    pub first: EvidenceId,
    /// The analysis's name for this query; may be empty.
    pub part: String,
    /// The label filter that somebody entered. Only the Kafka analyses record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matchers: Option<String>,
}

impl AnalysisRequest {
    pub fn new(analysis: &str, settings: BTreeMap<String, String>) -> Self {
        Self { analysis: analysis.to_owned(), settings }
    }
}

impl AnalysisRun {
    pub fn new(analysis: &str, first: EvidenceId, part: &str) -> Self {
        Self { analysis: analysis.to_owned(), first, part: part.to_owned(), matchers: None }
    }

    /// The event that follows the `query.asked` of `query` in the same write.
    pub fn to_event(&self, query: EvidenceId) -> Event {
        EvidenceEvent::QueuedByAnalysis { evidence: query, run: Some(self.clone()) }.into()
    }
}

impl State {
    pub fn find_analysis_request(&self, question: &Question) -> Option<AnalysisRequest> {
        let named = self.evidence_facts.analysis_requests.get(&question.id.into());
        named.map(Arc::as_ref).cloned().or_else(|| AnalysisRequest::read_old(&question.text))
    }

    /// `None` unless the page of an analysis drafted the finding, with settings of its own.
    pub fn find_drafting_analysis(&self, finding: FindingId) -> Option<&AnalysisRequest> {
        self.evidence_facts.analysis_requests.get(&finding.into()).map(Arc::as_ref)
    }

    /// `None` unless the query was recorded as part of an analysis.
    pub fn find_analysis_run(&self, query: EvidenceId) -> Option<&AnalysisRun> {
        self.find_details(query)?.analysis_run.as_ref()
    }
}
