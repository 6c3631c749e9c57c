//! A result of the log explorer as evidence. Its lines are the hits of the response; patterns and
//! fields are stored.

mod proof;

use analysis::framework::proofs::Wording;
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::{Numbers, ResultView, to_line};
use async_trait::async_trait;
use evidence::logs::stack_trace;
use evidence::reading::Line;
use file_readers::logs::exceptions::EXCEPTION_FIELD;
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use serde::{Deserialize, Serialize};
use serde_json::json;
use service_types::error::ApiError;
use service_types::explore::{Content, Exploration, FieldValue, PatternRow, Status, Tally};
use views::proof::Proof;

/// An exploration as the view of its result.
#[derive(Serialize, Deserialize)]
#[serde(transparent)]
pub struct ExplorationView(pub Exploration);

#[async_trait]
impl ResultView for ExplorationView {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let result = crate::read(store, id).await?;
        if result.status == Status::Complete { Ok(Self(result)) } else { Err(ApiError::Missing) }
    }

    fn is_stored(record: &Evidence) -> bool {
        let label = record.run().and_then(|run| run.query.ask.exploration());
        label.is_some_and(|label| matches!(label.kind.as_str(), "patterns" | "fields"))
    }

    fn list_rows(&self) -> Vec<Line> {
        let rows: Vec<Line> = match &self.0.content {
            Content::Patterns(view) => {
                view.patterns.iter().map(|it| list_pattern(it, view.baseline.is_some())).collect()
            }
            Content::Fields(view) => proof::list_values(view).map(list_value).collect(),
            _ => Vec::new(),
        };
        (1..).zip(rows).map(|(index, row)| Line { index, ..row }).collect()
    }

    async fn prove(
        self: Box<Self>,
        store: &dyn EvidenceStore,
        claim: &Claim,
        cited: &CitedEvidence,
    ) -> Option<Proof> {
        let wording = Wording::of(store.state(), claim);
        match self.0.content {
            Content::Patterns(view) => {
                Some(proof::prove_with_patterns(store, view, wording, cited).await)
            }
            Content::Fields(view) => Some(proof::prove_with_fields(&view, &wording, cited)),
            _ => None,
        }
    }

    fn list_numbers(&self) -> Numbers {
        list_numbers(&self.0.content)
    }
}

fn list_pattern(row: &PatternRow, has_baseline: bool) -> Line {
    let count = |it: Tally| format!("{}{}", if it.is_estimate { "~" } else { "" }, it.count);
    let baseline = has_baseline.then(|| format!(" (baseline {})", count(row.baseline)));
    let text = format!("{}{} × {}", count(row.current), baseline.unwrap_or_default(), row.template);
    // Patterns with one message can differ in their exception and their frame.
    let mut fields = Vec::new();
    if !row.frame.is_empty() {
        fields.push(("frame".to_owned(), row.frame.clone()));
    }
    if !row.exception.is_empty() {
        let exception = stack_trace::describe(&row.exception, &row.frame);
        fields.push((EXCEPTION_FIELD.to_owned(), exception));
    }
    Line { fields, ..to_line(0, text) }
}

fn list_value(value: &FieldValue) -> Line {
    let shares = [("share", value.selection_share), ("other_share", value.others_share)];
    let fields = shares.map(|(name, share)| (name.to_owned(), format!("{share:.4}")));
    Line { fields: fields.to_vec(), ..to_line(0, value.filter.label()) }
}

pub fn list_numbers(content: &Content) -> Numbers {
    match content {
        Content::Nothing => Numbers::Rows(Vec::new()),
        Content::Table(table) => Numbers::Table(table.clone()),
        Content::Lines(view) => Numbers::Json(json!([view.histogram, view.fields])),
        content => Numbers::Json(json!(content)),
    }
}
