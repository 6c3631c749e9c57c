//! Ties questions and queries to the analysis that they ask for or belong to.

use crate::id::{AnyId, EvidenceId, FindingId};
use crate::model::event::{Attribute, Event};
use crate::model::state::{Question, State};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;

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

    pub(crate) fn to_attribute(&self) -> (Attribute, String) {
        (Attribute::AnalysisRequest, json!(self).to_string())
    }
}

impl AnalysisRun {
    pub fn new(analysis: &str, first: EvidenceId, part: &str) -> Self {
        Self { analysis: analysis.to_owned(), first, part: part.to_owned(), matchers: None }
    }

    /// The event that follows the `query.asked` of `query` in the same write.
    pub fn to_event(&self, query: EvidenceId) -> Event {
        let (attribute, value) = (Attribute::AnalysisRun, json!(self).to_string());
        Event::AttributeSet { item: Some(query.into()), attribute, value, cites: Vec::new() }
    }
}

impl State {
    pub fn find_analysis_request(&self, question: &Question) -> Option<AnalysisRequest> {
        self.read_attribute(question.id, Attribute::AnalysisRequest)
            .or_else(|| AnalysisRequest::read_old(&question.text))
    }

    /// `None` unless the page of an analysis drafted the finding, with settings of its own.
    pub fn find_drafting_analysis(&self, finding: FindingId) -> Option<AnalysisRequest> {
        self.read_attribute(finding, Attribute::AnalysisRequest)
    }

    /// `None` for a query that was run by hand, or by version 0.2.0 or earlier.
    pub fn find_analysis_run(&self, query: EvidenceId) -> Option<AnalysisRun> {
        self.read_attribute(query, Attribute::AnalysisRun)
    }

    /// The value of an attribute that is a JSON object.
    pub(crate) fn read_attribute<T: DeserializeOwned>(
        &self,
        item: impl Into<AnyId>,
        attribute: Attribute,
    ) -> Option<T> {
        serde_json::from_str(self.attribute(Some(item.into()), attribute)?).ok()
    }
}
